package dev.mainstay.sql.system.function;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.PartitionHash;
import dev.mainstay.sql.partition.KeyOrder;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions that describe partitioned tables and indexes, and `satisfies_hash_partition`.
final class PartitionFunctions {
    /// The arguments of `satisfies_hash_partition` before the key.
    private static final int FIXED_ARGUMENTS = 3;

    private PartitionFunctions() {}

    static void register(Builtins builtins) {
        builtins.one("pg_get_partkeydef", (call, table) -> keyDefinition(call, oid(table)))
                .one(
                        "pg_get_partition_constraintdef",
                        (call, oid) -> {
                            var table = call.env().catalog().relation(oid(oid));
                            return table == null
                                    ? null
                                    : call.env().engine().storedSql().partitionConstraint(table);
                        })
                .one(
                        "pg_partition_root",
                        (call, oid) -> {
                            var ancestors = ancestors(call.env().catalog(), oid(oid));
                            return ancestors.isEmpty() ? null : ancestors.getLast();
                        })
                .rows(
                        "pg_partition_ancestors",
                        (call, a) -> ancestors(call.env().catalog(), oid(a[0])).iterator())
                .rows(
                        "pg_partition_tree",
                        (call, a) -> tree(call.env().catalog(), oid(a[0])).iterator())
                .many("satisfies_hash_partition", PartitionFunctions::satisfiesHash);
    }

    private static int oid(@Nullable Object value) {
        return ((Long) requireNonNull(value)).intValue();
    }

    private static @Nullable String keyDefinition(CallSite call, int oid) {
        var catalog = call.env().catalog();
        var table = catalog.relation(oid);
        var key = table == null ? null : table.inheritance().key();
        if (table == null || key == null) {
            return null;
        }
        return new ObjectDefinitions(catalog, call.env().engine().storedSql())
                .partitionKey(table, key);
    }

    /// Returns a table, or the table of an index.
    private static @Nullable Relation table(CatalogView catalog, int oid) {
        var table = catalog.relation(oid);
        return table == null ? catalog.tableOfIndex(oid) : table;
    }

    /// Returns the partitioned table or index above a partition, or 0.
    private static int parent(Relation table, int oid) {
        var inheritance = table.inheritance();
        if (table.oid() != oid) {
            return inheritance.parentPart(oid);
        }
        return inheritance.isPartition() && !inheritance.isDetaching()
                ? inheritance.parents().getFirst()
                : 0;
    }

    /// Returns a table or index and those above it, or nothing if it has no part in partitioning.
    private static List<@Nullable Object> ancestors(CatalogView catalog, int oid) {
        var found = new CheckedList<@Nullable Object>();
        var table = table(catalog, oid);
        if (table != null && (table.isPartitioned() || parent(table, oid) != 0)) {
            for (int one = oid; one != 0; one = parent(requireNonNull(table(catalog, one)), one)) {
                found.add(Integer.toUnsignedLong(one));
            }
        }
        return found;
    }

    private static List<@Nullable Object> tree(CatalogView catalog, int oid) {
        var rows = new CheckedList<@Nullable Object>();
        int depth = ancestors(catalog, oid).size();
        var types =
                Stream.of(Oids.REGCLASS, Oids.REGCLASS, Oids.BOOL, Oids.INT4)
                        .map(Types::get)
                        .toList();
        var top = table(catalog, oid);
        if (top == null || depth == 0) {
            return rows;
        }
        for (var table : InheritanceTree.withDescendants(catalog, top)) {
            int own =
                    top.oid() == oid
                            ? table.oid()
                            : table.oid() == top.oid()
                                    ? oid
                                    : InheritanceTree.ownPart(catalog, table, oid);
            if (own != 0) {
                int parent = parent(table, own);
                rows.add(
                        new PgRecord(
                                Oids.RECORD,
                                types,
                                new @Nullable Object[] {
                                    Integer.toUnsignedLong(own),
                                    parent == 0 ? null : Integer.toUnsignedLong(parent),
                                    !table.isPartitioned(),
                                    ancestors(catalog, own).size() - depth
                                }));
            }
        }
        return rows;
    }

    private static Object satisfiesHash(CallSite call, @Nullable Object[] arguments) {
        if (!(arguments[0] instanceof Long oid
                && arguments[1] instanceof Integer modulus
                && arguments[2] instanceof Integer remainder)) {
            return false;
        }
        if (modulus <= 0) {
            throw SqlErrors.invalidParameter(
                    "modulus for hash partition must be an integer value greater than zero");
        }
        if (remainder < 0) {
            throw SqlErrors.invalidParameter(
                    "remainder for hash partition must be an integer value greater than or equal to"
                            + " zero");
        }
        if (remainder >= modulus) {
            throw SqlErrors.invalidParameter(
                    "remainder for hash partition must be less than modulus");
        }
        var table = call.env().catalog().relation(oid.intValue());
        if (table == null) {
            throw SqlErrors.internal("could not open relation with OID " + oid);
        }
        var key = table.inheritance().key();
        if (key == null || key.strategy() != PartitionKey.Strategy.HASH) {
            throw SqlErrors.invalidParameter(
                    "\"" + table.name() + "\" is not a hash partitioned table");
        }
        var types = new KeyOrder(key, call.env().catalog()).types();
        var array = call.isVariadic() ? (PgArray) arguments[FIXED_ARGUMENTS] : null;
        @Nullable Object[] values =
                array != null
                        ? array.elements()
                        : Arrays.copyOfRange(arguments, FIXED_ARGUMENTS, arguments.length);
        if (values.length != types.size()) {
            throw SqlErrors.invalidParameter(
                    "number of partitioning columns (%d) does not match number of partition keys provided (%d)"
                            .formatted(types.size(), values.length));
        }
        for (int i = 0; i < values.length; i++) {
            var given =
                    array != null ? array.elementType() : call.argumentType(FIXED_ARGUMENTS + i);
            var wanted = types.get(i);
            if (given.oid() != wanted.oid()
                    && given.oid() != key.parts().get(i).type()
                    && !(given.oid() == Oids.TEXT && wanted.oid() == Oids.VARCHAR)
                    && !(given.oid() == Oids.VARCHAR && wanted.oid() == Oids.TEXT)) {
                throw SqlErrors.invalidParameter(
                        "column %d of the partition key has type %s, but supplied value is of type %s"
                                .formatted(
                                        i + 1, TypeNames.format(wanted), TypeNames.format(given)));
            }
        }
        return PartitionHash.remainder(PartitionHash.of(types, values), modulus) == remainder;
    }
}
