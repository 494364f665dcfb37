package dev.mainstay.server.cluster;

import dev.mainstay.statemachine.mvcc.Position;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Where this node has been: members tell how far they are by log index, and an index means the
/// same state everywhere. Any thread.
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

    /// The LSN that whoever has applied `index` has certainly reached. Null for one that is further
    /// than this node, or too far back.
    synchronized @Nullable Long lsn(long index) {
        var reached = seen.floorEntry(index);
        boolean isAhead = seen.isEmpty() || seen.lastKey() < index;
        return reached == null || (isAhead && reached.getKey() != index)
                ? null
                : (Long) reached.getValue().lsn();
    }

    /// When the first transaction was committed that somebody at `index` may lack, in microseconds
    /// since 1970; null if there is none.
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
