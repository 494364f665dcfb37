package dev.mainstay.sql.txn;

import static dev.mainstay.statemachine.mvcc.ClockJumps.timeText;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.ClockJumps;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.HistoryHorizon;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.LsnText;

/// The point at which a reader wants to see the past: a commit time or an LSN.
///
/// @param value an LSN, or microseconds since 1970
/// @param text the point as errors and `SHOW` print it
public record PointInTime(boolean isLsn, long value, String text) {

    /// Returns whether a state has every commit up to this point.
    boolean isReachedBy(ReadView view) {
        return isLsn
                ? Long.compareUnsigned(value, view.position().lsn()) <= 0
                : value <= view.history().reachedMicros();
    }

    /// Returns the revision that was the newest at this point. Throws 22023 for the future, 72000
    /// for a point before the history begins, and 55000 for a time that a wrong clock makes
    /// ambiguous.
    ///
    /// @param view a state that has reached the point, or else the cluster's newest state
    long revision(ReadView view, ReplicatedStore store, int database) {
        var history = view.history();
        long horizon = Math.max(1, HistoryHorizon.of(view, database));
        long revision = keptRevision(view, store);
        boolean isBefore =
                isLsn
                        ? value < history.begin()
                        : value < history.microsOf(horizon)
                                && history.revisionByCorrectedClock(value, horizon).isEmpty();
        if (revision < horizon || isBefore) {
            throw tooOld(text, view, database);
        }
        return revision;
    }

    /// Like [#revision], but returns the history floor for an earlier point.
    public long keptRevision(ReadView view, ReplicatedStore store) {
        long now = store.clusterMicros();
        if (isLsn ? !isReachedBy(view) : value > Math.max(now, view.position().micros())) {
            throw SqlErrors.invalidParameter(
                    "cannot read as of " + text + ", which is in the future");
        }
        var history = view.history();
        if (isLsn) {
            LostPositions.checkLsn(Forks.of(view), value);
            return history.revisionAt(Math.max(value, history.begin()));
        }
        long lowest = Math.max(1, view.historyFloor());
        // A time that was taken from now() on this node means another moment of the cluster's.
        long skew = store.clockSkewMicros();
        if (value <= now && Math.abs(skew) <= ClockJumps.TOLERANCE_MICROS) {
            var corrected = history.revisionByCorrectedClock(value, lowest);
            if (corrected.isPresent()) {
                return corrected.getAsLong();
            }
        }
        var unreliable = history.unreliableAt(value, now);
        if (unreliable != null) {
            long before = history.lsnOf(history.revisionAtTime(unreliable.from(), lowest));
            throw SqlErrors.wrongState(
                            "cannot read as of "
                                    + text
                                    + ", because the cluster's clock has jumped")
                    .withDetail(
                            "The commit times %s are not reliable."
                                    .formatted(unreliable.describe()))
                    .withHint(
                            "Give an LSN or an earlier time. ha.changes lists the commits after %s."
                                    .formatted(LsnText.of(before)));
        }
        long revision = history.revisionAtTime(value, lowest);
        if (Math.abs(skew) > ClockJumps.TOLERANCE_MICROS
                && value <= now + skew
                && value >= history.microsOf(lowest) + skew
                && history.revisionAtTime(value - skew, lowest) != revision) {
            throw SqlErrors.wrongState(
                            "cannot read as of " + text + ", because this node's clock is wrong")
                    .withDetail(
                            "This node's clock shows %s, and the cluster's %s."
                                    .formatted(timeText(now + skew), timeText(now)))
                    .withHint("Connect to another member, or give an LSN.");
        }
        return revision;
    }

    static SqlException tooOld(String point, ReadView view, int database) {
        return beforeHistory("read as of " + point, view, database);
    }

    /// Returns error 72000 for an action that needs a state from before the history begins.
    public static SqlException beforeHistory(String action, ReadView view, int database) {
        long horizon = Math.max(1, HistoryHorizon.of(view, database));

        var cause =
                horizon == HistoryHorizon.erased(view, database)
                        ? "The earlier history was erased with ha.erase_history()."
                        : "History is kept for ha.history_retention.";
        return new SqlException(
                        SqlState.SNAPSHOT_TOO_OLD,
                        "cannot %s, because the history begins at %s"
                                .formatted(action, timeText(view.history().timestampOf(horizon))))
                .withHint(cause + " An older state needs a restore.");
    }
}
