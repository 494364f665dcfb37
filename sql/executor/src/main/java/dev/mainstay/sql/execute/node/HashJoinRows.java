package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.PlanDependencies;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.store.JoinTable;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query.JoinKind;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Looks up each left row in a hash table of the right rows; PostgreSQL's counterpart is
/// `nodeHashjoin.c`. Input that does not fit into memory is joined in [HashJoinBatches].
final class HashJoinRows implements Rows {

    private final Plan.HashJoin join;
    private final Execution execution;
    private final JoinKind kind;
    private final Rows left;
    private final Rows right;
    private final HashJoinBatches batches;
    private final JoinTable table;
    private final Evaluator condition;
    private final int leftWidth;
    private final @Nullable Object[] output;
    private final @Nullable StepStatistics actual;

    /// The current left row, while its matches are produced.
    private @Nullable Object @Nullable [] row;

    private int nextMatch;
    private boolean isMatched;
    private boolean hasBegun;

    /// Where the search for unmatched right rows continues, or -1 while there are left rows.
    private int unmatched = -1;

    private @Nullable PlanDependencies dependencies;
    private long clock;

    /// @param shared the hash table of the right side if it is built already, else null
    HashJoinRows(Plan.HashJoin join, @Nullable JoinTable shared, Execution execution) {
        this.join = join;
        this.execution = execution;
        kind = join.kind();
        left = execution.open(join.left());
        right = shared == null ? execution.open(join.right()) : new AppendRows(List.of());
        batches = new HashJoinBatches(join, execution, left::next, right::next, shared);
        table = batches.table();
        condition = Evaluators.condition(join.condition(), execution);
        leftWidth = join.left().width();
        output = new @Nullable Object[join.width()];
        actual = execution.statistics(join);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            clock = execution.clock();
            batches.begin();
        }
        while (true) {
            if (unmatched >= 0) {
                var rest = nextUnmatchedRight();
                if (rest != null || !batches.advance()) {
                    return rest;
                }
                unmatched = -1;
            }
            var outer = row == null ? advance() : row;
            if (outer != null) {
                var found = nextMatch(outer);
                if (found != null) {
                    return found;
                }
            }
        }
    }

    /// Moves to the next left row. After the last one, starts the search for unmatched right rows.
    private @Nullable Object @Nullable [] advance() {
        execution.checkCancelled();
        var outer = batches.nextLeft();
        if (outer == null) {
            unmatched = 0;
            return null;
        }
        row = outer;
        isMatched = false;
        nextMatch = batches.firstMatch();
        if (kind != JoinKind.SEMI && kind != JoinKind.ANTI) {
            System.arraycopy(outer, 0, output, 0, leftWidth);
        }
        return outer;
    }

    /// Returns the next output row for this left row, or null if there is none.
    private @Nullable Object @Nullable [] nextMatch(@Nullable Object[] outer) {
        while (nextMatch >= 0) {
            int candidate = nextMatch;
            nextMatch = table.next(candidate);
            var inner = table.row(candidate);
            if (!condition.isTrue(outer, inner)) {
                if (actual != null) {
                    actual.removedByJoinFilter++;
                }
                continue;
            }
            isMatched = true;
            if (kind == JoinKind.SEMI || kind == JoinKind.ANTI) {
                row = null;
                return kind == JoinKind.SEMI ? outer : null;
            }
            if (OuterLoopRows.isFor(kind)) {
                table.match(candidate);
            } else if (kind == JoinKind.SEMI_WITH_PARTNER) {
                row = null;
            }
            System.arraycopy(inner, 0, output, leftWidth, output.length - leftWidth);
            return output;
        }
        row = null;
        return isMatched ? null : unmatchedLeft(outer);
    }

    /// Returns the output for a left row without a match, or null.
    private @Nullable Object @Nullable [] unmatchedLeft(@Nullable Object[] outer) {
        return switch (kind) {
            case INNER, RIGHT, SEMI, SEMI_WITH_PARTNER -> null;
            case ANTI -> batches.mayHaveMatch() ? null : outer;
            case LEFT, FULL -> {
                Arrays.fill(output, leftWidth, output.length, null);
                yield output;
            }
        };
    }

    private @Nullable Object @Nullable [] nextUnmatchedRight() {
        if (!OuterLoopRows.isFor(kind)) {
            return null;
        }
        int number = table.unmatched(unmatched);
        if (number < 0) {
            return null;
        }
        unmatched = number + 1;
        Arrays.fill(output, 0, leftWidth, null);
        System.arraycopy(table.row(number), 0, output, leftWidth, output.length - leftWidth);
        return output;
    }

    @Override
    public void allowUnread() {
        // The hash table keeps the right rows, and other threads may share it.
        left.allowUnread();
    }

    @Override
    public void rewind() {
        if (!hasBegun) {
            return;
        }
        if (dependencies == null) {
            dependencies = new PlanDependencies(join.right(), join.rightKeys(), execution);
        }
        row = null;
        unmatched = -1;
        left.rewind();
        if (batches.isSingleBatch() && !dependencies.haveChangedSince(clock)) {
            table.forgetMatches();
        } else {
            right.rewind();
            batches.clear();
            hasBegun = false;
        }
    }

    @Override
    public void close() {
        batches.clear();
        left.close();
        right.close();
    }
}
