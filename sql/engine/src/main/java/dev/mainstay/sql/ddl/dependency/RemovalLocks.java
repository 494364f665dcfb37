package dev.mainstay.sql.ddl.dependency;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RowSecurity.Policy;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;

/// Locks the tables that a DROP affects, in PostgreSQL's order. Another order would deadlock with
/// applications that PostgreSQL lets through.
///
/// 1. The named relations, each after its partitioned parent.
/// 2. The relations that depend on them, as the search for dependents meets them.
/// 3. The tables that lose a part, and those that a dropped foreign key refers to, in the order in
///    which the parts are deleted.
///
/// There is one exception: a partition never comes before its parent. PostgreSQL drops a trigger or
/// a key from the partitions upwards, and deadlocks with the statements that are on their way down.
final class RemovalLocks {
    private final DdlStatement ddl;

    /// The relations that are still to be locked, by oid and in PostgreSQL's order.
    private final SequencedMap<Integer, Relation> pending = new LinkedHashMap<>();

    /// The partitioned tables whose default partition has been looked for.
    private final Set<Integer> parents = new HashSet<>();

    RemovalLocks(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// @param nodes what [DropPlan#collect] has returned
    void take(List<ObjectAddress> targets, DropPlan plan, List<ObjectAddress> nodes) {
        targets.forEach(this::addTarget);
        plan.dependents().forEach(this::addRelation);
        nodes.forEach(this::addForDeletion);
        while (!pending.isEmpty()) {
            takeFromTop(pending.firstEntry().getValue());
        }
    }

    private void takeFromTop(Relation relation) {
        var parent = InheritanceTree.partitionedParent(ddl.view(), relation);
        if (parent != null) {
            takeFromTop(parent);
        }
        if (pending.remove(relation.oid()) != null) {
            ddl.lock(relation, TableLockMode.ACCESS_EXCLUSIVE);
        }
    }

    private void addTarget(ObjectAddress target) {
        var relation = ObjectRemoval.relationOf(ddl.view(), target);
        if (relation != null && isWhole(target, relation)) {
            var parent = InheritanceTree.partitionedParent(ddl.view(), relation);
            if (parent != null) {
                add(parent);
            }
            add(relation);
        } else if (relation != null) {
            addWithPartitions(relation);
        } else if (target.catalog() == BuiltInObjects.CLASS_CONSTRAINT) {
            for (var table : tablesWith(target)) {
                addWithPartitions(table);
                addReferenced(table, target);
            }
        }
    }

    private void addRelation(ObjectAddress node) {
        var relation = ObjectRemoval.relationOf(ddl.view(), node);
        if (relation != null) {
            add(relation);
        }
    }

    private void addForDeletion(ObjectAddress node) {
        var relation = ObjectRemoval.relationOf(ddl.view(), node);
        if (relation == null) {
            for (var table : tablesWith(node)) {
                add(table);
                addReferenced(table, node);
            }
            return;
        }
        add(relation);
        var parent = InheritanceTree.partitionedParent(ddl.view(), relation);
        if (parent != null && isWhole(node, relation) && parents.add(parent.oid())) {
            add(parent);
            InheritanceTree.defaultPartition(ddl.view(), parent).ifPresent(this::add);
        }
    }

    /// Adds the table whose writers a foreign key affects. A partition's copy of its parent's key
    /// affects no further writers.
    private void addReferenced(Relation table, ObjectAddress part) {
        for (var key : table.constraints()) {
            var foreign = key.oid() == part.object() ? key.foreign() : null;
            var referenced = foreign == null ? null : ddl.view().relation(foreign.table());
            if (referenced != null
                    && (table.inheritance().parentPart(key.oid()) == 0
                            || InheritanceTree.isForReferencedPartition(table, key))) {
                add(referenced);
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
        var policies = table.rowSecurity().policies().stream().map(Policy::address);
        return Stream.of(constraints, triggers, defaults, policies).flatMap(part -> part);
    }

    private void addWithPartitions(Relation table) {
        add(table);
        if (table.isPartitioned()) {
            InheritanceTree.withAllDescendants(ddl.view(), table).forEach(this::add);
        }
    }

    private void add(Relation relation) {
        pending.putIfAbsent(relation.oid(), relation);
    }
}
