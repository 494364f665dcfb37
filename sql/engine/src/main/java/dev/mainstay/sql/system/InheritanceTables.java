package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.partition.PartitionMap;
import dev.mainstay.sql.seed.Seed;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `pg_inherits`, `pg_partitioned_table` and `pg_class.relpartbound`.
public final class InheritanceTables {
    private static final int HASH = 405;
    private static final Pattern BOUND =
            Pattern.compile("\\{PARTITIONBOUNDSPEC :partition (\\d{1,9})}");

    private InheritanceTables() {}

    /// Returns `relpartbound`. It only names the partition, because `pg_get_expr` shows the values
    /// by the session's formats.
    public static @Nullable String bound(Relation table) {
        return table.inheritance().isPartition()
                ? "{PARTITIONBOUNDSPEC :partition " + table.oid() + "}"
                : null;
    }

    /// Returns the partition whose `relpartbound` a `pg_node_tree` is, or null.
    public static @Nullable Relation partitionOf(String tree, CatalogView catalog) {
        var match = BOUND.matcher(tree);
        return match.matches() ? catalog.relation(Integer.parseInt(match.group(1))) : null;
    }

    static void links(SystemScan request) {
        var parent = request.oid(1) == null ? request.oid(2) : null;
        for (var table :
                parent == null
                        ? request.relationsWith(1)
                        : request.catalog().relationsMentioning(parent)) {
            var inheritance = table.inheritance();
            for (int i = 0; i < inheritance.parents().size(); i++) {
                link(
                        request,
                        table.oid(),
                        inheritance.parents().get(i),
                        i + 1,
                        inheritance.isDetaching());
            }
            for (var index : table.indexes()) {
                link(request, index.oid(), inheritance.parentPart(index.oid()), 1, false);
            }
        }
    }

    private static void link(
            SystemScan request, int child, int parent, int number, boolean isDetaching) {
        if (parent != 0 && request.wants(1, child) && request.wants(2, parent)) {
            request.add(
                    new SystemRowBuilder(4).oid(child).oid(parent).int4(number).flag(isDetaching));
        }
    }

    static void keys(SystemScan request) {
        RelationTables.each(
                request,
                1,
                (table, _) -> {
                    var key = table.inheritance().key();
                    if (key != null) {
                        key(request, table, key);
                    }
                });
    }

    private static void key(SystemScan request, Relation table, PartitionKey key) {
        var parts = key.parts();
        var map = PartitionMap.of(table, request.catalog());
        var expressions =
                parts.stream()
                        .map(Index.Part::expression)
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining(", "));
        request.add(
                new SystemRowBuilder(8)
                        .oid(table.oid())
                        .letter(key.strategy().letter())
                        .int2(parts.size())
                        .oid(
                                map.defaultPosition() == PartitionMap.NONE
                                        ? 0
                                        : map.partitions().get(map.defaultPosition()).oid())
                        .int2Vector(parts.stream().map(Index.Part::column).toList())
                        .oidVector(
                                parts.stream()
                                        .map(part ->
                                                key.strategy() == PartitionKey.Strategy.HASH
                                                        ? hashClass(part.operatorClass())
                                                        : part.operatorClass())
                                        .toList())
                        .oidVector(parts.stream().map(Index.Part::collation).toList())
                        .text(expressions.isEmpty() ? null : expressions));
    }

    /// Returns the hash operator class that has the name of a btree class.
    private static int hashClass(int btree) {
        var rows = Seed.of("pg_opclass").rows();
        return rows.stream()
                .filter(row -> row.oid("oid") == btree)
                .flatMap(own ->
                        rows.stream()
                                .filter(row ->
                                        row.oid("opcmethod") == HASH
                                                && row.text("opcname").equals(own.text("opcname"))))
                .map(row -> row.oid("oid"))
                .findAny()
                .orElse(btree);
    }
}
