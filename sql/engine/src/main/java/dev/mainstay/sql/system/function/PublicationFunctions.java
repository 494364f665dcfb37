package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.PublishedTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.ReplicaIdentity;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions about publications and replica identities, which subscribers call.
final class PublicationFunctions {
    private static final int[] TABLE_COLUMNS = {Oids.OID, Oids.INT2VECTOR, Oids.PG_NODE_TREE};

    private static final int[] WITH_PUBLICATION = {
        Oids.OID, Oids.OID, Oids.INT2VECTOR, Oids.PG_NODE_TREE
    };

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
                        (call, a) -> tables(call.env(), String.valueOf(a[0])))
                .rows(
                        "pg_get_publication_tables_variadic",
                        (call, a) ->
                                tablesOfAll(call.env(), (PgArray) Objects.requireNonNull(a[0])));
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

    private static Iterator<@Nullable Object> tables(Env env, String name) {
        var publication = Publication.require(env.catalog(), name);
        return tables(env.catalog(), publication)
                .<@Nullable Object>map(table ->
                        ResultValues.row(
                                TABLE_COLUMNS,
                                Integer.toUnsignedLong(table.oid()),
                                columns(env, publication, table),
                                rowFilter(env.catalog(), publication, table)))
                .iterator();
    }

    /// Leaves out the partitions whose changes one of the publications sends as an ancestor's.
    private static Iterator<@Nullable Object> tablesOfAll(Env env, PgArray names) {
        var catalog = env.catalog();
        var publications =
                Arrays.stream(names.elements())
                        .map(name -> Publication.require(catalog, String.valueOf(name)))
                        .toList();
        var rows = new CheckedList<@Nullable Object>();
        for (var publication : publications) {
            tables(catalog, publication)
                    .filter(table ->
                            publications.stream()
                                    .allMatch(other ->
                                            other.publishedAs(catalog, table).oid() == table.oid()))
                    .forEach(table ->
                            rows.add(
                                    ResultValues.row(
                                            WITH_PUBLICATION,
                                            Integer.toUnsignedLong(publication.oid()),
                                            Integer.toUnsignedLong(table.oid()),
                                            columns(env, publication, table),
                                            rowFilter(catalog, publication, table))));
        }
        return rows.iterator();
    }

    private static Stream<Relation> tables(CatalogView catalog, Publication publication) {
        return catalog.relations().stream()
                .filter(table ->
                        publication.covers(catalog, table)
                                && (publication.isViaRoot()
                                        ? publication.publishedAs(catalog, table).oid()
                                                == table.oid()
                                        : !table.isPartitioned()))
                .sorted(Comparator.comparingInt(Relation::oid));
    }

    /// Returns `attrs`. PostgreSQL 15 shows only a column list, and 18 all columns that are sent.
    private static @Nullable PgArray columns(Env env, Publication publication, Relation table) {
        var catalog = env.catalog();
        var columns = PublishedTable.columns(catalog, publication, table);
        if (!catalog.hasShape18()) {
            // A subscriber would leave these columns out of its initial copy.
            if (env.session().backend().isReplication()
                    && columns.stream().anyMatch(Column::isGenerated)) {
                throw SqlErrors.notSupported(
                                "publication \"%s\" has generated columns, which a subscriber copies only at ha.postgres_version = 18"
                                        .formatted(publication.name()))
                        .withHint(
                                "Add options='-c ha.postgres_version=18' to the connection"
                                        + " string.");
            }
            var member = publication.restriction(catalog, table);
            if (member == null || member.columns().isEmpty()) {
                return null;
            }
        }
        return columns.isEmpty() ? null : vector(columns.stream().map(Column::number).toList());
    }

    private static @Nullable String rowFilter(
            CatalogView catalog, Publication publication, Relation table) {
        var member = publication.restriction(catalog, table);
        return member == null ? null : member.rowFilter();
    }

    private static PgArray vector(List<Integer> numbers) {
        @Nullable Object[] values = numbers.stream().map(Integer::shortValue).toArray();
        return new PgArray(Types.get(Oids.INT2), new int[] {values.length}, new int[] {0}, values);
    }
}
