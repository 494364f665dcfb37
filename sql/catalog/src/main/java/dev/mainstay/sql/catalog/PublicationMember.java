package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table or schema that a [Publication] lists: a row of `pg_publication_rel` or of
/// `pg_publication_namespace`.
///
/// @param object the oid of the table or schema
/// @param columns the attribute numbers of the column list, ascending; empty without a list
/// @param rowFilter the WHERE clause as stored SQL over the table's columns, or null
/// @param references the columns and other objects that the row filter names
public record PublicationMember(
        int oid,
        int publication,
        boolean isSchema,
        int object,
        List<Integer> columns,
        @Nullable String rowFilter,
        List<Relation.Reference> references)
        implements CatalogObject {
    public PublicationMember {
        columns = List.copyOf(columns);
        references = List.copyOf(references);
    }

    @Override
    public Key key() {
        return key(publication, object);
    }

    static Key key(int publication, int object) {
        return CatalogKeys.object(CatalogPrefix.PUBLICATION_MEMBER, publication, object);
    }

    public ObjectAddress address() {
        return new ObjectAddress(
                isSchema
                        ? BuiltInObjects.CLASS_PUBLICATION_SCHEMA
                        : BuiltInObjects.CLASS_PUBLICATION_TABLE,
                oid,
                0);
    }

    public static @Nullable PublicationMember find(CatalogView catalog, int oid) {
        for (var object : catalog.mentioning(oid)) {
            if (object instanceof PublicationMember member && member.oid == oid) {
                return member;
            }
        }
        return null;
    }

    public PublicationMember withRowFilter(String text) {
        return new PublicationMember(oid, publication, isSchema, object, columns, text, references);
    }
}
