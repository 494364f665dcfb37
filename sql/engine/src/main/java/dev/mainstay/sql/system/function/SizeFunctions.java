package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.service.TableSizes;
import org.jspecify.annotations.Nullable;

/// `pg_relation_size` and its relatives. Sizes are estimates, and 0 where there is none.
final class SizeFunctions {

    private static final int READ_ALL_STATS = 3375;
    private static final int DEFAULT_TABLESPACE = 1663;
    private static final int GLOBAL_TABLESPACE = 1664;

    /// What a function counts. `TABLE` is the rows and their large values.
    private enum Parts {
        ROWS,
        TABLE,
        INDEXES,
        ALL
    }

    private SizeFunctions() {}

    static void register(Builtins builtins) {
        builtins.one("#2325", (call, id) -> size(call, oid(id), Parts.ROWS))
                .two("pg_relation_size", (call, id, fork) -> fork(call, id, fork))
                .one("pg_table_size", (call, id) -> size(call, oid(id), Parts.TABLE))
                .one("pg_indexes_size", (call, id) -> size(call, oid(id), Parts.INDEXES))
                .one("pg_total_relation_size", (call, id) -> size(call, oid(id), Parts.ALL))
                .one(
                        "pg_database_size_name",
                        (call, name) ->
                                database(
                                        call,
                                        call.env().catalog().requireDatabase(String.valueOf(name))))
                .one(
                        "pg_database_size_oid",
                        (call, id) -> database(call, call.env().catalog().database(oid(id))))
                .one("pg_tablespace_size_name", SizeFunctions::namedTablespace)
                .one("pg_tablespace_size_oid", (call, id) -> tablespace(call, oid(id)))
                .one("pg_relation_filenode", SizeFunctions::fileNode)
                .one("pg_relation_filepath", (_, _) -> null);
    }

    private static @Nullable Object fork(
            CallSite call, @Nullable Object id, @Nullable Object fork) {
        return "main".equals(fork) ? size(call, oid(id), Parts.ROWS) : 0L;
    }

    private static @Nullable Object size(CallSite call, int oid, Parts parts) {
        var catalog = call.env().catalog();
        var sizes = call.env().engine().sizes();
        var table = catalog.tableOfIndex(oid);
        var index = table == null ? null : table.index(oid);
        if (table != null && index != null) {
            return parts != Parts.INDEXES ? sizes.size(table, index).bytes() : 0L;
        }
        var relation = catalog.relation(oid);
        if (relation == null) {
            return null;
        }
        return size(sizes, relation, parts);
    }

    private static long size(TableSizes sizes, Relation relation, Parts parts) {
        if (relation.storage() == 0 || relation.kind() == RelationKind.SEQUENCE) {
            return 0;
        }
        long bytes = parts != Parts.INDEXES ? sizes.size(relation).bytes() : 0;
        bytes += parts == Parts.TABLE || parts == Parts.ALL ? sizes.largeValueBytes(relation) : 0;
        for (var index : relation.indexes()) {
            // The primary index holds the rows, which count as the table's.
            bytes +=
                    (parts == Parts.INDEXES || parts == Parts.ALL) && !index.holdsRows()
                            ? sizes.size(relation, index).bytes()
                            : 0;
        }
        return bytes;
    }

    private static @Nullable Object database(CallSite call, @Nullable PgDatabase database) {
        if (database == null) {
            return null;
        }
        var catalog = call.env().catalog();
        var identity = call.env().session().identity();
        var role = catalog.role(identity.currentRole());
        var target = RolePrivileges.database(database);
        if (!identity.isMemberOf(READ_ALL_STATS)
                && (role == null
                        || !new RolePrivileges(catalog, role)
                                .has(target, AclPrivilege.CONNECT, false))) {
            throw SqlErrors.denied("permission denied for database " + database.name());
        }
        return size(call, database);
    }

    private static @Nullable Object namedTablespace(CallSite call, @Nullable Object name) {
        return switch (String.valueOf(name)) {
            case "pg_default" -> tablespace(call, DEFAULT_TABLESPACE);
            case "pg_global" -> tablespace(call, GLOBAL_TABLESPACE);
            default -> throw ObjectErrors.noTablespace(String.valueOf(name));
        };
    }

    /// Returns a tablespace's size. Everything is in the default tablespace.
    private static @Nullable Object tablespace(CallSite call, int oid) {
        return switch (oid) {
            case DEFAULT_TABLESPACE ->
                    call.env().catalog().databases().stream()
                            .mapToLong(one -> size(call, one))
                            .sum();
            case GLOBAL_TABLESPACE -> 0L;
            default -> null;
        };
    }

    private static long size(CallSite call, PgDatabase database) {
        var sizes = call.env().engine().sizes();
        var catalog = call.env().catalog();
        if (database.oid() != catalog.databaseOid()) {
            catalog = call.env().session().backend().catalogOf(database.oid());
        }
        long bytes = sizes.catalogBytes();
        for (var relation : catalog.relations()) {
            bytes += size(sizes, relation, Parts.ALL);
        }
        return bytes;
    }

    private static @Nullable Object fileNode(CallSite call, @Nullable Object id) {
        var relation = call.env().catalog().relation(oid(id));
        return relation == null || relation.storage() == 0
                ? null
                : Integer.toUnsignedLong(relation.storage());
    }
}
