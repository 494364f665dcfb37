package dev.mainstay.sql.decode.net;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.change.TableFilter;
import dev.mainstay.sql.decode.plugin.DecodedCatalog;
import dev.mainstay.sql.decode.plugin.DecodedTable;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds the tables of a transaction that has left only its changed keys, and orders them.
final class NetTables {
    private static final String OWNERS = "tables by the storage of their rows and unique indexes";

    private record Owners(Map<Integer, Integer> oids) {}

    private NetTables() {}

    /// Returns the table whose rows or unique index entries have this storage number, or null.
    static @Nullable DecodedTable owner(DecodedCatalog catalog, int storage) {
        var owners =
                (Owners) catalog.view.derived().computeIfAbsent(OWNERS, _ -> owners(catalog.view));
        var oid = owners.oids.get(storage);
        return oid == null ? null : catalog.table(oid);
    }

    private static Owners owners(CatalogView catalog) {
        var oids = new HashMap<Integer, Integer>();
        for (var relation : catalog.relations()) {
            if (TableFilter.isDecoded(relation)) {
                oids.put(relation.storage(), relation.oid());
                uniqueStorages(relation).forEach(index -> oids.put(index, relation.oid()));
            }
        }
        return new Owners(oids);
    }

    /// Returns the storage numbers of the unique indexes that do not hold the rows.
    static List<Integer> uniqueStorages(Relation table) {
        return table.indexes().stream()
                .filter(index -> index.isAlwaysUnique() && !index.holdsRows())
                .map(Index::storage)
                .toList();
    }

    /// Returns a version of a table that existed only within a transaction.
    ///
    /// @param other the catalog at the other end of that transaction
    static DecodedTable version(DecodedCatalog catalog, Relation relation, DecodedCatalog other) {
        return new DecodedTable(
                catalog.view,
                relation,
                oid -> {
                    var type = catalog.view.type(oid);
                    type = type == null ? other.view.type(oid) : type;
                    // The values of a type that no catalog has ever had can only be sent as they
                    // are stored.
                    return type == null ? Types.get(Oids.BYTEA) : type;
                },
                catalog.formats);
    }

    /// Returns tables in an order in which each follows the tables that its foreign keys refer to,
    /// as far as no cycle prevents that.
    static List<DecodedTable> parentsFirst(Collection<DecodedTable> tables) {
        var left = new TreeMap<Integer, DecodedTable>();
        tables.forEach(table -> left.put(table.relation.oid(), table));
        var ordered = new ArrayList<DecodedTable>();
        var path = new ArrayDeque<DecodedTable>();
        while (!left.isEmpty() || !path.isEmpty()) {
            var next =
                    path.isEmpty()
                            ? left.pollFirstEntry().getValue()
                            : takeParent(path.getLast(), left);
            if (next == null) {
                ordered.add(path.removeLast());
            } else {
                path.add(next);
            }
        }
        return ordered;
    }

    private static @Nullable DecodedTable takeParent(
            DecodedTable child, Map<Integer, DecodedTable> left) {
        for (var constraint : child.relation.constraints()) {
            var referenced =
                    constraint.foreign() == null
                            ? null
                            : child.catalog.relation(constraint.foreign().table());
            for (var leaf :
                    referenced == null
                            ? List.<Relation>of()
                            : InheritanceTree.leaves(child.catalog, referenced)) {
                var parent = left.remove(leaf.oid());
                if (parent != null) {
                    return parent;
                }
            }
        }
        return null;
    }
}
