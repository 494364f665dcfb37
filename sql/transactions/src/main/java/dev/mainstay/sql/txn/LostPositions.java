package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.support.LsnText;

/// Refuses the positions that a lost history has given out; see [Forks]. The error is 72000, as for
/// a position that is too old, because a client has the same remedy: it must read everything again.
public final class LostPositions {

    private LostPositions() {}

    public static void checkLsn(ReplicatedStore store, long lsn) {
        try (var view = store.open()) {
            checkLsn(Forks.of(view), lsn);
        }
    }

    public static void checkLsn(Forks forks, long lsn) {
        var gap = forks.atLsn(lsn);
        if (gap != null) {
            throw lost("position " + LsnText.of(lsn), gap);
        }
    }

    public static void checkRevision(Forks forks, long revision) {
        var gap = forks.atRevision(revision);
        if (gap != null) {
            throw lost("revision " + revision, gap);
        }
    }

    private static SqlException lost(String what, Forks.Gap gap) {
        return foreign(what)
                .withDetail(
                        "A restore, a recovery or a promotion has dropped the commits after %s."
                                .formatted(LsnText.of(gap.lsn())));
    }

    /// Returns the error for a position that this cluster has never had.
    public static SqlException foreign(String what) {
        return new SqlException(
                SqlState.SNAPSHOT_TOO_OLD, what + " is not in the history of this cluster");
    }
}
