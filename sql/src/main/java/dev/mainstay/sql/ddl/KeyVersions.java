package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation.Index;
import dev.mainstay.sql.catalog.Relation.Part;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.function.Predicate;

/// Finds the indexes whose keys have version 0 where that version is not good enough: it misplaces
/// some `char(n)` values and multidimensional arrays, and has no key for an enum label with a
/// fraction.
public final class KeyVersions {

    private KeyVersions() {}

    public static boolean isOutdated(Index index, CatalogView catalog) {
        return index.parts().stream().anyMatch(part -> isOutdated(part, catalog));
    }

    private static boolean isOutdated(Part part, CatalogView catalog) {
        return part.keyVersion() == 0
                && contains(part.type(), type -> needsVersion1(type, catalog), catalog);
    }

    private static boolean needsVersion1(PgType type, CatalogView catalog) {
        return type.isArray()
                || type.oid() == Oids.BPCHAR
                || type.oid() == Oids.RECORD
                || (type.kind() == 'e'
                        && catalog.labels(type.oid()).stream()
                                .anyMatch(label -> !label.fraction().isEmpty()));
    }

    /// Whether a column of version 0 has values of this enum in its keys.
    static boolean hasOldKeysOf(Index index, int enumType, CatalogView catalog) {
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
        var fields = type.kind() == 'c' ? catalog.relation(type.relation()) : null;
        if (fields != null) {
            return fields.columns().stream()
                    .anyMatch(field -> !field.isDropped() && contains(field.type(), test, catalog));
        }
        return type.kind() == 'd'
                ? contains(type.base(), test, catalog)
                : type.isArray() && contains(type.element(), test, catalog);
    }

    /// The index with the newest version in its outdated columns, under the same storage number.
    static Index updated(Index index, Ddl ddl) {
        var draft = new IndexDraft(index);
        draft.isValid = true;
        draft.parts =
                index.parts().stream()
                        .map(part ->
                                isOutdated(part, ddl.view())
                                        ? part.withKeyVersion(ddl.keyVersion())
                                        : part)
                        .toList();
        return draft.build();
    }

    /// The index under a new storage number, so that its entries must be made again.
    static Index renumbered(Index index, Ddl ddl) {
        var draft = new IndexDraft(updated(index, ddl));
        draft.storage = ddl.newOid();
        return draft.build();
    }
}
