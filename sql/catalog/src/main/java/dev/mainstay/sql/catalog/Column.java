package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.IdentityKind;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A column; a row of `pg_attribute`.
///
/// @param number the attribute number, from 1
/// @param isNotNull whether no row has a null. It is false while the constraint is NOT VALID
/// @param defaultText the default as SQL; with `isGenerated`, the expression of GENERATED ALWAYS AS
/// @param missing the value in rows that are older than the column, as text; null for NULL
/// @param dimensions the declared dimensions of an array type; only shown
/// @param settings those of SET STATISTICS, STORAGE, COMPRESSION (by these names in lower case) and
///   SET (…); only shown
/// @param isVirtual whether a generated column is computed when it is read. Rows hold a null for it
/// @param bindsPartitions whether a write that names a partition obeys GENERATED ALWAYS of this
///   identity column, as since PostgreSQL 17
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
        Map<String, String> settings,
        boolean isVirtual,
        NotNull notNull,
        boolean bindsPartitions)
        implements ColumnBuilder.With {

    /// The type modifier of a [#cleared] column, which no type has.
    private static final int CLEARED = -2;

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
                Map.of(),
                false,
                NotNull.PLAIN,
                false);
    }

    /// Returns whether the column has a NOT NULL constraint, which need not be valid.
    public boolean rejectsNull() {
        return isNotNull || notNull.isNotValid();
    }

    /// Returns whether the column has a NOT NULL constraint that children must have too.
    public boolean passesNotNullDown() {
        return rejectsNull() && !notNull.isNoInherit();
    }

    public Column withoutNotNull() {
        return withIsNotNull(false).withNotNull(NotNull.PLAIN);
    }

    /// Returns whether the column is dropped, and rows may still hold its values.
    public boolean wastesSpace() {
        return isDropped && typmod != CLEARED;
    }

    /// Returns a dropped column as VACUUM FULL leaves it. The new type modifier tells
    /// [NewestCatalog#isRewritten] that the table was not truncated. The type stays, because a row
    /// that moves in from another partition may still have a value.
    public Column cleared() {
        return withTypmod(CLEARED);
    }
}
