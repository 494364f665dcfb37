package dev.mainstay.sql.change;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.LostPositions;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.LsnText;
import java.util.function.Predicate;

/// Converts between revisions and LSNs within the retained history. Every node gives the same
/// results.
final class RevisionLsns {

    private RevisionLsns() {}

    static long lsnOf(TransactionManager transactions, long revision) {
        var what = "revision " + revision;
        if (revision < 1) {
            throw absent(what);
        }
        try (var view = reaching(transactions, what, now -> now.revision() >= revision)) {
            LostPositions.checkRevision(Forks.of(view), revision);
            if (revision < view.historyFloor()) {
                throw gone(what);
            }
            return view.history().lsnOf(revision);
        }
    }

    static long revisionOf(TransactionManager transactions, long lsn) {
        var what = "position " + LsnText.of(lsn);
        try (var view =
                reaching(transactions, what, now -> Long.compareUnsigned(now.lsn(), lsn) >= 0)) {
            LostPositions.checkLsn(Forks.of(view), lsn);
            if (lsn < view.history().begin()) {
                throw gone(what);
            }
            return view.history().revisionAt(lsn);
        }
    }

    /// Opens a view that has reached a position. Catches up first if necessary, since the caller
    /// may have learned the position from another node.
    private static ReadView reaching(
            TransactionManager transactions, String what, Predicate<Position> isEnough) {
        var view = transactions.store().open();
        if (!isEnough.test(view.position())) {
            view.close();
            catchUp(transactions);
            view = transactions.store().open();
        }
        if (!isEnough.test(view.position())) {
            view.close();
            throw absent(what);
        }
        return view;
    }

    static void catchUp(TransactionManager transactions) {
        var strict = transactions.begin(Isolation.READ_COMMITTED, true, 0);
        try {
            strict.beginStatement(true);
        } finally {
            transactions.rollback(strict);
        }
    }

    private static SqlException absent(String what) {
        return SqlErrors.invalidParameter(what + " does not exist");
    }

    private static SqlException gone(String what) {
        return new SqlException(SqlState.SNAPSHOT_TOO_OLD, what + " is no longer kept")
                .withHint("History goes back ha.history_retention.");
    }
}
