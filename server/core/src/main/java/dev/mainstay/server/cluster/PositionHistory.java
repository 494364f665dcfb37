package dev.mainstay.server.cluster;

import dev.mainstay.statemachine.mvcc.Position;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Samples of this node's past positions, which translate another member's log index to an LSN and
/// a time. An index means the same state on every member. Any thread.
final class PositionHistory {

    private static final int KEPT = 3_600;

    /// By log index.
    private final TreeMap<Long, Position> seen = new TreeMap<>();

    synchronized void add(Position now) {
        seen.put(now.index(), now);
        while (seen.size() > KEPT) {
            seen.pollFirstEntry();
        }
    }

    /// Returns an LSN that a member at `index` has certainly reached; null if the index is ahead of
    /// this node or older than the samples.
    synchronized @Nullable Long lsn(long index) {
        var reached = seen.floorEntry(index);
        boolean isAhead = seen.isEmpty() || seen.lastKey() < index;
        return reached == null || (isAhead && reached.getKey() != index)
                ? null
                : (Long) reached.getValue().lsn();
    }

    /// Returns the commit time of the first transaction that a member at `index` may lack, in
    /// microseconds since 1970; null if there is none.
    synchronized @Nullable Long missingSince(long index) {
        var missing = seen.higherEntry(index);
        var reached = seen.floorEntry(index);
        boolean isSame =
                missing == null
                        || (reached != null
                                && reached.getValue().lsn() == missing.getValue().lsn());
        return isSame ? null : (Long) missing.getValue().micros();
    }
}
