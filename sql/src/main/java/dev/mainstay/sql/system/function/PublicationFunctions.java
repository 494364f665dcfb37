package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.ReplicaIdentity;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions about publications and replica identities, which subscribers call.
final class PublicationFunctions {
    private static final int[] TABLE_COLUMNS = {Oids.OID, Oids.INT2VECTOR, Oids.PG_NODE_TREE};

    private PublicationFunctions() {}

    static void register(Builtins builtins) {
        builtins.one(
                        "pg_relation_is_publishable",
                        (call, id) -> isPublishable(call.env().catalog(), oid(id)))
                .one(
                        "pg_get_replica_identity_index",
                        (call, id) -> identityIndex(call.env().catalog(), oid(id)))
                .rows(
                        "pg_get_publication_tables",
                        (call, a) -> tables(call.env().catalog(), String.valueOf(a[0])));
    }

    private static @Nullable Object isPublishable(CatalogView catalog, int oid) {
        var relation = catalog.relation(oid);
        if (relation == null) {
            return catalog.tableOfIndex(oid) == null ? null : false;
        }
        return Publication.isPublishable(relation);
    }

    private static @Nullable Object identityIndex(CatalogView catalog, int oid) {
        var table = catalog.relation(oid);
        if (table == null) {
            var indexed = catalog.tableOfIndex(oid);
            var index = indexed == null ? null : indexed.index(oid);
            throw index == null
                    ? SqlErrors.internal(
                            "could not open relation with OID " + Integer.toUnsignedString(oid))
                    : SqlErrors.wrongObjectType("\"" + index.name() + "\" is an index");
        }
        var index = ReplicaIdentity.indexOf(table);
        return index == null ? null : Integer.toUnsignedLong(index.oid());
    }

    private static Iterator<@Nullable Object> tables(CatalogView catalog, String name) {
        var publication = Publication.require(catalog, name);
        return catalog.relations().stream()
                .filter(table ->
                        publication.covers(catalog, table)
                                && (publication.isViaRoot()
                                        ? publication.publishedAs(catalog, table).oid()
                                                == table.oid()
                                        : !table.isPartitioned()))
                .sorted(Comparator.comparingInt(Relation::oid))
                .<@Nullable Object>map(table -> row(catalog, publication, table))
                .iterator();
    }

    private static Object row(CatalogView catalog, Publication publication, Relation table) {
        var member = publication.restriction(catalog, table);
        return ResultValues.row(
                TABLE_COLUMNS,
                Integer.toUnsignedLong(table.oid()),
                member == null || member.columns().isEmpty() ? null : vector(member.columns()),
                member == null ? null : member.rowFilter());
    }

    private static PgArray vector(List<Integer> numbers) {
        @Nullable Object[] values = numbers.stream().map(Integer::shortValue).toArray();
        return new PgArray(Types.get(Oids.INT2), new int[] {values.length}, new int[] {0}, values);
    }
}
