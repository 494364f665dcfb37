package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the indexes whose keys have version 0 where that version is not good enough: it misplaces
/// some `char(n)` values and multidimensional arrays, and has no key for an enum label with a
/// fraction.
public final class KeyVersions {

    /// The key version of a new index.
    public static final int NEWEST = 1;

    private static final Pattern ENDS_WITH_LINE_BREAK = Pattern.compile("\\R *\\z");

    private KeyVersions() {}

    public static boolean isOutdated(Index index, CatalogView catalog) {
        for (var part : index.parts()) {
            if (isOutdated(part, catalog)) {
                return true;
            }
        }
        return false;
    }

    /// Returns whether the keys have a faulty form, or were computed by another version of ICU.
    public static boolean isOutdated(Part part, CatalogView catalog) {
        return hasFaultyKeys(part, catalog) || !part.collator().isCurrent();
    }

    public static boolean hasFaultyKeys(Index index, CatalogView catalog) {
        return index.parts().stream().anyMatch(part -> hasFaultyKeys(part, catalog));
    }

    private static boolean hasFaultyKeys(Part part, CatalogView catalog) {
        return part.keyVersion() == 0
                && contains(part.type(), type -> needsVersion1(type, catalog), catalog);
    }

    private static boolean needsVersion1(PgType type, CatalogView catalog) {
        return type.isArray()
                || type.oid() == Oids.BPCHAR
                || type.oid() == Oids.RECORD
                || (type.kind() == TypeKind.ENUM
                        && catalog.labels(type.oid()).stream()
                                .anyMatch(label -> !label.fraction().isEmpty()));
    }

    /// Returns whether an index column with key version 0 contains values of this enum.
    public static boolean hasOldKeysOf(Index index, int enumType, CatalogView catalog) {
        return index.parts().stream()
                .anyMatch(part ->
                        part.keyVersion() == 0
                                && contains(part.type(), type -> type.oid() == enumType, catalog));
    }

    private static boolean contains(int oid, Predicate<PgType> test, CatalogView catalog) {
        var type = catalog.type(oid);
        if (type == null) {
            return false;
        }
        if (test.test(type)) {
            return true;
        }
        var fields = type.kind() == TypeKind.COMPOSITE ? catalog.relation(type.relation()) : null;
        if (fields != null) {
            return fields.columns().stream()
                    .anyMatch(field -> !field.isDropped() && contains(field.type(), test, catalog));
        }
        return type.kind() == TypeKind.DOMAIN
                ? contains(type.base(), test, catalog)
                : type.isArray() && contains(type.element(), test, catalog);
    }

    /// Returns whether version 0 may have encoded an equal value differently, or a different value
    /// equally.
    public static boolean isAmbiguous(@Nullable Object value) {
        return switch (value) {
            case String text -> ENDS_WITH_LINE_BREAK.matcher(text).find();
            case PgArray array ->
                    Arrays.stream(array.elements()).anyMatch(KeyVersions::isAmbiguous);
            case PgRecord row -> Arrays.stream(row.fields()).anyMatch(KeyVersions::isAmbiguous);
            case null, default -> false;
        };
    }

    /// Returns the valid indexes of permanent tables whose keys have a faulty form.
    public static List<Index> outdated(CatalogView catalog) {
        return catalog.relations().stream()
                .filter(table -> table.session() == 0)
                .flatMap(table -> table.indexes().stream())
                .filter(index -> index.isValid() && hasFaultyKeys(index, catalog))
                .toList();
    }
}
