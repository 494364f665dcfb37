package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.mvcc.HistoryHorizon;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/// The point at which a reader wants to see the past: a commit time or an LSN.
///
/// @param value an LSN, or microseconds since 1970
/// @param text the point as errors and `SHOW` print it
public record PointInTime(boolean isLsn, long value, String text) {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSS'+00'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /// Returns whether a state has every commit up to this point.
    boolean isReachedBy(Position position) {
        return isLsn
                ? Long.compareUnsigned(value, position.lsn()) <= 0
                : value <= position.micros();
    }

    /// Returns the revision that was the newest at this point. Throws 22023 for the future, and
    /// 72000 for a point before the history begins.
    ///
    /// @param view a state that has reached the point, or else the cluster's newest state
    long revision(ReadView view, int database) {
        var history = view.history();
        long horizon = Math.max(1, HistoryHorizon.of(view, database));
        long revision = keptRevision(view);
        if (revision < horizon || value < (isLsn ? history.begin() : history.microsOf(horizon))) {
            throw tooOld(text, view, database);
        }
        return revision;
    }

    /// Like [#revision], but returns the history floor for an earlier point.
    public long keptRevision(ReadView view) {
        if (!isReachedBy(view.position())
                && (isLsn || value > ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()))) {
            throw SqlErrors.invalidParameter(
                    "cannot read as of " + text + ", which is in the future");
        }
        var history = view.history();
        return isLsn
                ? history.revisionAt(Math.max(value, history.begin()))
                : history.revisionAtTime(value, Math.max(1, view.historyFloor()));
    }

    static SqlException tooOld(String point, ReadView view, int database) {
        long horizon = Math.max(1, HistoryHorizon.of(view, database));
        var oldest = Instant.EPOCH.plus(view.history().microsOf(horizon), ChronoUnit.MICROS);
        var cause =
                horizon == HistoryHorizon.erased(view, database)
                        ? "The earlier history was erased with ha.erase_history()."
                        : "History is kept for ha.history_retention.";
        return new SqlException(
                        SqlState.SNAPSHOT_TOO_OLD,
                        "cannot read as of %s, because the history begins at %s"
                                .formatted(point, TIME.format(oldest)))
                .withHint(cause + " An older state needs a restore.");
    }
}
