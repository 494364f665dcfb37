package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.service.TableActivity.Kind;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.LockWait;
import dev.mainstay.sql.txn.RowLockMode;
import dev.mainstay.sql.txn.Transaction;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/// Writes rows of one table with their index entries. It enforces NOT NULL, CHECK and unique
/// constraints, and reports each row to [ForeignKeyChecks] and the triggers. Rows are arrays
/// indexed by attribute number − 1, and may hold references: see [LargeValues].
final class TableWriter {

    private final TableLayout layout;
    private final Transaction transaction;
    final ConstraintViolations violations;
    private final LongSupplier rowNumbers;
    private final ForeignKeyChecks foreignKeys;
    private final DeferrableKeys deferrable;
    private final LargeValueWriter largeValues;

    /// Null if the table has no triggers.
    final @Nullable TableTriggers triggers;

    private final @Nullable IndexEntryBuilder primary;
    private final List<IndexEntryBuilder> entries = new ArrayList<>();
    private final List<IndexWriter> others = new ArrayList<>(0);
    private final Evaluator[] generated;
    private final int[] generatedColumns;
    private final List<Check> checks = new ArrayList<>();
    private final KeyBuilder sink = new KeyBuilder();

    private final TableCounts.Counts counts;
    private final AtomicLong inserted;

    private record Check(Relation.Constraint constraint, Evaluator condition) {}

    TableWriter(
            TableLayout layout,
            Plan.RowRules rules,
            Execution execution,
            RowNumbers numbers,
            ForeignKeyChecks foreignKeys) {
        this.layout = layout;
        rowNumbers = numbers.forStatement(layout.table());
        this.counts =
                numbers.counts(execution.transaction().databaseOid()).of(layout.table().oid());
        this.foreignKeys = foreignKeys;
        transaction = execution.transaction();
        inserted = transaction.tables().insertedRows(layout.table().storage());
        violations = new ConstraintViolations(layout, execution);
        deferrable = new DeferrableKeys(layout, execution, foreignKeys);
        largeValues = new LargeValueWriter(layout, execution, numbers);
        triggers = foreignKeys.triggers(layout);
        primary =
                layout.primary() == null
                        ? null
                        : new IndexEntryBuilder(layout.primary(), rules, execution);
        for (var keys : layout.secondary()) {
            var builder = new IndexEntryBuilder(keys, rules, execution);
            if (keys.tokens() != null) {
                others.add(new TokenIndexWriter(builder, transaction));
            } else if (keys.index().isValid() || keys.index().isDeferrable()) {
                entries.add(builder);
            } else {
                others.add(new InvalidIndex(layout, builder, execution));
            }
            if (keys.index().isExclusion()) {
                others.add(new ExclusionCheck(layout, builder, execution, foreignKeys));
            }
        }
        generated = new Evaluator[rules.generated().size()];
        generatedColumns = new int[generated.length];
        int count = 0;
        for (var column : new java.util.TreeMap<>(rules.generated()).entrySet()) {
            generatedColumns[count] = column.getKey();
            generated[count++] = LargeValues.compile(column.getValue(), execution);
        }
        addChecks(rules.checks(), execution);
    }

    private void addChecks(Map<Integer, Expr> rules, Execution execution) {
        for (var rule : rules.entrySet()) {
            for (var constraint : layout.table().constraints()) {
                if (constraint.oid() == rule.getKey()) {
                    checks.add(
                            new Check(constraint, LargeValues.compile(rule.getValue(), execution)));
                }
            }
        }
    }

    TableLayout layout() {
        return layout;
    }

    /// Fires the BEFORE ROW triggers, which may change `now`. Returns false if a trigger skips the
    /// row.
    boolean fireBeforeRow(
            TriggerEvent event,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] now) {
        return triggers == null || triggers.fireBeforeRow(event, before, now);
    }

    /// Fires the BEFORE ROW triggers for an existing row. Throws 27000 if a trigger or a function
    /// of the statement has itself modified that row.
    boolean fireBeforeRow(
            TriggerEvent event,
            byte[] key,
            @Nullable Object[] before,
            @Nullable Object @Nullable [] now) {
        boolean isWanted = fireBeforeChange(event, before, now);
        if (isWanted && transaction.hasJustWritten(key)) {
            throw TableTriggers.changedByTrigger(event);
        }
        return isWanted;
    }

    /// Fires the BEFORE ROW triggers for an existing row. The caller must check whether they
    /// modified the stored row.
    boolean fireBeforeChange(
            TriggerEvent event, @Nullable Object[] before, @Nullable Object @Nullable [] now) {
        if (triggers == null) {
            return true;
        }
        for (int i = 0; now != null && i < generated.length; i++) {
            // Generated columns are computed after the triggers.
            now[generatedColumns[i] - 1] = null;
        }
        return triggers.fireBeforeRow(event, before, now);
    }

    /// Computes the generated columns, and checks the NOT NULL and CHECK constraints.
    void complete(@Nullable Object[] row) {
        generate(row);
        checkConstraints(row);
    }

    void checkConstraints(@Nullable Object[] row) {
        for (var column : layout.table().columns()) {
            if (column.isNotNull() && !column.isDropped() && row[column.number() - 1] == null) {
                throw violations.notNull(column, row);
            }
        }
        for (var check : checks) {
            if (check.condition.value(row, Evaluator.NO_ROW) instanceof Boolean holds && !holds) {
                throw violations.check(check.constraint, row);
            }
        }
    }

    /// Like [#complete], for a row of a table rewrite. Skips CHECK constraints: they have been
    /// checked before, or the DDL statement validates them afterwards.
    void completeRewritten(@Nullable Object[] row) {
        generate(row);
        for (var column : layout.table().columns()) {
            if (column.isNotNull() && !column.isDropped() && row[column.number() - 1] == null) {
                throw violations.hasNulls(column);
            }
        }
    }

    void generate(@Nullable Object[] row) {
        for (int i = 0; i < generated.length; i++) {
            row[generatedColumns[i] - 1] = generated[i].value(row, Evaluator.NO_ROW);
        }
    }

    /// Inserts a row that has passed [#complete].
    void insert(@Nullable Object[] row) {
        var key = storeNewRow(row);
        for (var index : others) {
            index.insert(key, row);
        }

        counts.add(Kind.INSERTED);
        inserted.incrementAndGet();
        queueEvents(TriggerEvent.INSERT, key, null, row, () -> foreignKeys.inserted(layout, row));
    }

    /// Queues a written row's foreign key checks and AFTER triggers.
    private void queueEvents(
            TriggerEvent event,
            byte[] key,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] now,
            Runnable keyChecks) {
        if (triggers == null) {
            keyChecks.run();
        } else {
            triggers.wrote(key);
            triggers.queueAfterRow(event, before, now, keyChecks);
        }
    }

    /// Passes the key and the value of a row of a table rewrite to `store`. Indexes, foreign keys
    /// and triggers are skipped.
    void encodeRewritten(@Nullable Object[] row, BiConsumer<byte[], byte[]> store) {
        var key =
                primary == null ? nextNumberedKey() : primary.uniqueKey(sink, primary.values(row));
        store.accept(key, largeValues.encodeNew(key, row));
    }

    void countInserted(long rows) {
        counts.add(Kind.INSERTED, rows);
    }

    /// Makes [#insert] skip the secondary indexes, which the caller builds afterwards.
    void skipIndexes() {
        entries.clear();
        others.clear();
    }

    private byte[] nextNumberedKey() {
        return TableLayout.numbered(layout.table().storage(), rowNumbers.getAsLong());
    }

    /// Stores a new row and its index entries, and returns the row's key.
    private byte[] storeNewRow(@Nullable Object[] row) {
        byte[] key;
        if (primary == null) {
            key = nextNumberedKey();
        } else {
            @Nullable Object[] values = primary.values(row);
            key = primary.uniqueKey(sink, values);
            lockUniqueKey(primary.keys(), values, key);
            transaction.moves().inserted(key);
        }
        transaction.put(key, largeValues.encodeNew(key, row));
        for (var builder : entries) {
            if (builder.covers(row)) {
                add(builder, row, key);
            }
        }
        return key;
    }

    private void add(IndexEntryBuilder builder, @Nullable Object[] row, byte[] rowKey) {
        @Nullable Object[] values = builder.values(row);
        var entry = builder.keys().entry(values, rowKey);
        lockUniqueKey(builder.keys(), values, entry);
        transaction.put(entry.key(), entry.value());
    }

    private void lockUniqueKey(IndexKeys keys, @Nullable Object[] values, IndexKeys.Entry entry) {
        if (entry.isUnique()) {
            lockUniqueKey(keys, values, entry.key());
        } else if (keys.index().isDeferrable()) {
            deferrable.queueCheck(keys, values);
        }
    }

    /// Locks a unique key for this transaction, or throws 23505 if a row has it.
    private void lockUniqueKey(IndexKeys keys, @Nullable Object[] values, byte[] key) {
        var owner = lockFreeKeyAsync(keys, values, key) ? null : findOrLockKey(keys, key, null);
        if (owner != null) {
            transaction.writerLocks().checkNotSeenFree(key, owner);
            throw duplicateKey(keys, values);
        }
        transaction.readSet().expectAbsent(key);
    }

    private SqlException duplicateKey(IndexKeys keys, @Nullable Object[] values) {
        return violations.duplicate(keys.index(), values);
    }

    /// Requests the lock of a free key without waiting for the reply. Returns false if the key is
    /// taken or the lock cannot be requested that way.
    private boolean lockFreeKeyAsync(IndexKeys keys, @Nullable Object[] values, byte[] key) {
        return rowWithKey(keys, key) == null
                && transaction.lockPipelined(
                        key,
                        RowLockMode.UPDATE,
                        () -> {
                            throw duplicateKey(keys, values);
                        });
    }

    /// Returns the key of the row that has a unique key. If no row has it, locks the unique key for
    /// an insert and returns null. Waits for an open transaction that has written the row, since
    /// that transaction may free the key.
    ///
    /// @param lock the strength in which to lock the row for an update, or null
    private byte @Nullable [] findOrLockKey(
            IndexKeys keys, byte[] key, @Nullable RowLockMode lock) {
        while (true) {
            var owner = rowWithKey(keys, key);
            if (owner == null) {
                if (transaction.writerLocks().lockIfAbsent(key)) {
                    return null;
                }
                continue;
            }

            // With a fixed snapshot the lock fails for a changed row, which may have left the key.
            if (lock == null || transaction.isolation() != Isolation.READ_COMMITTED) {
                transaction.writerLocks().awaitOwnerOfKey(owner, RowLockMode.EXISTENCE);
                if (lock != null && !Arrays.equals(owner, rowWithKey(keys, key))) {
                    continue;
                }
            }
            if (lock != null) {
                transaction.lock(owner, lock, LockWait.BLOCK);
            }
            if (Arrays.equals(owner, rowWithKey(keys, key))) {
                return owner;
            }
            if (lock != null) {
                transaction.writerLocks().unlockForWriting(owner, null);
            }
        }
    }

    private byte @Nullable [] rowWithKey(IndexKeys keys, byte[] key) {
        var entry = transaction.getNewest(key);
        if (entry == null || keys.index().isPrimary()) {
            return entry == null ? null : key;
        }
        return IndexKeys.rowKey(layout.table().storage(), key, entry.value(), entry.offset());
    }

    /// Returns the key of a row that conflicts with a new row in one of the arbiter indexes. If
    /// there is none, locks the new row's keys for the insert and returns null.
    ///
    /// @param indexes the arbiters' oids; empty for all unique indexes
    /// @param lock the strength in which to lock the conflicting row for an update, or null
    byte @Nullable [] findConflict(
            @Nullable Object[] row, List<Integer> indexes, @Nullable RowLockMode lock) {
        if (primary != null && isArbiter(primary, indexes)) {
            var key = primary.uniqueKey(sink, primary.values(row));
            var clash = findOrLockKey(primary.keys(), key, lock);
            if (clash != null) {
                return clash;
            }
        }
        for (var builder : entries) {
            if (!isArbiter(builder, indexes) || !builder.covers(row)) {
                continue;
            }
            if (builder.keys().index().isDeferrable()) {
                throw violations.noArbiter(builder.keys().index());
            }
            @Nullable Object[] values = builder.values(row);
            if (builder.keys().isUnique(values)) {
                var clash = findOrLockKey(builder.keys(), builder.uniqueKey(sink, values), lock);
                if (clash != null) {
                    return clash;
                }
            }
        }
        for (var index : others) {
            var clash = index.findConflict(row, indexes, lock);
            if (clash != null) {
                return clash;
            }
        }
        return null;
    }

    static boolean isArbiter(IndexEntryBuilder builder, List<Integer> indexes) {
        var index = builder.keys().index();
        return index.isUnique() && (indexes.isEmpty() || indexes.contains(index.oid()));
    }

    /// Replaces a locked row by one that has passed [#complete]. As long as the row keeps its
    /// unique keys, other transactions may still add references to it.
    void update(byte[] key, @Nullable Object[] before, @Nullable Object[] now) {
        counts.add(Kind.UPDATED);
        transaction.lock(key, RowLockMode.REWRITE, LockWait.BLOCK);
        byte[] newKey = key;
        if (primary != null) {
            @Nullable Object[] values = primary.values(now);
            newKey = primary.uniqueKey(sink, values);
            if (!Arrays.equals(key, newKey)) {
                transaction.lock(key, RowLockMode.REMOVAL, LockWait.BLOCK);
                lockUniqueKey(primary.keys(), values, newKey);
                transaction.delete(key);
                transaction.moves().moved(key, newKey);
            } else {
                newKey = key;
            }
        }
        @Nullable Object[] stored = largeValues.keepUnchanged(before, now);
        transaction.put(newKey, largeValues.encode(newKey, stored));
        for (var builder : entries) {
            if (!Arrays.equals(key, newKey) || !builder.hasSameInputs(before, now)) {
                replace(builder, key, before, newKey, now);
            }
        }
        for (var index : others) {
            index.update(key, before, newKey, now);
        }

        if (triggers != null) {
            triggers.wrote(newKey);
        }
        queueEvents(
                TriggerEvent.UPDATE,
                key,
                before,
                now,
                () -> foreignKeys.updated(layout, before, now));
        largeValues.deleteUnused(before, stored);
    }

    private void replace(
            IndexEntryBuilder builder,
            byte[] key,
            @Nullable Object[] before,
            byte[] newKey,
            @Nullable Object[] now) {
        var old = builder.covers(before) ? builder.keys().entry(builder.values(before), key) : null;
        if (!builder.covers(now)) {
            if (old != null) {
                lockForKeyRemoval(builder, old, key);
                transaction.delete(old.key());
            }
            return;
        }
        @Nullable Object[] values = builder.values(now);
        var entry = builder.keys().entry(values, newKey);
        if (old != null && Arrays.equals(old.key(), entry.key())) {
            if (!Arrays.equals(old.value(), entry.value())) {
                transaction.put(entry.key(), entry.value());
            }
            return;
        }
        lockUniqueKey(builder.keys(), values, entry);
        if (old != null) {
            lockForKeyRemoval(builder, old, key);
            transaction.delete(old.key());
        }
        transaction.put(entry.key(), entry.value());
    }

    /// Upgrades the lock of a row that gives up a unique key, so that checks of that key wait.
    private void lockForKeyRemoval(IndexEntryBuilder builder, IndexKeys.Entry entry, byte[] row) {
        if (entry.isUnique() || builder.keys().index().isDeferrable()) {
            transaction.lock(row, RowLockMode.REMOVAL, LockWait.BLOCK);
        }
    }

    /// Deletes a locked row and its index entries.
    void delete(byte[] key, @Nullable Object[] row) {
        moveOut(key, row, null);
    }

    /// Like [#delete]. If `now` is given, an UPDATE moves the row to another partition with these
    /// values.
    void moveOut(byte[] key, @Nullable Object[] row, @Nullable Object @Nullable [] now) {
        transaction.lock(key, RowLockMode.REMOVAL, LockWait.BLOCK);
        counts.add(Kind.DELETED);
        transaction.delete(key);
        if (now == null) {
            transaction.moves().deleted(key);
        } else {
            transaction.moves().leftPartition(key);
        }
        for (var builder : entries) {
            if (builder.covers(row)) {
                transaction.delete(builder.keys().entry(builder.values(row), key).key());
            }
        }
        for (var index : others) {
            index.delete(key, row);
        }
        queueEvents(
                TriggerEvent.DELETE, key, row, null, () -> foreignKeys.deleted(layout, row, now));
        largeValues.deleteUnused(row, null);
    }
}
