package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.ValueLimit;
import dev.mainstay.sql.type.json.JsonWriter;
import java.util.HashSet;
import java.util.Set;

/// Enforces WITH UNIQUE KEYS while one object is built.
final class ObjectKeyCheck {

    private static final long KEY_BYTES = 80;

    private final boolean isUnique;
    private final boolean namesKey;
    private final Set<String> keys = new HashSet<>();
    private long bytes;

    /// @param isUnique false to allow every key
    /// @param namesKey whether the error names the key, as it does for json and not for jsonb
    ObjectKeyCheck(boolean isUnique, boolean namesKey) {
        this.isUnique = isUnique;
        this.namesKey = namesKey;
    }

    static SqlException duplicate(String suffix) {
        return new SqlException(
                SqlState.DUPLICATE_JSON_OBJECT_KEY_VALUE,
                "duplicate JSON object key value" + suffix);
    }

    void add(String key) {
        if (!isUnique) {
            return;
        }
        if (!keys.add(key)) {
            throw duplicate(namesKey ? ": " + JsonWriter.write(new Json.Text(key)) : "");
        }
        bytes += KEY_BYTES + key.length();
        ValueLimit.check(bytes);
    }

    long bytes() {
        return bytes;
    }
}
