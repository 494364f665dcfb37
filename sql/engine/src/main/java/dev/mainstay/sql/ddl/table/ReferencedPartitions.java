package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/// Keeps the keys that a foreign key to a partitioned table has for each of that table's
/// partitions. As in PostgreSQL they are further constraints of the referencing table, so that
/// DELETE, TRUNCATE and DROP of a partition find them as they find any foreign key.
final class ReferencedPartitions {
    private final DdlStatement ddl;

    ReferencedPartitions(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Adds the keys for all partitions of the table that a key refers to.
    void addKeysBelow(RelationDraft table, Constraint key, GeneratedNames naming) {
        addKeysBelow(table, key, key.name(), naming);
    }

    /// @param stem the name of the key at which the statement began
    private void addKeysBelow(
            RelationDraft table, Constraint key, String stem, GeneratedNames naming) {
        var referenced = ddl.view().relation(requireNonNull(key.foreign()).table());
        if (referenced != null && referenced.isPartitioned()) {
            ddl.view()
                    .children(referenced.oid())
                    .forEach(partition -> addKey(table, key, partition, stem, naming));
        }
    }

    private void addKey(
            RelationDraft table,
            Constraint key,
            Relation partition,
            String stem,
            GeneratedNames naming) {
        Interrupts.check();
        var f = requireNonNull(key.foreign());
        var referenced = ddl.current(f.table());
        ddl.lock(partition, TableLockMode.SHARE_ROW_EXCLUSIVE);
        var columns =
                key.columns().stream().map(column -> table.columns.get(column - 1).name()).toList();
        var copy =
                Constraint.of(ddl.newOid(), naming.foreignKeyPart(table, stem, columns), key.kind())
                        .withColumns(key.columns())
                        .withIndex(InheritanceTree.childPart(partition, key.index()));
        if (copy.index() == 0) {
            throw new SqlException(
                    SqlState.INVALID_FOREIGN_KEY,
                    "there is no unique constraint matching given keys for referenced table \""
                            + partition.name()
                            + "\"");
        }
        var referencedColumns =
                f.columns().stream()
                        .map(column -> referenced.column(column).name())
                        .map(name -> requireNonNull(partition.column(name)).number())
                        .toList();
        copy =
                copy.withForeign(f.withTable(partition.oid()).withColumns(referencedColumns))
                        .withIsDeferrable(key.isDeferrable())
                        .withIsDeferred(key.isDeferred())
                        .withIsValidated(key.isValidated())
                        .enforced(key.isEnforced());
        table.constraints.add(copy);
        table.parentParts.put(copy.oid(), key.oid());
        addKeysBelow(table, copy, stem, naming);
    }

    /// Extends the foreign keys that refer to a partitioned table to its new partition.
    void extend(int parent, int partition) {
        for (var other : ForeignKeyDdl.referencingInLockOrder(ddl.view(), parent)) {
            var keys =
                    keysTo(other, parent).stream()
                            .filter(key ->
                                    other.inheritance().parentPart(key.oid()) == 0
                                            || InheritanceTree.isForReferencedPartition(other, key))
                            .toList();
            if (!keys.isEmpty()) {
                ddl.lock(other, TableLockMode.SHARE_ROW_EXCLUSIVE);
                var draft = new RelationDraft(ddl.current(other.oid()));
                var naming = new GeneratedNames(ddl);
                keys.forEach(key -> addKey(draft, key, ddl.current(partition), key.name(), naming));
                ddl.put(draft.build());
            }
        }
    }

    static List<Constraint> keysTo(Relation table, int referenced) {
        return table.constraints().stream()
                .filter(key -> key.foreign() != null && key.foreign().table() == referenced)
                .toList();
    }

    /// Refuses to detach a partition whose rows are referred to through its parent.
    ///
    /// @param modeBelow the mode in which the partitions of a referencing table are locked. It must
    ///   stop their writers, unless the caller holds `partition` exclusively.
    void checkUnreferenced(Relation partition, int modeBelow) {
        forEachKeyTo(
                partition,
                (table, key) -> {
                    ddl.locks.lockShared(table, TableLockMode.SHARE);
                    InheritanceTree.withAllDescendants(ddl.view(), table)
                            .forEach(one -> ddl.locks.lockShared(one, modeBelow));
                    ddl.rewrite().checkUnreferenced(ddl.rewriteContext(), table, key);
                });
    }

    /// Removes the keys that guard a detached partition on behalf of its former parent.
    void removeKeysTo(Relation partition) {
        forEachKeyTo(
                partition,
                (table, key) -> {
                    ddl.lock(table, TableLockMode.ACCESS_EXCLUSIVE);
                    var draft = new RelationDraft(ddl.current(table.oid()));
                    removeKeysBelow(draft, key.oid());
                    draft.constraints.removeIf(one -> one.oid() == key.oid());
                    ddl.put(draft.build());
                });
    }

    private void forEachKeyTo(Relation partition, BiConsumer<Relation, Constraint> action) {
        for (var table : ForeignKeyDdl.referencingInLockOrder(ddl.view(), partition.oid())) {
            for (var key : keysTo(table, partition.oid())) {
                if (InheritanceTree.isForReferencedPartition(table, key)) {
                    action.accept(table, key);
                }
            }
        }
    }

    private static Set<Integer> keysBelow(RelationDraft table, int key) {
        var found = new HashSet<>(List.of(key));
        // A key comes after the key that it belongs to.
        table.constraints.stream()
                .filter(one -> found.contains(table.parentParts.getOrDefault(one.oid(), 0)))
                .forEachOrdered(one -> found.add(one.oid()));
        found.remove(key);
        return found;
    }

    static void removeKeysBelow(RelationDraft table, int key) {
        var below = keysBelow(table, key);
        table.constraints.removeIf(one -> below.contains(one.oid()));
    }

    /// Gives a key, and those for the referenced partitions, the deferral and enforcement of
    /// `model`. They become valid with `model`, and a partition's key may be valid before its
    /// parent's.
    static void setDeferral(RelationDraft table, int key, Constraint model) {
        var keys = keysBelow(table, key);
        keys.add(key);
        table.constraints.replaceAll(one -> {
            if (!keys.contains(one.oid())) {
                return one;
            }
            return one.withIsDeferrable(model.isDeferrable())
                    .withIsDeferred(model.isDeferred())
                    .withIsValidated(model.isValidated() || one.isValidated())
                    .enforced(model.isEnforced());
        });
    }
}
