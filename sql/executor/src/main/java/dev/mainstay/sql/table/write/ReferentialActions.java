package dev.mainstay.sql.table.write;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.OwnRewrites;
import dev.mainstay.sql.table.statistics.ImplicitScans;
import dev.mainstay.sql.table.write.ForeignKeyChecks.Reference;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.Collator;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Handles the children of a key that was updated or deleted: NO ACTION, RESTRICT, CASCADE, SET
/// NULL and SET DEFAULT. PostgreSQL's counterpart is `ri_triggers.c`.
final class ReferentialActions {

    private final Execution execution;
    private final ForeignKeyChecks keys;

    /// A row that refers to the key.
    record Child(byte[] key, StoredValue stored, @Nullable Object[] row) {}

    ReferentialActions(Execution execution, ForeignKeyChecks keys) {
        this.execution = execution;
        this.keys = keys;
    }

    /// Throws 23503 if a child still refers to the key.
    ///
    /// @param isLenient whether the check passes if another parent has the key by now, as for NO
    ///   ACTION
    void checkNoChildren(
            TableLayout parent, Reference reference, @Nullable Object[] key, boolean isLenient) {
        if (!(reference.constraint().hasPeriod()
                ? hasChildInGap(parent, reference, key)
                : hasChild(parent, reference, key, isLenient))) {
            return;
        }
        var constraint = reference.constraint();
        var violations = new ConstraintViolations(parent, execution);
        throw new SqlException(
                        SqlState.FOREIGN_KEY_VIOLATION,
                        ("update or delete on table \"%s\" violates foreign key constraint \"%s\""
                                        + " on table \"%s\"")
                                .formatted(
                                        parent.table().name(),
                                        constraint.name(),
                                        reference.child().name()))
                .withDetail(
                        "%s is still referenced from table \"%s\"."
                                .formatted(
                                        violations.key(
                                                ForeignKeyChecks.foreign(reference).columns(), key),
                                        reference.child().name()))
                .about(
                        new ConstraintViolations(keys.layout(reference.child()), execution)
                                .schema(),
                        reference.child().name(),
                        null,
                        null,
                        constraint.name());
    }

    private boolean hasChild(
            TableLayout parent, Reference reference, @Nullable Object[] key, boolean isLenient) {
        return !(isLenient && parentExists(parent, reference, key))
                && keys.partitioned.referencing(reference).stream()
                        .anyMatch(leaf ->
                                visit(
                                        parent,
                                        leaf,
                                        key,
                                        _ -> true,
                                        RowLockMode.KEY_SHARE,
                                        _ -> {}));
    }

    /// Returns whether a child overlaps a part of a removed period that no parent covers now. The
    /// remaining parents need no locks: only this transaction can have written rows in that period.
    private boolean hasChildInGap(TableLayout parent, Reference reference, @Nullable Object[] key) {
        var index = parent.keys(reference.constraint().index());
        var parents =
                new TemporalParents(parent, index, inIndexOrder(index, reference, key), execution);
        var gaps = parents.gaps();
        if (Periods.isEmpty(gaps)) {
            return false;
        }
        @Nullable Object[] equal = Arrays.copyOf(key, key.length - 1);
        for (var leaf : keys.partitioned.referencing(reference)) {
            int period = leaf.constraint().columns().getLast() - 1;
            Predicate<@Nullable Object[]> isInGap =
                    row -> parents.periods.overlap(LargeValue.resolve(row[period]), gaps);
            if (visit(parent, leaf, equal, isInGap, RowLockMode.KEY_SHARE, _ -> {})) {
                return true;
            }
        }
        return false;
    }

    private boolean parentExists(TableLayout parent, Reference reference, @Nullable Object[] key) {
        var index = parent.keys(reference.constraint().index());
        var entry = index.prefix(new KeyBuilder(), inIndexOrder(index, reference, key), key.length);
        boolean exists = execution.transaction().getNewest(entry.toByteArray()) != null;
        ImplicitScans.count(index.index(), exists ? 1 : 0, execution);
        return exists;
    }

    private static @Nullable Object[] inIndexOrder(
            IndexKeys index, Reference reference, @Nullable Object[] key) {
        var columns = ForeignKeyChecks.foreign(reference).columns();
        @Nullable Object[] values = new @Nullable Object[key.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = key[columns.indexOf(index.index().parts().get(i).column())];
        }
        return values;
    }

    /// Runs CASCADE, SET NULL or SET DEFAULT as the owner of the child table.
    ///
    /// @param now the key's new values, or null if its row was deleted
    void runAction(
            TableLayout parent,
            Reference reference,
            @Nullable Object[] key,
            @Nullable Object @Nullable [] now,
            ForeignKeyAction action) {
        execution
                .env()
                .session()
                .identity()
                .runAs(
                        reference.child().owner(),
                        () -> change(parent, reference, key, now, action));
    }

    private void change(
            TableLayout parent,
            Reference reference,
            @Nullable Object[] key,
            @Nullable Object @Nullable [] now,
            ForeignKeyAction action) {
        var root = keys.writer(reference.child());
        TriggerEvent event =
                action == ForeignKeyAction.CASCADE && now == null
                        ? TriggerEvent.DELETE
                        : TriggerEvent.UPDATE;
        var triggers = root.writer.triggers;
        var assignments = new KeyAssignments(parent.table(), reference, now, action, execution);
        if (triggers != null) {
            triggers.setUpdated(assignments.columns);
            triggers.fireBeforeStatement(event);
        }
        for (var leaf : keys.partitioned.referencing(reference, TableLockMode.ROW_EXCLUSIVE)) {
            ReplicaIdentityChecks.check(
                    leaf.child(),
                    event == TriggerEvent.DELETE ? Query.Command.DELETE : Query.Command.UPDATE,
                    execution.env().catalog(),
                    execution.env());
            var strength =
                    event == TriggerEvent.DELETE ? RowLockMode.UPDATE : RowLockMode.NO_KEY_UPDATE;
            visit(
                    parent,
                    leaf,
                    key,
                    _ -> true,
                    strength,
                    child -> {
                        OwnRewrites.checkReadable(leaf.child(), execution.transaction());
                        var table = root.of(leaf.child());
                        if (event == TriggerEvent.UPDATE) {
                            update(table, child, assignments);
                        } else if (prepare(table.writer, TriggerEvent.DELETE, child, null)) {
                            table.delete(child.key, child.row);
                        }
                    });
        }
        if (triggers != null) {
            triggers.queueAfterStatement(event);
        }
    }

    /// @param table the referencing table, or its partition that holds the child
    private void update(ResultTable table, Child child, KeyAssignments assignments) {
        @Nullable Object[] row = child.row.clone();
        assignments.applyTo(row, table.columns);
        table.setAssigned(assignments.columns);
        if (prepare(table.writer, TriggerEvent.UPDATE, child, row)) {
            table.update(child.key, child.row, row);
        }
    }

    /// Fires the child's BEFORE triggers. The statement may have written the row before it was
    /// found, but a trigger must not have changed it since.
    private boolean prepare(
            TableWriter writer,
            TriggerEvent event,
            Child child,
            @Nullable Object @Nullable [] now) {
        if (!writer.fireBeforeChange(event, child.row, now)) {
            return false;
        }
        if (writer.triggers != null
                && !child.stored.isSame(execution.transaction().getNewest(child.key))) {
            throw TableTriggers.changedByTrigger(event);
        }
        return true;
    }

    /// Locks and visits the children of a key that is given in the parent's types. Returns false if
    /// there is none.
    ///
    /// @param key without the period, if the foreign key has one
    /// @param filter a further condition on the children
    private boolean visit(
            TableLayout parent,
            Reference reference,
            @Nullable Object[] key,
            Predicate<@Nullable Object[]> filter,
            RowLockMode strength,
            Consumer<Child> action) {
        var layout = keys.layout(reference.child());
        var own = reference.constraint().columns();
        var referred = ForeignKeyChecks.foreign(reference).columns();
        @Nullable Object[] sought = new @Nullable Object[key.length];
        boolean isOneToOne = true;
        boolean hasAll = true;
        for (int i = 0; i < key.length; i++) {
            var child = layout.types().get(own.get(i) - 1);
            var type = parent.types().get(referred.get(i) - 1);
            isOneToOne &= keys.conversion.areOneToOne(child, type);
            sought[i] = keys.conversion.toChild(key[i], type, child);
            hasAll &= sought[i] != null;
        }
        if (isOneToOne) {
            return hasAll
                    && visit(
                            reference,
                            sought,
                            refersTo(layout, reference, sought).and(filter),
                            strength,
                            action);
        }
        var collators = ForeignKeyIndex.collators(reference.constraint(), execution);
        return visit(
                reference,
                null,
                row -> equals(parent, layout, reference, collators, row, key) && filter.test(row),
                strength,
                action);
    }

    private boolean equals(
            TableLayout parent,
            TableLayout child,
            Reference reference,
            List<Collator> collators,
            @Nullable Object[] row,
            @Nullable Object[] key) {
        var own = reference.constraint().columns();
        var referred = ForeignKeyChecks.foreign(reference).columns();
        for (int i = 0; i < key.length; i++) {
            var type = parent.types().get(referred.get(i) - 1);
            var value =
                    keys.conversion.toParent(
                            LargeValue.resolve(row[own.get(i) - 1]),
                            child.types().get(own.get(i) - 1),
                            type);
            if (value == null || !collators.get(i).applyTo(type).codec().isEqual(value, key[i])) {
                return false;
            }
        }
        return true;
    }

    /// Returns whether a key that is given in the child's types has a child, and locks that child.
    boolean exist(Reference reference, @Nullable Object[] key) {
        var layout = keys.layout(reference.child());
        return visit(
                reference, key, refersTo(layout, reference, key), RowLockMode.KEY_SHARE, _ -> {});
    }

    /// Locks all children, and then visits the versions that were locked. Returns false if there is
    /// no child.
    ///
    /// @param key the values to look up in an index, or null to scan the table
    /// @param strength with KEY_SHARE, which only asks whether a child exists, at most one is
    ///   visited
    private boolean visit(
            Reference reference,
            @Nullable Object @Nullable [] key,
            Predicate<@Nullable Object[]> test,
            RowLockMode strength,
            Consumer<Child> action) {
        var layout = keys.layout(reference.child());
        var index =
                key == null
                        ? null
                        : ForeignKeyIndex.find(layout, reference.constraint(), execution);
        var from =
                index == null || key == null
                        ? TableLayout.prefix(layout.table().storage())
                        : index.prefix(key);
        var transaction = execution.transaction();
        // The range need not join the read set, because a transaction that adds a child locks its
        // parent. If a candidate is gone once it is locked, scan again: it may have moved, or more
        // may follow it.
        long atMost = strength == RowLockMode.KEY_SHARE ? 1 : Long.MAX_VALUE;
        try (var gone = new SpillMap(transaction.collectionLimit(), transaction.tempDirectory());
                var candidates = EventQueue.newStore(transaction);
                var found = EventQueue.newStore(transaction)) {
            boolean isRescan = false;
            do {
                candidates.clear();
                found.clear();
                addCandidates(layout, index, from, test, gone, atMost, candidates);
                lockAll(layout, candidates, test, strength, found, isRescan ? gone : null);
                isRescan = true;
            } while (found.size() < candidates.size());
            var children = found.read();
            for (var child = children.next(); child != null; child = children.next()) {
                execution.checkCancelled();
                action.accept(unpack(layout, child));
            }
            return found.size() > 0;
        }
    }

    /// Locks the candidates, and adds each to `found` if it is still a child, and else to `gone`. A
    /// candidate that is in neither causes another scan.
    ///
    /// @param gone null in the first scan. Later scans follow rows that get another primary key
    private void lockAll(
            TableLayout layout,
            RowStore candidates,
            Predicate<@Nullable Object[]> test,
            RowLockMode strength,
            RowStore found,
            @Nullable SpillMap gone) {
        var transaction = execution.transaction();
        var locks = transaction.writerLocks();
        var reader = candidates.read();
        if (gone == null && candidates.size() > 1 && locks.isRemote()) {
            for (var candidate = reader.next(); candidate != null; candidate = reader.next()) {
                execution.checkCancelled();
                transaction
                        .keyLocks()
                        .lockPipelined(
                                (byte[]) Objects.requireNonNull(candidate[0]), strength, null);
            }
            transaction.keyLocks().awaitPipelined();
            reader.rewind();
        }
        for (var candidate = reader.next(); candidate != null; candidate = reader.next()) {
            execution.checkCancelled();
            var key = (byte[]) Objects.requireNonNull(candidate[0]);
            if (gone == null) {
                transaction.keyLocks().lock(key, strength, LockWait.BLOCK);
            } else if (!Arrays.equals(key, locks.lockFollowing(locks.positionOf(key), strength))) {
                continue;
            }
            var now = transaction.getNewest(key);
            if (now == null || !test.test(decode(layout, key, now.value(), now.offset()))) {
                if (gone != null) {
                    gone.put(key, 0, null);
                } else if (now == null) {
                    // The child's next writer may need the old key again.
                    transaction.keyLocks().release(key);
                }
                continue;
            }
            if (strength != RowLockMode.KEY_SHARE) {
                transaction.readSet().expectRevision(key, now.revision());
            }
            found.add(new Object[] {key, now.value(), now.offset(), now.revision()});
        }
    }

    private Child unpack(TableLayout layout, @Nullable Object[] packed) {
        if (packed[0] instanceof byte[] key
                && packed[1] instanceof byte[] value
                && packed[2] instanceof Integer offset
                && packed[3] instanceof Long revision) {
            var stored = new StoredValue(value, offset, revision);
            return new Child(key, stored, decode(layout, key, value, offset));
        }
        throw new AssertionError("not a child");
    }

    /// Adds the keys of the children in the newest state, without locking them.
    ///
    /// @param from the prefix of their entries in `index`, or of all rows
    private void addCandidates(
            TableLayout layout,
            @Nullable ForeignKeyIndex index,
            byte[] from,
            Predicate<@Nullable Object[]> test,
            SpillMap except,
            long atMost,
            RowStore found) {
        long read = 0;
        try (var rows = execution.transaction().scanNewest(from, IndexKeys.endOfPrefix(from))) {
            while (found.size() < atMost && rows.next()) {
                read++;
                execution.checkCancelled();
                boolean isRow = index == null || index.keys().index().holdsRows();
                var key =
                        isRow
                                ? rows.key()
                                : IndexKeys.rowKey(
                                        layout.table().storage(),
                                        rows.key(),
                                        rows.value(),
                                        rows.valueOffset());
                boolean refers = index != null && index.isComplete();
                if (!refers && isRow) {
                    refers = test.test(decode(layout, key, rows.value(), rows.valueOffset()));
                } else if (!refers) {
                    var row = execution.transaction().getNewest(key);
                    // A row that is gone may have moved: as a candidate it causes another scan.
                    refers =
                            row == null
                                    || test.test(decode(layout, key, row.value(), row.offset()));
                }
                if (refers && except.findTag(key, SpillMap.NEWEST) == SpillMap.NO_TAG) {
                    found.add(new Object[] {key});
                }
            }
        }
        if (index == null) {
            ImplicitScans.count(layout.table(), read, execution);
        } else {
            ImplicitScans.count(index.keys().index(), read, execution);
        }
    }

    private @Nullable Object[] decode(TableLayout layout, byte[] key, byte[] value, int offset) {
        return layout.decode(key, value, offset, execution.transaction());
    }

    private Predicate<@Nullable Object[]> refersTo(
            TableLayout layout, Reference reference, @Nullable Object[] key) {
        var columns = reference.constraint().columns();
        var collators = ForeignKeyIndex.collators(reference.constraint(), execution);
        return row -> {
            for (int i = 0; i < key.length; i++) {
                var codec = layout.types().get(columns.get(i) - 1).codec();
                var value = LargeValue.resolve(row[columns.get(i) - 1]);
                var sought = key[i];
                if (value == null
                        || sought == null
                        || codec.compare(value, sought, collators.get(i)) != 0) {
                    return false;
                }
            }
            return true;
        };
    }
}
