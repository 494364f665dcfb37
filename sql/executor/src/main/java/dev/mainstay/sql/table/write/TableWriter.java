package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.LargeValues;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.statistics.ImplicitScans;
import dev.mainstay.sql.table.statistics.TableCounts;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes rows of one table with their index entries. It enforces NOT NULL, CHECK and unique
/// constraints, and reports each row to [ForeignKeyChecks] and the triggers. Rows are arrays
/// indexed by attribute number − 1, and may hold references: see [LargeValues].
public final class TableWriter {

    private final TableLayout layout;
    private final Transaction transaction;
    public final ConstraintViolations violations;

    /// Null if the rows are stored under a primary key.
    private final @Nullable HiddenKeys hiddenKeys;

    private final ForeignKeyChecks foreignKeys;
    private final KeyRechecks rechecks;
    private final LargeValueWriter largeValues;
    public final RowLogger log;

    /// Null if the table has no triggers.
    public final @Nullable TableTriggers triggers;

    private final @Nullable IndexEntryBuilder primary;
    private final @Nullable UniqueKeys primaryKeys;
    private final List<IndexWriter> indexes = new ArrayList<>();
    private final Evaluator[] generated;
    private final int[] generatedColumns;

    /// The attribute numbers that each of [#generated] reads.
    private final List<List<Integer>> generatedInputs = new ArrayList<>(0);

    private final List<Check> checks = new ArrayList<>();

    /// The NOT NULL tests of virtual columns, by attribute number.
    private final Map<Integer, Evaluator> virtualNotNull = new HashMap<>(0);

    /// Whether the rows come from a publisher, whose old rows may break a NOT VALID constraint.
    private final boolean isMirror;

    private final KeyBuilder sink = new KeyBuilder();

    private final Execution execution;
    private final TableCounts.Counts counts;
    private final AtomicLong inserted;

    private record Check(Constraint constraint, Evaluator condition) {}

    public TableWriter(
            TableLayout layout,
            Plan.RowRules rules,
            Execution execution,
            RowNumbers numbers,
            ForeignKeyChecks foreignKeys) {
        this.layout = layout;
        this.execution = execution;
        hiddenKeys =
                layout.primary() == null
                        ? new HiddenKeys(layout, execution.transaction(), numbers)
                        : null;
        this.counts = numbers.counts(execution.transaction(), layout.table().oid());
        this.foreignKeys = foreignKeys;
        rechecks = new KeyRechecks(foreignKeys);
        transaction = execution.transaction();
        inserted = transaction.tables().insertedRows(layout.table().storage());
        violations = new ConstraintViolations(layout, execution);
        log = new RowLogger(layout, execution);
        largeValues = new LargeValueWriter(layout, execution, numbers, log);
        triggers = foreignKeys.triggers(layout);
        primary =
                layout.primary() == null
                        ? null
                        : new IndexEntryBuilder(layout.primary(), rules, execution);
        primaryKeys =
                primary == null ? null : new UniqueKeys(layout, primary, transaction, violations);
        addIndexes(rules, execution);
        generated = new Evaluator[rules.generated().size()];
        generatedColumns = new int[generated.length];
        int count = 0;
        for (var column : new java.util.TreeMap<>(rules.generated()).entrySet()) {
            generatedColumns[count] = column.getKey();
            generatedInputs.add(
                    IntStream.rangeClosed(1, layout.table().columns().size())
                            .filter(input -> LargeValues.uses(column.getValue(), 0, input - 1))
                            .boxed()
                            .toList());
            generated[count++] = Evaluators.compile(column.getValue(), execution);
        }
        for (var column : generatedColumns) {
            var test = rules.checks().get(column);
            if (test != null) {
                virtualNotNull.put(column, Evaluators.compile(test, execution));
            }
        }
        isMirror = execution.env().isMirrorSession();
        if (!isMirror) {
            addChecks(rules.checks(), execution);
        }
    }

    /// Puts the valid btrees first, so that a duplicate key is reported before an exclusion.
    private void addIndexes(Plan.RowRules rules, Execution execution) {
        var deferrable = new DeferrableKeys(layout, execution, rechecks);
        int btrees = 0;
        for (var keys : layout.secondary()) {
            var index = keys.index();
            var builder = new IndexEntryBuilder(keys, rules, execution);
            // The copy that a concurrent REINDEX builds leaves the constraint to the original.
            boolean isConstraint =
                    (index.isDeferrable() || index.isExclusion())
                            && layout.table().constraintOf(index) != null;
            if (index.isValid() || (isConstraint && index.isUnique())) {
                indexes.add(
                        index.isBtree() ? btrees++ : indexes.size(),
                        new ValidIndex(layout, builder, execution, deferrable, violations));
            } else {
                indexes.add(new InvalidIndex(layout, builder, execution));
            }
            if (isConstraint && index.isExclusion()) {
                indexes.add(new ExclusionCheck(layout, builder, execution, rechecks));
            }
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

    boolean hasGeneratedColumns() {
        return generated.length > 0;
    }

    public TableLayout layout() {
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
    public boolean fireBeforeRow(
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
    public void complete(@Nullable Object[] row) {
        generate(row);
        checkConstraints(row);
    }

    void checkConstraints(@Nullable Object[] row) {
        for (var column : layout.table().columns()) {
            boolean rejectsNull = isMirror ? column.isNotNull() : column.rejectsNull();
            if (rejectsNull && !column.isDropped() && isNull(column, row)) {
                throw violations.notNull(column, row);
            }
        }
        for (var check : checks) {
            if (check.condition.value(row, Evaluator.NO_ROW) instanceof Boolean holds && !holds) {
                throw violations.check(check.constraint, row);
            }
        }
    }

    private boolean isNull(Column column, @Nullable Object[] row) {
        return column.isVirtual()
                ? !Objects.requireNonNull(virtualNotNull.get(column.number()))
                        .isTrue(row, Evaluator.NO_ROW)
                : row[column.number() - 1] == null;
    }

    /// Like [#complete], for a row of a table rewrite. Skips CHECK constraints and virtual columns:
    /// they have been checked before, or the DDL statement validates them afterwards.
    public void completeRewritten(@Nullable Object[] row) {
        generate(row);
        for (var column : layout.table().columns()) {
            if (column.isNotNull()
                    && !column.isVirtual()
                    && !column.isDropped()
                    && row[column.number() - 1] == null) {
                throw violations.hasNulls(column);
            }
        }
    }

    public void generate(@Nullable Object[] row) {
        for (int i = 0; i < generated.length; i++) {
            row[generatedColumns[i] - 1] = generated[i].value(row, Evaluator.NO_ROW);
        }
    }

    /// Computes the generated columns that read an assigned column, or all of them if a BEFORE
    /// trigger may have changed any column. The others keep their stored values.
    void regenerate(@Nullable Object[] before, @Nullable Object[] now, List<Integer> assigned) {
        boolean isAll = triggers != null && triggers.hasBeforeUpdateOfRow();
        for (int i = 0; i < generated.length; i++) {
            int at = generatedColumns[i] - 1;
            now[at] =
                    isAll || !Collections.disjoint(generatedInputs.get(i), assigned)
                            ? generated[i].value(now, Evaluator.NO_ROW)
                            : before[at];
        }
    }

    /// Inserts a row that has passed [#complete].
    public void insert(@Nullable Object[] row) {
        var key = storeNewRow(row);
        for (var index : indexes) {
            index.insert(key, row);
        }

        counts.add(Kind.INSERTED);
        inserted.incrementAndGet();
        queueEvents(TriggerEvent.INSERT, key, null, row, () -> foreignKeys.inserted(layout, row));
    }

    /// Queues a written row's checks and AFTER triggers.
    private void queueEvents(
            TriggerEvent event,
            byte[] key,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] now,
            Runnable keyChecks) {
        if (triggers == null) {
            rechecks.queuePrimary();
            keyChecks.run();
            rechecks.queueOthers();
        } else {
            triggers.wrote(key);
            triggers.queueAfterRow(event, before, now, rechecks, keyChecks);
        }
    }

    /// Passes the key and the value of a row of a table rewrite to `store`. Indexes, foreign keys
    /// and triggers are skipped.
    public void encodeRewritten(@Nullable Object[] row, BiConsumer<byte[], byte[]> store) {
        var key = primary == null ? hiddenKey(row) : primary.uniqueKey(sink, primary.values(row));
        store.accept(key, encodeNew(key, row));
    }

    private byte[] encodeNew(byte[] key, @Nullable Object[] row) {
        var encoded = largeValues.encodeNew(key, row);
        log.inserted(encoded);
        return encoded;
    }

    public void countInserted(long rows) {
        counts.add(Kind.INSERTED, rows);
    }

    /// Makes [#insert] skip the secondary indexes, which the caller builds afterwards.
    public void skipIndexes() {
        indexes.clear();
    }

    private byte[] hiddenKey(@Nullable Object[] row) {
        return Objects.requireNonNull(hiddenKeys).next(row);
    }

    /// Stores a new row, and returns its key.
    private byte[] storeNewRow(@Nullable Object[] row) {
        byte[] key;
        if (primary == null) {
            key = hiddenKey(row);
        } else {
            @Nullable Object[] values = primary.values(row);
            key = primary.uniqueKey(sink, values);
            Objects.requireNonNull(primaryKeys).lock(values, key);
            transaction.moves().inserted(key);
        }
        transaction.put(key, encodeNew(key, row));
        return key;
    }

    /// Returns the key of a row that conflicts with a new row in one of the arbiter indexes. If
    /// there is none, locks the new row's keys for the insert and returns null.
    ///
    /// @param arbiters the oids of the indexes; empty for all unique indexes
    /// @param lock the strength in which to lock the conflicting row for an update, or null
    public byte @Nullable [] findConflict(
            @Nullable Object[] row, List<Integer> arbiters, @Nullable RowLockMode lock) {
        if (primary != null && isArbiter(primary, arbiters)) {
            var key = primary.uniqueKey(sink, primary.values(row));
            var clash = Objects.requireNonNull(primaryKeys).findOrLock(key, lock);
            ImplicitScans.count(primary.keys().index(), clash == null ? 0 : 1, execution);
            if (clash != null) {
                return clash;
            }
        }
        for (var index : indexes) {
            var clash = index.findConflict(row, arbiters, lock);
            if (clash != null) {
                return clash;
            }
        }
        return null;
    }

    public static boolean isArbiter(IndexEntryBuilder builder, List<Integer> indexes) {
        var index = builder.keys().index();
        return index.isUnique() && (indexes.isEmpty() || indexes.contains(index.oid()));
    }

    /// Replaces a locked row by one that has passed [#complete]. As long as the row keeps its
    /// unique keys, other transactions may still add references to it.
    void update(byte[] key, @Nullable Object[] before, @Nullable Object[] now) {
        counts.add(Kind.UPDATED);
        transaction.keyLocks().lock(key, RowLockMode.REWRITE, LockWait.BLOCK);
        byte[] newKey = key;
        if (primary != null) {
            @Nullable Object[] values = primary.values(now);
            newKey = primary.uniqueKey(sink, values);
            if (!Arrays.equals(key, newKey)) {
                transaction.keyLocks().lock(key, RowLockMode.REMOVAL, LockWait.BLOCK);
                Objects.requireNonNull(primaryKeys).lock(values, newKey);
                transaction.delete(key);
                transaction.moves().moved(key, newKey);
            } else {
                newKey = key;
            }
        }
        @Nullable Object[] stored = largeValues.keepUnchanged(before, now);
        var encoded = largeValues.encode(newKey, stored);
        log.updated(before, stored, encoded);
        transaction.put(newKey, encoded);
        for (var index : indexes) {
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

    /// Deletes a locked row and its index entries.
    public void delete(byte[] key, @Nullable Object[] row) {
        delete(key, row, false);
    }

    /// @param isMoved whether an UPDATE moves the row to another partition
    void delete(byte[] key, @Nullable Object[] row, boolean isMoved) {
        transaction.keyLocks().lock(key, RowLockMode.REMOVAL, LockWait.BLOCK);
        counts.add(Kind.DELETED);
        log.deleted(row);
        transaction.delete(key);
        if (isMoved) {
            transaction.moves().leftPartition(key);
        } else {
            transaction.moves().deleted(key);
        }
        for (var index : indexes) {
            index.delete(key, row);
        }
        queueEvents(
                TriggerEvent.DELETE,
                key,
                row,
                null,
                () -> foreignKeys.deleted(layout, row, isMoved));
        largeValues.deleteUnused(row, null);
    }
}
