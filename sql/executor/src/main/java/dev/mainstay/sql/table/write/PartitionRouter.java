package dev.mainstay.sql.table.write;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.PartitionHash;
import dev.mainstay.sql.partition.PartitionMap;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.table.layout.TableLayout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the partitions of a table's rows, and tests rows against the table's own bound and those
/// of its ancestors. Rows have the columns of that table. PostgreSQL's counterpart is
/// `execPartition.c`. Belongs to one statement's thread.
public final class PartitionRouter {
    private final TableLayout layout;
    private final Relation table;
    private final CatalogView catalog;
    private final Execution execution;
    private final Map<Integer, Level> levels = new HashMap<>();

    /// A partitioned table above or below, with the evaluators of its key.
    private record Level(Relation table, PartitionMap map, Evaluator[] parts) {
        @Nullable Object[] key(@Nullable Object[] row) {
            @Nullable Object[] key = new @Nullable Object[parts.length];
            for (int i = 0; i < key.length; i++) {
                key[i] = parts[i].value(row, Evaluator.NO_ROW);
            }
            return key;
        }
    }

    public PartitionRouter(TableLayout layout, CatalogView catalog, Execution execution) {
        this.layout = layout;
        this.table = layout.table();
        this.catalog = catalog;
        this.execution = execution;
    }

    /// Returns whether the router was made for this state of the catalog.
    @SuppressWarnings("ReferenceEquality") // each state has its own cache
    boolean isFor(CatalogView other) {
        return other.derived() == catalog.derived();
    }

    private Level level(Relation partitioned) {
        return levels.computeIfAbsent(
                partitioned.oid(),
                _ -> {
                    var map = PartitionMap.of(partitioned, catalog);
                    var parts =
                            map.key().parts().stream()
                                    .map(part -> compile(partitioned, part))
                                    .toArray(Evaluator[]::new);
                    return new Level(partitioned, map, parts);
                });
    }

    private Evaluator compile(Relation partitioned, Index.Part part) {
        var text = part.expression();
        if (text != null) {
            return Evaluators.compile(
                    execution.env().engine().tableRules().overRow(table, text), execution);
        }
        var column = requireNonNull(table.column(partitioned.column(part.column()).name()));
        return Evaluators.compile(
                new Expr.Slot(0, column.number() - 1, column.type(), column.typmod()), execution);
    }

    /// Returns the partition of the table or of a partitioned descendant that takes a row, or null.
    @Nullable Relation partition(Relation partitioned, @Nullable Object[] row) {
        var level = level(partitioned);
        int position = level.map.find(level.key(row), PartitionHash::of);
        return position == PartitionMap.NONE ? null : level.map.partitions().get(position);
    }

    /// Like [#partition], but throws 23514 if there is none.
    Relation route(Relation partitioned, @Nullable Object[] row) {
        var found = partition(partitioned, row);
        if (found == null) {
            throw new ConstraintViolations(layout, execution)
                    .noPartition(partitioned, level(partitioned).key(row));
        }
        return found;
    }

    /// Returns the leaf partition for a row, or null. Locks nothing.
    public @Nullable Relation leaf(@Nullable Object[] row) {
        var found = table;
        while (found != null && found.isPartitioned()) {
            found = partition(found, row);
        }
        return found;
    }

    /// Returns whether a row lies within the bounds of the table and of all its ancestors.
    public boolean fits(@Nullable Object[] row) {
        return rejecting(row) == null;
    }

    /// Returns the table or ancestor whose bound a row violates, or null.
    @Nullable Relation rejecting(@Nullable Object[] row) {
        var child = table;
        for (var parent = InheritanceTree.partitionedParent(catalog, child);
                parent != null;
                parent = InheritanceTree.partitionedParent(catalog, child)) {
            var level = level(parent);
            var map =
                    child.inheritance().isDetaching()
                            ? new PartitionMap(parent, List.of(child), catalog)
                            : level.map;
            int position = map.find(level.key(row), PartitionHash::of);
            if (position == PartitionMap.NONE
                    || map.partitions().get(position).oid() != child.oid()) {
                return child;
            }
            child = parent;
        }
        return null;
    }
}
