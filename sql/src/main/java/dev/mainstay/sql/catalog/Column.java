package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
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
@Copyable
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
        Map<String, String> settings)
        implements ColumnBuilder.With {

    /// Returns a new column that may be null, and has no default and no collation.
    public static Column of(int number, String name, int type) {
        return new Column(
                number,
                name,
                type,
                -1,
                false,
                null,
                IdentityKind.NONE,
                false,
                false,
                null,
                0,
                0,
                Map.of());
    }
}
