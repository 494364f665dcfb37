package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.statemachine.command.Verdict;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.LongStream;

/// The latest revisions that this node's [BulkCommands] have written, by which parallel loads tell
/// each other from short transactions. Thread-safe. A revision that is noted late or forgotten only
/// makes a load yield.
final class BulkRevisions {
    /// With more commands of other loads between two of its own, a load yields to them too. That
    /// bounds the bytes that many loads have in flight.
    private static final int GAP_MAX = 4;

    private static final int KEPT = 64;

    private final AtomicLongArray revisions = new AtomicLongArray(KEPT);

    void note(Outcome outcome) {
        if (outcome instanceof Outcome.Applied applied
                && applied.result().verdict() instanceof Verdict.Committed committed) {
            revisions.set(slot(committed.revision()), committed.revision());
        }
    }

    /// Returns whether the revisions `after < revision <= upTo` are few, and all those of loads.
    boolean areFewLoads(long after, long upTo) {
        return upTo - after <= GAP_MAX
                && LongStream.rangeClosed(after + 1, upTo)
                        .allMatch(revision -> revisions.get(slot(revision)) == revision);
    }

    private static int slot(long revision) {
        return (int) (revision % KEPT);
    }
}
