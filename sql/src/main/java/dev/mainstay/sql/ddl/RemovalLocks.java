package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.system.ObjectDependencies;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Locks the tables that a DROP affects, in PostgreSQL's order. Another order would deadlock with
/// applications that PostgreSQL lets through.
///
/// 1. The named relations, each after its partitioned parent.
/// 2. The relations that depend on them, as the search for dependents meets them.
/// 3. The tables that lose a part, and those that a dropped foreign key refers to, in the order in
///    which the parts are deleted.
final class RemovalLocks {
    private final DdlStatement ddl;
    private final int mode;
    private final Set<Integer> locked = new HashSet<>();

    /// The partitioned tables whose default partition has been looked for.
    private final Set<Integer> parents = new HashSet<>();

    RemovalLocks(DdlStatement ddl, int mode) {
        this.ddl = ddl;
        this.mode = mode;
    }

    /// @param nodes what [DropPlan#collect] has returned
    void take(List<ObjectAddress> targets, DropPlan plan, List<ObjectAddress> nodes) {
        targets.forEach(this::lockTarget);
        plan.dependents().forEach(this::lockRelation);
        nodes.forEach(this::lockForDeletion);
    }

    private void lockTarget(ObjectAddress target) {
        var relation = ObjectRemoval.relationOf(ddl.view(), target);
        if (relation != null && isWhole(target, relation)) {
            var parent = InheritanceTree.partitionedParent(ddl.view(), relation);
            if (parent != null) {
                lock(parent);
            }
            lock(relation);
        } else if (relation != null) {
            lockWithPartitions(relation);
        } else if (target.catalog() == BuiltInObjects.CLASS_CONSTRAINT) {
            for (var table : tablesWith(target)) {
                lockWithPartitions(table);
                lockReferenced(table, target);
            }
        }
    }

    private void lockRelation(ObjectAddress node) {
        var relation = ObjectRemoval.relationOf(ddl.view(), node);
        if (relation != null) {
            lock(relation);
        }
    }

    private void lockForDeletion(ObjectAddress node) {
        var relation = ObjectRemoval.relationOf(ddl.view(), node);
        if (relation == null) {
            for (var table : tablesWith(node)) {
                lock(table);
                lockReferenced(table, node);
            }
            return;
        }
        lock(relation);
        var parent = InheritanceTree.partitionedParent(ddl.view(), relation);
        if (parent != null && isWhole(node, relation) && parents.add(parent.oid())) {
            lock(parent);
            PartitionDdl.defaultPartition(ddl.view(), parent).ifPresent(this::lock);
        }
    }

    /// Locks the table whose writers a foreign key affects. A partition's copy of its parent's key
    /// affects no further writers.
    private void lockReferenced(Relation table, ObjectAddress part) {
        for (var key : table.constraints()) {
            var foreign = key.oid() == part.object() ? key.foreign() : null;
            var referenced = foreign == null ? null : ddl.view().relation(foreign.table());
            if (referenced != null
                    && (table.inheritance().parentPart(key.oid()) == 0
                            || InheritanceTree.isForReferencedPartition(table, key))) {
                lock(referenced);
            }
        }
    }

    private static boolean isWhole(ObjectAddress node, Relation relation) {
        return node.object() == relation.oid() && node.column() == 0;
    }

    private List<Relation> tablesWith(ObjectAddress part) {
        return ddl.view().relationsMentioning(part.object()).stream()
                .filter(table -> parts(table).anyMatch(part::equals))
                .toList();
    }

    /// Returns a table's constraints, triggers, defaults and policies.
    private static Stream<ObjectAddress> parts(Relation table) {
        var constraints =
                table.constraints().stream()
                        .map(c -> new ObjectAddress(BuiltInObjects.CLASS_CONSTRAINT, c.oid(), 0));
        var triggers =
                table.triggers().stream()
                        .map(t -> new ObjectAddress(BuiltInObjects.CLASS_TRIGGER, t.oid(), 0));
        var defaults =
                table.columns().stream()
                        .filter(column -> column.defaultText() != null)
                        .map(column -> ObjectDependencies.columnDefault(table, column.number()));
        var policies = table.rowSecurity().policies().stream().map(PolicyDdl::address);
        return Stream.of(constraints, triggers, defaults, policies).flatMap(part -> part);
    }

    private void lockWithPartitions(Relation table) {
        lock(table);
        if (table.isPartitioned()) {
            InheritanceTree.withAllDescendants(ddl.view(), table).forEach(this::lock);
        }
    }

    private void lock(Relation relation) {
        if (locked.add(relation.oid())) {
            ddl.lock(relation, mode);
        }
    }
}
