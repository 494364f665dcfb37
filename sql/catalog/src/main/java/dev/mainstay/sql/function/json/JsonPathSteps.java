package dev.mainstay.sql.function.json;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Helpers for the `text[]` paths of the JSON operators, whose array indexes are texts too, and for
/// rows of a key and a value.
final class JsonPathSteps {

    static final List<PgType> KEY_AND_TEXT = keyAnd(Oids.TEXT);
    static final List<PgType> KEY_AND_JSON = keyAnd(Oids.JSON);
    static final List<PgType> KEY_AND_JSONB = keyAnd(Oids.JSONB);

    private JsonPathSteps() {}

    private static List<PgType> keyAnd(int type) {
        return List.of(Types.get(Oids.TEXT), Types.get(type));
    }

    static PgRecord pair(List<PgType> types, String key, @Nullable Object value) {
        @Nullable Object[] fields = {key, value};
        return new PgRecord(Oids.RECORD, types, fields);
    }

    /// Parses a step as an array index, allowing leading blanks. Returns null if it is not a
    /// number.
    static @Nullable Integer index(String step) {
        var digits = step.stripLeading();
        if (digits.length() > 11 || digits.endsWith("-") || digits.endsWith("+")) {
            return null;
        }
        for (int i = 0; i < digits.length(); i++) {
            char c = digits.charAt(i);
            boolean isSign = i == 0 && (c == '-' || c == '+');
            if (!isSign && (c < '0' || c > '9')) {
                return null;
            }
        }
        if (digits.isEmpty()) {
            return null;
        }
        long value = Long.parseLong(digits);
        return value == (int) value ? (Integer) (int) value : null;
    }
}
