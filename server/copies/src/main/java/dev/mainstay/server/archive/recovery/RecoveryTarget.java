package dev.mainstay.server.archive.recovery;

import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.RecoveryWindow;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.support.LsnText;
import java.util.Locale;

/// Where a restore stops. A target is inclusive: the state has every commit at or before it.
///
/// @param value the time in microseconds since 1970, the LSN, or the log index
/// @param name the restore point's name, or empty
public record RecoveryTarget(Kind kind, long value, String name) {
    public static final RecoveryTarget NEWEST = new RecoveryTarget(Kind.NEWEST, 0, "");

    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    public enum Kind {
        NEWEST,
        TIME,
        LSN,
        INDEX,
        NAME
    }

    /// Parses a time as PostgreSQL does. A time without a zone is in UTC.
    ///
    /// @throws IllegalArgumentException if the text is not a time
    public static RecoveryTarget ofTime(String text) {
        if (!text.matches("(?s).*[0-9].*")
                || text.toLowerCase(Locale.ROOT)
                        .matches("(?s).*(now|today|tomorrow|yesterday).*")) {
            throw new IllegalArgumentException(
                    "a target time is a date and a time, such as '2026-03-01 10:00:00+01'");
        }
        return new RecoveryTarget(
                Kind.TIME,
                Math.min(parse(Oids.TIMESTAMPTZ, text), Long.MAX_VALUE - EPOCH_MICROS)
                        + EPOCH_MICROS,
                "");
    }

    /// @throws IllegalArgumentException if the text is not an LSN
    public static RecoveryTarget ofLsn(String text) {
        return new RecoveryTarget(Kind.LSN, parse(Oids.PG_LSN, text), "");
    }

    public static RecoveryTarget ofIndex(long index) {
        return new RecoveryTarget(Kind.INDEX, index, "");
    }

    public static RecoveryTarget ofName(String name) {
        return new RecoveryTarget(Kind.NAME, 0, name);
    }

    private static long parse(int type, String text) {
        try {
            return (Long) Types.get(type).codec().parse(text, -1, Formats.DEFAULT);
        } catch (SqlException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /// Returns a position in the measure of `value`. A [RecoveryPlan] first turns a name and the
    /// newest state into an LSN and an index.
    long measure(LogPoint point) {
        return switch (kind) {
            case TIME -> point.micros();
            case LSN -> point.lsn();
            case INDEX -> point.index();
            case NEWEST, NAME -> throw new IllegalStateException("not resolved: " + this);
        };
    }

    boolean isIn(RecoveryWindow window) {
        return measure(window.oldest()) <= value && value <= measure(window.newest());
    }

    @Override
    public String toString() {
        return switch (kind) {
            case NEWEST -> "the newest state";
            case TIME -> "the target time " + LogPoint.timeText(value);
            case LSN -> "the target LSN " + LsnText.of(value);
            case INDEX -> "the target index " + value;
            case NAME -> "the restore point \"" + name + "\"";
        };
    }
}
