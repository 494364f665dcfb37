package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.IdentityKind;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A column; a row of `pg_attribute`.
///
/// @param number the attribute number, from 1
/// @param defaultText the default as SQL; with `isGenerated`, the expression of GENERATED ALWAYS AS
/// @param missing the value in rows that are older than the column, as text; null for NULL
/// @param dimensions the declared dimensions of an array type; only shown
/// @param settings those of SET STATISTICS, STORAGE, COMPRESSION (by these names in lower case) and
///   SET (…); only shown
public record Column(
        int number,
        String name,
        int type,
        int typmod,
        boolean isNotNull,
        @Nullable String defaultText,
        IdentityKind identity,
        boolean isGenerated,
        boolean isDropped,
        @Nullable String missing,
        int collation,
        int dimensions,
        Map<String, String> settings) {

    Column nullable() {
        return new Column(
                number,
                name,
                type,
                typmod,
                false,
                defaultText,
                identity,
                isGenerated,
                isDropped,
                missing,
                collation,
                dimensions,
                settings);
    }
}
