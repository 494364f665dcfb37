package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.PointInTime;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.time.Timestamps;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.LongFunction;
import java.util.regex.Pattern;

/// The values of `ha.as_of` and of FOR SYSTEM_TIME AS OF: a timestamp or an LSN.
public final class AsOfSetting {

    public static final String NAME = "ha.as_of";

    private static final Pattern LSN = Pattern.compile("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}");

    private AsOfSetting() {}

    public static PointInTime parse(String text, Formats formats) {
        int type = LSN.matcher(text).matches() ? Oids.PG_LSN : Oids.TIMESTAMPTZ;
        return of(type, (Long) Types.get(type).codec().parse(text, -1, formats));
    }

    /// Converts a value of type `pg_lsn` or `timestamptz`.
    public static PointInTime of(int type, long value) {
        var text = Types.get(type).codec().format(value, Formats.DEFAULT);
        if (type == Oids.PG_LSN) {
            return new PointInTime(true, value, text);
        }
        // Infinity must not overflow.
        long finite = Math.min(value, Long.MAX_VALUE + Timestamps.UNIX_EPOCH);
        return new PointInTime(false, finite - Timestamps.UNIX_EPOCH, text);
    }

    /// Returns the error for a statement that would write while the setting is in effect.
    public static SqlException readOnly(String tag) {
        return new SqlException(
                        SqlState.READ_ONLY_SQL_TRANSACTION,
                        "cannot execute " + tag + " while ha.as_of is set")
                .withHint("RESET ha.as_of returns to the present.");
    }

    /// Returns a text that means the same point at any later time and in any time zone.
    static String normalize(String text, LongFunction<Formats> formatsAt) {
        long now = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()) + Timestamps.UNIX_EPOCH;
        try {
            return text.isEmpty() ? text : parse(text, formatsAt.apply(now)).text();
        } catch (SqlException _) {
            throw SettingValueParser.invalidValue(NAME, text)
                    .withHint("Give a timestamp or an LSN.");
        }
    }
}
