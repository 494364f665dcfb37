package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/// Finds the partition or inheritance child that holds a stored row, by the storage number in the
/// row's key.
public final class ChildTables {
    private ChildTables() {}

    private record ByStorage(Map<Integer, Relation> tables) {}

    /// Returns whether a key is that of one of the table's own rows, and not of a child's.
    public static boolean isOwn(Relation table, byte[] key) {
        return key[0] != Keyspace.TABLE || storage(key) == table.storage();
    }

    public static int storage(byte[] key) {
        return ByteBuffer.wrap(key).getInt(1);
    }

    public static Relation holding(Relation parent, byte[] key, CatalogView catalog) {
        var known =
                (ByStorage)
                        catalog.derived()
                                .computeIfAbsent(
                                        "children by storage of " + parent.oid(),
                                        _ -> {
                                            var tables = new HashMap<Integer, Relation>();
                                            InheritanceTree.withAllDescendants(catalog, parent)
                                                    .forEach(table ->
                                                            tables.put(table.storage(), table));
                                            return new ByStorage(tables);
                                        });
        var child = known.tables.get(storage(key));
        if (child == null) {
            throw replaced(parent);
        }
        return child;
    }

    /// Returns the error for a row whose table a function within the statement has truncated,
    /// rewritten or detached. Other transactions cannot, because the statement has locked it.
    public static SqlException replaced(Relation table) {
        return new SqlException(
                SqlState.OBJECT_IN_USE,
                "cannot change \"%s\" because it is being used by active queries in this session"
                        .formatted(table.name()));
    }

    /// Returns a child's rules. They are kept with the catalog state, as a plan keeps those of the
    /// table that it names.
    public static Plan.RowRules rules(Relation child, Execution execution) {
        var catalog = execution.catalog().ofWriters();
        var name = "rules of " + child.oid();
        boolean isOfCatalog = child.equals(catalog.relation(child.oid()));
        if (isOfCatalog && catalog.derived().get(name) instanceof Plan.RowRules known) {
            return known;
        }
        var reads = new CatalogReads(catalog);
        var rules = reads.record(() -> execution.env().engine().tableRules().of(child));
        if (isOfCatalog && reads.isRepeatable()) {
            catalog.derived().put(name, rules);
        }
        return rules;
    }
}
