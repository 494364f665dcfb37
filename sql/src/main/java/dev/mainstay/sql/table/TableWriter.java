package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.row.KeySink;
import dev.mainstay.sql.service.TableActivity.Kind;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.Transaction.Isolation;
import dev.mainstay.sql.txn.Transaction.Strength;
import dev.mainstay.sql.txn.Transaction.Wait;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes rows of one table with their index entries, and refuses those that break a constraint of
/// the table itself. Foreign keys hear of each row. Rows are arrays by attribute number − 1.
final class TableWriter {

    private final TableLayout layout;
    private final Transaction transaction;
    private final ConstraintViolations violations;
    private final RowNumbers numbers;
    private final ForeignKeyChecks foreignKeys;
    private final DeferrableKeys deferrable;

    /// Null for a table that has none.
    final @Nullable TableTriggers triggers;

    private final @Nullable IndexEntryBuilder primary;
    private final List<IndexEntryBuilder> entries = new ArrayList<>();
    private final Evaluator[] generated;
    private final int[] generatedColumns;
    private final List<Check> checks = new ArrayList<>();
    private final KeySink sink = new KeySink();

    private final TableCounts.Counts counts;
    private boolean isRebuilding;

    private final List<ViewCheck> viewChecks = new ArrayList<>();

    private record ViewCheck(String view, Evaluator condition) {}

    private record Check(Relation.Constraint constraint, Evaluator condition) {}

    TableWriter(
            TableLayout layout,
            Plan.RowRules rules,
            Execution execution,
            RowNumbers numbers,
            ForeignKeyChecks foreignKeys) {
        this.layout = layout;
        this.numbers = numbers;
        this.counts = numbers.counts().of(layout.table().oid());
        this.foreignKeys = foreignKeys;
        transaction = execution.transaction();
        violations = new ConstraintViolations(layout, execution);
        deferrable = new DeferrableKeys(layout, execution, foreignKeys);
        triggers = foreignKeys.triggers(layout);
        primary =
                layout.primary() == null
                        ? null
                        : new IndexEntryBuilder(layout.primary(), rules, execution);
        for (var keys : layout.secondary()) {
            entries.add(new IndexEntryBuilder(keys, rules, execution));
        }
        generated = new Evaluator[rules.generated().size()];
        generatedColumns = new int[generated.length];
        int count = 0;
        for (var column : new java.util.TreeMap<>(rules.generated()).entrySet()) {
            generatedColumns[count] = column.getKey();
            generated[count++] = Evaluators.compile(column.getValue(), execution);
        }
        addChecks(rules.checks(), execution);
        for (var check : rules.views()) {
            var condition = Evaluators.compile(check.condition(), execution);
            viewChecks.add(new ViewCheck(check.view(), condition));
        }
    }

    private void addChecks(Map<Integer, Expr> rules, Execution execution) {
        for (var rule : rules.entrySet()) {
            for (var constraint : layout.table().constraints()) {
                if (constraint.oid() == rule.getKey()) {
                    checks.add(
                            new Check(constraint, Evaluators.compile(rule.getValue(), execution)));
                }
            }
        }
    }

    TableLayout layout() {
        return layout;
    }

    /// Lets triggers change a row before it is written; false if one wants it left alone.
    boolean prepare(
            TriggerEvent event,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] now) {
        return triggers == null || triggers.before(event, before, now);
    }

    /// As [#prepare] for a row that is there: 27000 if a trigger or a function of the statement has
    /// changed it by itself.
    boolean prepare(
            TriggerEvent event,
            byte[] key,
            @Nullable Object[] before,
            @Nullable Object @Nullable [] now) {
        boolean isWanted = prepareChange(event, before, now);
        if (isWanted && transaction.hasJustWritten(key)) {
            throw changedByTrigger(event);
        }
        return isWanted;
    }

    /// The same for whoever looks at the row again by itself.
    boolean prepareChange(
            TriggerEvent event, @Nullable Object[] before, @Nullable Object @Nullable [] now) {
        if (triggers == null) {
            return true;
        }
        for (int i = 0; now != null && i < generated.length; i++) {
            // They are computed after the triggers.
            now[generatedColumns[i] - 1] = null;
        }
        return triggers.before(event, before, now);
    }

    static SqlException changedByTrigger(TriggerEvent event) {
        return new SqlException(
                        SqlState.TRIGGERED_DATA_CHANGE_VIOLATION,
                        "tuple to be "
                                + (event == TriggerEvent.UPDATE ? "updated" : "deleted")
                                + " was already modified by an operation triggered by the"
                                + " current command")
                .withHint(
                        "Consider using an AFTER trigger instead of a BEFORE trigger to"
                                + " propagate changes to other rows.");
    }

    /// Fills generated columns and checks the row by itself.
    void complete(@Nullable Object[] row) {
        generate(row);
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

    /// As [#complete] for a row that the table had before: its checks have been made, or are yet to
    /// be made by whoever changes the table.
    void completeAgain(@Nullable Object[] row) {
        generate(row);
        for (var column : layout.table().columns()) {
            if (column.isNotNull() && !column.isDropped() && row[column.number() - 1] == null) {
                throw violations.hasNulls(column);
            }
        }
    }

    /// That a written row is still in the views through which it was written.
    private void checkViews(@Nullable Object[] row) {
        for (var check : viewChecks) {
            if (!check.condition.isTrue(row, Evaluator.NO_ROW)) {
                throw violations.view(check.view, row);
            }
        }
    }

    private void generate(@Nullable Object[] row) {
        for (int i = 0; i < generated.length; i++) {
            row[generatedColumns[i] - 1] = generated[i].value(row, Evaluator.NO_ROW);
        }
    }

    /// Writes a new, completed row.
    void insert(@Nullable Object[] row) {
        var key = insertQuietly(row);
        checkViews(row);
        counts.add(Kind.INSERTED);
        foreignKeys.inserted(layout, row);
        if (triggers != null) {
            triggers.wrote(key);
            triggers.after(TriggerEvent.INSERT, null, row);
        }
    }

    /// Writes a row that the table had before, in another form: foreign keys do not hear of it, and
    /// two with the same key are the index's trouble.
    void insertAgain(@Nullable Object[] row) {
        isRebuilding = true;
        insertQuietly(row);
    }

    /// Answers the row's key.
    private byte[] insertQuietly(@Nullable Object[] row) {
        byte[] key;
        if (primary == null) {
            key = TableLayout.numbered(layout.table().storage(), numbers.next(layout.table()));
        } else {
            @Nullable Object[] values = primary.values(row);
            key = primary.uniqueKey(sink, values);
            claim(primary.keys(), values, key);
            transaction.moves().inserted(key);
        }
        transaction.put(key, layout.codec().encode(row));
        for (var maker : entries) {
            if (maker.covers(row)) {
                add(maker, row, key);
            }
        }
        return key;
    }

    private void add(IndexEntryBuilder maker, @Nullable Object[] row, byte[] rowKey) {
        @Nullable Object[] values = maker.values(row);
        var entry = maker.keys().entry(values, rowKey);
        claim(maker.keys(), values, entry);
        transaction.put(entry.key(), entry.value());
    }

    private void claim(IndexKeys keys, @Nullable Object[] values, IndexKeys.Entry entry) {
        if (entry.isUnique()) {
            claim(keys, values, entry.key());
        } else if (keys.index().isDeferrable()) {
            if (!isRebuilding) {
                deferrable.written(keys, values);
            } else if (DeferrableKeys.isTaken(transaction, keys, values)) {
                throw violations.duplicated(keys.index(), values);
            }
        }
    }

    /// Makes a unique key this transaction's own, or says that it is taken.
    private void claim(IndexKeys keys, @Nullable Object[] values, byte[] key) {
        var owner = isClaimed(keys, values, key) ? null : owner(keys, key, null);
        if (owner != null) {
            transaction.writerLocks().checkNotSeenFree(key, owner);
            throw taken(keys, values);
        }
        transaction.expectAbsent(key);
    }

    private SqlException taken(IndexKeys keys, @Nullable Object[] values) {
        return isRebuilding
                ? violations.duplicated(keys.index(), values)
                : violations.duplicate(keys.index(), values);
    }

    /// Whether the lock of a free key is on its way.
    private boolean isClaimed(IndexKeys keys, @Nullable Object[] values, byte[] key) {
        return present(keys, key) == null
                && transaction.lockSoon(
                        key,
                        Strength.UPDATE,
                        () -> {
                            throw taken(keys, values);
                        });
    }

    /// The key of the row that has a unique key, or null: then the key is locked, so that a row can
    /// be inserted. An open transaction that has written the row may leave the key free, and is
    /// waited for.
    ///
    /// @param lock in which the row shall be locked for an update; null for none
    private byte @Nullable [] owner(IndexKeys keys, byte[] key, @Nullable Strength lock) {
        while (true) {
            var owner = present(keys, key);
            if (owner == null) {
                if (transaction.writerLocks().lockIfAbsent(key)) {
                    return null;
                }
                continue;
            }
            if (isRebuilding) {
                return owner;
            }
            // With a fixed snapshot the lock fails for a changed row, which may have left the key.
            if (lock == null || transaction.isolation() != Isolation.READ_COMMITTED) {
                transaction.writerLocks().awaitOwnerOfKey(owner, Strength.EXISTENCE);
                if (lock != null && !Arrays.equals(owner, present(keys, key))) {
                    continue;
                }
            }
            if (lock != null) {
                transaction.lock(owner, lock, Wait.BLOCK);
            }
            if (Arrays.equals(owner, present(keys, key))) {
                return owner;
            }
            if (lock != null) {
                transaction.writerLocks().unlockForWriting(owner, null);
            }
        }
    }

    private byte @Nullable [] present(IndexKeys keys, byte[] key) {
        var entry = transaction.getNewest(key);
        if (entry == null || keys.index().isPrimary()) {
            return entry == null ? null : key;
        }
        return IndexKeys.rowKey(layout.table().storage(), key, entry.value(), entry.offset());
    }

    /// The key of a row that a new one would clash with in one of these indexes (none named: in
    /// any), or null. The keys are locked then, so that the row can be inserted.
    ///
    /// @param lock in which the row that is there shall be locked for an update; null for none
    byte @Nullable [] findClash(
            @Nullable Object[] row, List<Integer> indexes, @Nullable Strength lock) {
        if (primary != null && isArbiter(primary, indexes)) {
            var key = primary.uniqueKey(sink, primary.values(row));
            var clash = owner(primary.keys(), key, lock);
            if (clash != null) {
                return clash;
            }
        }
        for (var maker : entries) {
            if (!isArbiter(maker, indexes) || !maker.covers(row)) {
                continue;
            }
            if (maker.keys().index().isDeferrable()) {
                throw deferrable.noArbiter(maker.keys().index());
            }
            @Nullable Object[] values = maker.values(row);
            if (maker.keys().isUnique(values)) {
                var clash = owner(maker.keys(), maker.uniqueKey(sink, values), lock);
                if (clash != null) {
                    return clash;
                }
            }
        }
        return null;
    }

    private static boolean isArbiter(IndexEntryBuilder maker, List<Integer> indexes) {
        var index = maker.keys().index();
        return index.isUnique() && (indexes.isEmpty() || indexes.contains(index.oid()));
    }

    /// Replaces a row that is locked by a completed one. As long as it keeps its unique keys,
    /// others may go on referring to it.
    void update(byte[] key, @Nullable Object[] before, @Nullable Object[] now) {
        counts.add(Kind.UPDATED);
        transaction.lock(key, Strength.REWRITE, Wait.BLOCK);
        byte[] newKey = key;
        if (primary != null) {
            @Nullable Object[] values = primary.values(now);
            newKey = primary.uniqueKey(sink, values);
            if (!Arrays.equals(key, newKey)) {
                transaction.lock(key, Strength.REMOVAL, Wait.BLOCK);
                claim(primary.keys(), values, newKey);
                transaction.delete(key);
                transaction.moves().moved(key, newKey);
            } else {
                newKey = key;
            }
        }
        transaction.put(newKey, layout.codec().encode(now));
        for (var maker : entries) {
            replace(maker, key, before, newKey, now);
        }
        checkViews(now);
        foreignKeys.updated(layout, before, now);
        if (triggers != null) {
            triggers.wrote(key);
            triggers.wrote(newKey);
            triggers.after(TriggerEvent.UPDATE, before, now);
        }
    }

    private void replace(
            IndexEntryBuilder maker,
            byte[] key,
            @Nullable Object[] before,
            byte[] newKey,
            @Nullable Object[] now) {
        var old = maker.covers(before) ? maker.keys().entry(maker.values(before), key) : null;
        if (!maker.covers(now)) {
            if (old != null) {
                leave(maker, old, key);
                transaction.delete(old.key());
            }
            return;
        }
        @Nullable Object[] values = maker.values(now);
        var entry = maker.keys().entry(values, newKey);
        if (old != null && Arrays.equals(old.key(), entry.key())) {
            if (!Arrays.equals(old.value(), entry.value())) {
                transaction.put(entry.key(), entry.value());
            }
            return;
        }
        claim(maker.keys(), values, entry);
        if (old != null) {
            leave(maker, old, key);
            transaction.delete(old.key());
        }
        transaction.put(entry.key(), entry.value());
    }

    /// The row gives up a key: who looks for that must wait.
    private void leave(IndexEntryBuilder maker, IndexKeys.Entry entry, byte[] row) {
        if (entry.isUnique() || maker.keys().index().isDeferrable()) {
            transaction.lock(row, Strength.REMOVAL, Wait.BLOCK);
        }
    }

    /// Deletes a row that is locked.
    void delete(byte[] key, @Nullable Object[] row) {
        transaction.lock(key, Strength.REMOVAL, Wait.BLOCK);
        counts.add(Kind.DELETED);
        transaction.delete(key);
        transaction.moves().deleted(key);
        for (var maker : entries) {
            if (maker.covers(row)) {
                transaction.delete(maker.keys().entry(maker.values(row), key).key());
            }
        }
        foreignKeys.deleted(layout, row);
        if (triggers != null) {
            triggers.wrote(key);
            triggers.after(TriggerEvent.DELETE, row, null);
        }
    }
}
