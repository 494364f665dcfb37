package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.IndexStorage;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.system.IndexColumns;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Gives a partition its own counterpart of each index, key and row trigger of its parent: an equal
/// one that it has already, or a copy. The parent's are only patterns, as it has no rows.
final class PartitionParts {
    private final DdlStatement ddl;
    private final GeneratedNames naming;
    private final Relation parent;
    private final RelationDraft child;
    private final InheritedColumns columns;

    PartitionParts(DdlStatement ddl, GeneratedNames naming, Relation parent, RelationDraft child) {
        this.ddl = ddl;
        this.naming = naming;
        this.parent = parent;
        this.child = child;
        columns = new InheritedColumns(ddl, child);
    }

    /// Passes the parts that a statement has added to a table, or changed, on to its partitions at
    /// all levels.
    ///
    /// @param mode the mode in which the partitions are locked
    static void passDown(DdlStatement ddl, Relation before, int mode) {
        var after = ddl.current(before.oid());
        if (!after.isPartitioned()) {
            return;
        }
        var changed = new HashSet<Integer>();
        after.indexes().stream()
                .filter(index -> before.index(index.oid()) == null)
                .forEach(index -> changed.add(index.oid()));
        after.constraints().stream()
                .filter(key -> key.foreign() != null && !before.constraints().contains(key))
                .forEach(key -> changed.add(key.oid()));
        after.triggers().stream()
                .filter(trigger -> trigger.isForEachRow() && !before.triggers().contains(trigger))
                .forEach(trigger -> changed.add(trigger.oid()));
        for (var partition :
                changed.isEmpty() ? List.<Relation>of() : ddl.view().children(after.oid())) {
            passTo(ddl, after, partition.oid(), changed::contains, mode);
        }
    }

    /// Gives an existing partition some parts of its parent, builds the new indexes, and validates
    /// the new foreign keys.
    static void passTo(
            DdlStatement ddl, Relation parent, int partition, IntPredicate isWanted, int mode) {
        Interrupts.check();
        ddl.lock(ddl.current(partition), mode);
        var before = ddl.current(partition);
        var state = new AlterTableState(ddl, before);
        new PartitionParts(ddl, state.naming, parent, state.draft).add(isWanted);
        for (var index : state.draft.indexes) {
            if (before.index(index.oid()) == null) {
                ddl.checkUnused(before, "CREATE INDEX");
                state.build(index);
            }
        }
        state.draft.constraints.stream()
                .filter(key ->
                        key.foreign() != null
                                && before.constraints().stream()
                                        .noneMatch(
                                                old -> old.oid() == key.oid() && old.isValidated()))
                .forEach(state::check);
        state.finish();
        passDown(ddl, before, mode);
    }

    /// Changes the partition's draft.
    void add(IntPredicate isWanted) {
        parent.indexes().stream()
                .filter(index -> isWanted.test(index.oid()))
                .forEach(this::addIndex);
        parent.constraints().stream()
                .filter(key ->
                        key.foreign() != null
                                && isWanted.test(key.oid())
                                && !InheritanceTree.isForReferencedPartition(parent, key))
                // PostgreSQL locks the referenced tables in this order.
                .sorted(Comparator.comparing(Constraint::name))
                .forEach(this::addForeignKey);
        parent.triggers().stream()
                .filter(trigger -> trigger.isForEachRow() && isWanted.test(trigger.oid()))
                .forEach(this::addTrigger);
    }

    /// Returns the key that an index enforces, or null.
    static @Nullable Constraint keyOf(List<Constraint> constraints, Index index) {
        return constraints.stream()
                .filter(key -> key.foreign() == null && key.index() == index.oid())
                .findAny()
                .orElse(null);
    }

    private void addIndex(Index index) {
        var key = keyOf(parent.constraints(), index);
        var own =
                child.indexes.stream()
                        .filter(one ->
                                one.isValid()
                                        && !child.parentParts.containsKey(one.oid())
                                        && matches(index, one)
                                        && (key == null || keyOf(child.constraints, one) != null))
                        .findFirst()
                        .orElseGet(() -> copy(index, key));
        link(index, own);
    }

    /// Records that an index of the partition, and its key, belong to those of the parent.
    void link(Index index, Index own) {
        child.parentParts.put(own.oid(), index.oid());
        var key = keyOf(parent.constraints(), index);
        if (key != null) {
            child.parentParts.put(requireNonNull(keyOf(child.constraints, own)).oid(), key.oid());
        }
    }

    /// Returns whether an index of the partition holds the same keys as one of the parent.
    boolean matches(Index index, Index own) {
        var wanted = ColumnMap.renumbered(index, column -> columns.number(parent, column));
        return wanted.isUnique() == own.isUnique()
                && wanted.isTemporal() == own.isTemporal()
                && wanted.exclusionOperators().equals(own.exclusionOperators())
                && wanted.areNullsDistinct() == own.areNullsDistinct()
                && wanted.isDeferrable() == own.isDeferrable()
                && wanted.method().equals(own.method())
                && Objects.equals(wanted.predicate(), own.predicate())
                && wanted.included().equals(own.included())
                && keys(wanted).equals(keys(own));
    }

    private static List<List<Object>> keys(Index index) {
        return index.parts().stream()
                .map(part ->
                        List.<Object>of(
                                part.column(),
                                String.valueOf(part.expression()),
                                part.operatorClass(),
                                part.collation()))
                .toList();
    }

    private Index copy(Index index, @Nullable Constraint key) {
        if (index.isPrimary() && child.primary() != null) {
            throw ObjectErrors.twoPrimaryKeys(child.name);
        }
        int oid = ddl.newOid();
        var copy =
                IndexStorage.updated(
                        ColumnMap.renumbered(index, column -> columns.number(parent, column)), ddl);
        var name =
                naming.relation(
                        child.name,
                        index.isPrimary()
                                ? null
                                : GeneratedNames.columns(IndexColumns.names(parent, index)),
                        index.constraintLabel(key != null),
                        child.namespace,
                        key != null);
        var made = IndexStorage.withNew(copy, oid, ddl).withOid(oid).withName(name);
        child.add(made);
        columns.copyReferences(parent, index.oid(), oid);
        if (key != null) {
            child.constraints.add(copy(key, name).withIndex(oid));
        }
        return made;
    }

    private Constraint copy(Constraint key, String name) {
        return Constraint.of(ddl.newOid(), name, key.kind())
                .withColumns(columns.numbers(parent, key.columns()))
                .withIndex(key.index())
                .withIsDeferrable(key.isDeferrable())
                .withIsDeferred(key.isDeferred());
    }

    private void addForeignKey(Constraint key) {
        int linked = InheritanceTree.childPart(child.build(), key.oid());
        if (linked != 0) {
            ReferencedPartitions.setDeferral(child, linked, key);
            return;
        }
        var f = requireNonNull(key.foreign());
        var wanted = f.withSetColumns(columns.numbers(parent, f.setColumns()));
        var names = child.constraintNames();
        var referencing = columns.numbers(parent, key.columns());
        var own =
                child.constraints.stream()
                        .filter(one ->
                                wanted.equals(one.foreign())
                                        && one.columns().equals(referencing)
                                        && one.isDeferrable() == key.isDeferrable()
                                        && one.isDeferred() == key.isDeferred()
                                        && !child.parentParts.containsKey(one.oid()))
                        .findFirst()
                        .orElse(null);
        if (own == null) {
            var referencingNames =
                    key.columns().stream().map(column -> parent.column(column).name()).toList();
            var name =
                    names.contains(key.name())
                            ? naming.foreignKeyPart(child, key.name(), referencingNames)
                            : key.name();
            own =
                    copy(key, name)
                            .withForeign(wanted)
                            .withIsValidated(key.isValidated())
                            .enforced(key.isEnforced());
            child.constraints.add(own);
        } else if (own.isEnforced() != key.isEnforced()) {
            throw SqlErrors.invalidObject(
                    "constraint \"%s\" enforceability conflicts with constraint \"%s\" on relation \"%s\""
                            .formatted(key.name(), own.name(), child.name));
        }
        ReferencedPartitions.removeKeysBelow(child, own.oid());
        ReferencedPartitions.setDeferral(child, own.oid(), key);
        child.parentParts.put(own.oid(), key.oid());
        // A DELETE of a referenced row that was planned without this partition must be planned
        // again.
        InheritanceTree.withAllDescendants(ddl.view(), ddl.current(f.table()))
                .forEach(table -> ddl.lock(table, TableLockMode.SHARE_ROW_EXCLUSIVE));
    }

    private void addTrigger(Trigger t) {
        int linked = InheritanceTree.childPart(child.build(), t.oid());
        child.triggers.removeIf(own -> own.oid() == linked);
        if (child.triggers.stream().anyMatch(own -> own.name().equals(t.name()))) {
            throw ObjectErrors.triggerExists(t.name(), child.name);
        }
        int oid = linked == 0 ? ddl.newOid() : linked;
        child.triggers.add(
                t.with()
                        .oid(oid)
                        .isForEachRow(true)
                        .columns(columns.numbers(parent, t.columns()))
                        .oldTable(null)
                        .newTable(null)
                        .isInstead(false)
                        .build());
        child.triggers.sort(Comparator.comparing(Trigger::name));
        columns.copyReferences(parent, t.oid(), oid);
        child.parentParts.put(oid, t.oid());
    }
}
