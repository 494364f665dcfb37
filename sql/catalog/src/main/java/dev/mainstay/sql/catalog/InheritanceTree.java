package dev.mainstay.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.IdentityKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Walks the parents and children of tables, like PostgreSQL's `pg_inherits.c`.
public final class InheritanceTree {
    private InheritanceTree() {}

    /// Returns whether a statement on the table, without ONLY, may concern other tables.
    public static boolean isParent(CatalogView catalog, Relation table) {
        return table.isPartitioned() || !catalog.children(table.oid()).isEmpty();
    }

    /// Returns the children that a statement on their parent sees: no partition that is being
    /// detached, and no temporary table of another session.
    public static List<Relation> visibleChildren(CatalogView catalog, Relation table) {
        return catalog.children(table.oid()).stream()
                .filter(child ->
                        !child.inheritance().isDetaching()
                                && (child.session() == table.session()
                                        || catalog.searchPath().contains(child.namespace())))
                .toList();
    }

    /// Returns the table and its [#visibleChildren] at all levels, level by level, each once.
    public static List<Relation> withDescendants(CatalogView catalog, Relation table) {
        return walk(table, parent -> visibleChildren(catalog, parent));
    }

    /// Like [#withDescendants], but with the children that statements do not see.
    public static List<Relation> withAllDescendants(CatalogView catalog, Relation table) {
        return walk(table, parent -> catalog.children(parent.oid()));
    }

    private static List<Relation> walk(
            Relation table, Function<Relation, List<Relation>> children) {
        var found = new ArrayList<>(List.of(table));
        var seen = new HashSet<>(List.of(table.oid()));
        for (int i = 0; i < found.size(); i++) {
            Interrupts.check();
            children.apply(found.get(i)).stream()
                    .filter(child -> seen.add(child.oid()))
                    .forEach(found::add);
        }
        return found;
    }

    /// Returns the tables that hold the rows of a partitioned table, or else the table itself.
    public static List<Relation> leaves(CatalogView catalog, Relation table) {
        return table.isPartitioned()
                ? withDescendants(catalog, table).stream()
                        .filter(one -> !one.isPartitioned())
                        .toList()
                : List.of(table);
    }

    public static List<Relation> parents(CatalogView catalog, Relation table) {
        return table.inheritance().parents().stream()
                .map(catalog::relation)
                .filter(Objects::nonNull)
                .toList();
    }

    /// Returns the partitioned table of which a table is a partition, or null.
    public static @Nullable Relation partitionedParent(CatalogView catalog, Relation table) {
        return table.inheritance().isPartition()
                ? catalog.relation(table.inheritance().parents().getFirst())
                : null;
    }

    /// Returns a table, and then the partitioned tables above it, from the bottom to the top.
    public static List<Relation> withAncestors(CatalogView catalog, Relation table) {
        var found = new ArrayList<Relation>();
        for (var one = table;
                one != null;
                one = one.inheritance().isDetaching() ? null : partitionedParent(catalog, one)) {
            found.add(one);
        }
        return found;
    }

    /// Returns the oid of a partition's index, key or trigger that belongs to a part of one of its
    /// ancestors, or 0 if the partition has none.
    public static int ownPart(CatalogView catalog, Relation table, int part) {
        var parent = partitionedParent(catalog, table);
        int direct = childPart(table, part);
        if (direct != 0 || parent == null) {
            return direct;
        }
        int between = ownPart(catalog, parent, part);
        return between == 0 ? 0 : childPart(table, between);
    }

    /// Returns the oid of the table's part that belongs directly to `part`, or 0.
    public static int childPart(Relation table, int part) {
        for (var link : table.inheritance().parentParts().entrySet()) {
            if (link.getValue() == part) {
                return link.getKey();
            }
        }
        return 0;
    }

    /// Returns how many parents have a column of this name.
    public static int columnSources(CatalogView catalog, Relation table, String name) {
        return (int)
                parents(catalog, table).stream()
                        .filter(parent -> parent.column(name) != null)
                        .count();
    }

    /// Returns how many parents pass down a check of this name.
    public static int checkSources(CatalogView catalog, Relation table, String name) {
        return (int)
                parents(catalog, table).stream().filter(parent -> passesDown(parent, name)).count();
    }

    /// Returns whether a constraint is a check that children must have too.
    public static boolean isInheritable(Constraint constraint) {
        return constraint.kind() == ConstraintKind.CHECK && !constraint.isNoInherit();
    }

    /// Returns the identity column that a column is itself, or that it shares with an ancestor of
    /// its partition; else null.
    public static @Nullable Column identityColumn(
            CatalogView catalog, Relation table, Column column) {
        if (column.identity() != IdentityKind.NONE) {
            return column;
        }
        var parent =
                column.isDropped() || column.defaultText() != null
                        ? null
                        : partitionedParent(catalog, table);
        var above = parent == null ? null : parent.column(column.name());
        return parent == null || above == null ? null : identityColumn(catalog, parent, above);
    }

    /// Returns the identity that a column has itself, or shares with an ancestor of its partition.
    public static IdentityKind identity(CatalogView catalog, Relation table, Column column) {
        var source = identityColumn(catalog, table, column);
        return source == null ? IdentityKind.NONE : source.identity();
    }

    /// Returns the identity that a write to this table obeys. An ancestor's GENERATED ALWAYS counts
    /// as BY DEFAULT unless it binds the partitions.
    public static IdentityKind obeyedIdentity(CatalogView catalog, Relation table, Column column) {
        var source = identityColumn(catalog, table, column);
        if (source == null) {
            return IdentityKind.NONE;
        }
        return column.identity() != IdentityKind.NONE || source.bindsPartitions()
                ? source.identity()
                : IdentityKind.BY_DEFAULT;
    }

    /// Returns the sequence of an identity column, which a partition shares with its ancestors; or
    /// 0.
    public static int identitySequence(CatalogView catalog, Relation table, String name) {
        var column = table.column(name);
        if (column == null) {
            return 0;
        }
        if (column.identity() == IdentityKind.NONE) {
            var parent = partitionedParent(catalog, table);
            return parent == null ? 0 : identitySequence(catalog, parent, name);
        }
        for (var other : catalog.relationsMentioning(table.oid())) {
            var sequence = other.sequence();
            if (sequence != null
                    && sequence.isIdentity()
                    && sequence.ownerTable() == table.oid()
                    && sequence.ownerColumn() == column.number()) {
                return other.oid();
            }
        }
        return 0;
    }

    /// Returns whether a table has a check of this name that its children must have too.
    public static boolean passesDown(Relation table, String name) {
        var check = table.constraint(name);
        return check != null && isInheritable(check);
    }

    /// Returns whether a foreign key only stands for one partition of the table that another key of
    /// the same table refers to. Such a key guards the rows of that partition, and asks nothing of
    /// the referencing rows.
    public static boolean isForReferencedPartition(Relation table, Constraint key) {
        int parent = table.inheritance().parentPart(key.oid());
        return parent != 0 && table.constraints().stream().anyMatch(other -> other.oid() == parent);
    }

    public static Optional<Relation> defaultPartition(CatalogView catalog, Relation parent) {
        return catalog.children(parent.oid()).stream()
                .filter(partition -> requireNonNull(partition.inheritance().bound()).isDefault())
                .findAny();
    }
}
