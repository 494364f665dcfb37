package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.log.Secrets;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Texts;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Formats the values of parameters for the log, as `$1 = '5', $2 = NULL`.
final class ParameterTexts {

    /// More than a line of the log takes.
    private static final int BYTES_MAX = 64 << 10;

    private ParameterTexts() {}

    /// Resolves the types while the statement has a catalog.
    static List<PgType> types(SessionContext context, List<Integer> oids) {
        return oids.stream().map(context.view()::requireType).toList();
    }

    /// Returns the list, or null if there is nothing to show.
    ///
    /// @param bytesMax the most bytes of each value; -1 for all, and 0 for no list
    static @Nullable String of(
            SessionContext context, List<PgType> types, @Nullable Object[] values, long bytesMax) {
        if (bytesMax == 0 || types.isEmpty()) {
            return null;
        }
        long limit = bytesMax < 0 ? BYTES_MAX : Math.min(bytesMax, BYTES_MAX);
        var list = new StringJoiner(", ");
        for (int i = 0; i < types.size() && list.length() < BYTES_MAX; i++) {
            var value = values[i];
            var shown = value == null ? "NULL" : literal(text(context, types.get(i), value), limit);
            list.add("$" + (i + 1) + " = " + shown);
        }
        return list.toString();
    }

    private static String text(SessionContext context, PgType type, Object value) {
        try {
            return Secrets.shownValue(
                    type.codec().format(value, context.settings.limits().texts()));
        } catch (SqlException _) {
            // A value that cannot be printed must not fail its statement.
            return "...";
        }
    }

    private static String literal(String text, long bytesMax) {
        var shown = Texts.clip(text, Math.clamp(bytesMax, 0, Integer.MAX_VALUE));
        return "'" + shown.replace("'", "''") + (shown.length() < text.length() ? "...'" : "'");
    }
}
