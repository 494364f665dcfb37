package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.FrameBound;
import dev.mainstay.sql.kind.FrameExclusion;
import dev.mainstay.sql.kind.FrameMode;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import org.jspecify.annotations.Nullable;

/// The window frame of the current row. Within a partition its bounds only move forwards.
final class WindowFrame {

    private final WindowPartition partition;
    private final PeerGroup peers;
    private final Query.Window window;
    private final Evaluator startOffset;
    private final Evaluator endOffset;
    private final @Nullable RangeOffset startRange;
    private final @Nullable RangeOffset endRange;
    private @Nullable Object from;
    private @Nullable Object to;
    private boolean areOffsetsKnown;

    private long row;
    private long start;
    private long end;

    /// With GROUPS: the numbers of the groups that begin at `start` and `end`.
    private long startGroup;

    private long endGroup;

    WindowFrame(
            Plan.WindowAgg plan, WindowPartition partition, PeerGroup peers, Execution execution) {
        this.partition = partition;
        this.peers = peers;
        window = plan.frame();
        startOffset = Evaluators.condition(window.startOffset(), execution);
        endOffset = Evaluators.condition(window.endOffset(), execution);
        startRange =
                RangeOffset.of(
                        plan,
                        window.startOffset(),
                        window.start() == FrameBound.OFFSET_PRECEDING,
                        execution);
        endRange =
                RangeOffset.of(
                        plan,
                        window.endOffset(),
                        window.end() == FrameBound.OFFSET_PRECEDING,
                        execution);
    }

    boolean isFixedAtStart() {
        return window.start() == FrameBound.UNBOUNDED_PRECEDING;
    }

    FrameExclusion exclusion() {
        return window.exclusion();
    }

    long start() {
        return start;
    }

    /// Returns the position after the last row, which is never before the start.
    long end() {
        return Math.max(start, end);
    }

    /// Returns the first row that moving the bounds may still read.
    long needsFrom() {
        return Math.min(row, isFixedAtStart() ? end : Math.min(start, end));
    }

    /// Returns whether EXCLUDE leaves out a row of the frame.
    boolean isExcluded(long number) {
        return switch (window.exclusion()) {
            case CURRENT_ROW -> number == row;
            case GROUP -> number >= peers.start() && number < peers.end();
            case TIES -> number != row && number >= peers.start() && number < peers.end();
            case NO_OTHERS -> false;
        };
    }

    void move(long current) {
        row = current;
        if (current == 0) {
            start = 0;
            end = 0;
            startGroup = 0;
            endGroup = 0;
        }
        if (!areOffsetsKnown) {
            from = offset(startOffset, "starting", window.startOffset() != null);
            to = offset(endOffset, "ending", window.endOffset() != null);
            areOffsetsKnown = true;
        }
        start =
                switch (window.start()) {
                    case UNBOUNDED_PRECEDING -> 0;
                    case CURRENT_ROW -> window.mode() == FrameMode.ROWS ? current : peers.start();
                    case OFFSET_PRECEDING, OFFSET_FOLLOWING, UNBOUNDED_FOLLOWING ->
                            moveStart(window.start() == FrameBound.OFFSET_PRECEDING ? -1 : 1);
                };
        end =
                switch (window.end()) {
                    case UNBOUNDED_FOLLOWING -> partition.size();
                    case CURRENT_ROW -> window.mode() == FrameMode.ROWS ? current + 1 : peers.end();
                    case UNBOUNDED_PRECEDING, OFFSET_PRECEDING, OFFSET_FOLLOWING ->
                            moveEnd(window.end() == FrameBound.OFFSET_PRECEDING ? -1 : 1);
                };
    }

    private @Nullable Object offset(Evaluator expression, String which, boolean isGiven) {
        if (!isGiven) {
            return null;
        }
        var value = expression.value(Evaluator.NO_ROW, Evaluator.NO_ROW);
        if (value == null) {
            throw SqlErrors.nullNotAllowed("frame " + which + " offset must not be null");
        }
        if (window.mode() != FrameMode.RANGE
                && value instanceof Number count
                && count.longValue() < 0) {
            throw new SqlException(
                    SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE,
                    "frame " + which + " offset must not be negative");
        }
        return value;
    }

    private static long count(@Nullable Object offset) {
        // No partition is this large, and sums with this cap do not overflow.
        return offset instanceof Number n ? Math.min(n.longValue(), Long.MAX_VALUE / 4) : 0;
    }

    private long moveStart(int sign) {
        return switch (window.mode()) {
            case ROWS -> clamp(row + sign * count(from));
            case GROUPS -> {
                long wanted = peers.number() + sign * count(from);
                long at = start;
                while (startGroup < wanted && partition.has(at)) {
                    at = groupEnd(at);
                    startGroup++;
                }
                yield at;
            }
            case RANGE -> {
                long at = start;
                while (startRange != null
                        && partition.has(at)
                        && startRange.isBefore(partition.row(at), partition.row(row), from)) {
                    at++;
                }
                yield at;
            }
        };
    }

    private long moveEnd(int sign) {
        return switch (window.mode()) {
            case ROWS -> clamp(row + sign * count(to) + 1);
            case GROUPS -> {
                long wanted = peers.number() + sign * count(to);
                long at = end;
                while (endGroup <= wanted && partition.has(at)) {
                    at = groupEnd(at);
                    endGroup++;
                }
                yield at;
            }
            case RANGE -> {
                long at = end;
                while (endRange != null
                        && partition.has(at)
                        && !endRange.isAfter(partition.row(at), partition.row(row), to)) {
                    at++;
                }
                yield at;
            }
        };
    }

    private long clamp(long place) {
        if (place <= 0) {
            return 0;
        }
        return partition.has(place - 1) ? place : partition.size();
    }

    private long groupEnd(long groupStart) {
        long at = groupStart + 1;
        while (partition.has(at) && partition.arePeers(groupStart, at)) {
            at++;
        }
        return at;
    }

    /// Makes the offsets be evaluated again, since they may depend on an outer query's row.
    void forgetOffsets() {
        areOffsetsKnown = false;
    }
}
