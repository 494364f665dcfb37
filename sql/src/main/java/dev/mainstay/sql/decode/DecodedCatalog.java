package dev.mainstay.sql.decode;

import dev.mainstay.sql.catalog.CatalogHistory;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.change.StorageChange;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The tables that logical decoding reads in one version of the catalog. Not thread-safe.
final class DecodedCatalog {

    final CatalogView view;

    private final Formats formats;

    /// The tables by the storage numbers of their rows and of their unique indexes; null until
    /// [#owner] needs them.
    private @Nullable Map<Integer, Relation> owners;

    private final Map<Integer, DecodedTable> tables = new HashMap<>();

    DecodedCatalog(CatalogView view, Formats formats) {
        this.view = view;
        this.formats = formats;
    }

    /// See [CatalogHistory#withWrites].
    DecodedCatalog with(Map<Key, byte @Nullable []> writes) {
        return new DecodedCatalog(CatalogHistory.withWrites(view, writes), formats);
    }

    DecodedTable table(int oid) {
        return tables.computeIfAbsent(
                oid, _ -> version(Objects.requireNonNull(view.relation(oid)), this));
    }

    /// Returns the table whose rows or unique index entries have this storage number, or null.
    @Nullable DecodedTable owner(int storage) {
        if (owners == null) {
            owners = new HashMap<>();
            for (var relation : view.relations()) {
                if (StorageChange.isDecoded(relation)) {
                    owners.put(relation.storage(), relation);
                    for (int index : DecodedTable.uniqueStorages(relation)) {
                        owners.put(index, relation);
                    }
                }
            }
        }
        var relation = owners.get(storage);
        return relation == null ? null : table(relation.oid());
    }

    /// Returns a version of a table that existed only within a transaction.
    ///
    /// @param other the catalog at the other end of that transaction
    DecodedTable version(Relation relation, DecodedCatalog other) {
        return new DecodedTable(
                view,
                relation,
                oid -> {
                    var type = view.type(oid);
                    type = type == null ? other.view.type(oid) : type;
                    // The values of a type that no catalog has ever had can only be sent as they
                    // are stored.
                    return type == null ? Types.get(Oids.BYTEA) : type;
                },
                formats);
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
