package dev.mainstay.sql.table.write;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.StoredEntries;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.statistics.ImplicitScans;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Maintains a valid secondary index of any method. Only unique entries need locks, since no two
/// rows share any other entry. Belongs to one statement's thread.
final class ValidIndex implements IndexWriter {

    private final IndexEntryBuilder builder;
    private final IndexKeys keys;
    private final StoredEntries stored;
    private final UniqueKeys unique;
    private final DeferrableKeys deferrable;
    private final Execution execution;
    private final Transaction transaction;
    private final ConstraintViolations violations;

    ValidIndex(
            TableLayout layout,
            IndexEntryBuilder builder,
            Execution execution,
            DeferrableKeys deferrable,
            ConstraintViolations violations) {
        this.builder = builder;
        this.execution = execution;
        transaction = execution.transaction();
        this.deferrable = deferrable;
        this.violations = violations;
        keys = builder.keys();
        stored = new StoredEntries(layout, builder, transaction);
        unique = new UniqueKeys(layout, builder, transaction, violations);
    }

    @Override
    public void insert(byte[] key, @Nullable Object[] row) {
        put(key, row, null);
    }

    /// Stores a row's entries and its record.
    ///
    /// @param old the entries of the row's previous version; those that stay are taken out of it
    private void put(byte[] key, @Nullable Object[] row, @Nullable Map<Key, IndexKeys.Entry> old) {
        if (!builder.covers(row)) {
            return;
        }
        @Nullable Object[] values = builder.values(row);
        var entries = keys.entries(values, key, row);
        for (var entry : entries) {
            Interrupts.check();
            var known = old == null ? null : old.remove(Key.wrap(entry.key()));
            if (known == null && entry.isUnique()) {
                unique.lock(values, entry.key());
            } else if (known == null && keys.index().isDeferrable()) {
                deferrable.queueCheck(keys, values);
            }
            // `known` does not show which included values the stored entry has.
            if (known == null
                    || keys.included() != null
                    || !Arrays.equals(known.value(), entry.value())) {
                transaction.put(entry.key(), entry.value());
            }
        }
        stored.record(key, entries, 0);
    }

    @Override
    public void update(
            byte[] key, @Nullable Object[] before, byte[] newKey, @Nullable Object[] now) {
        if (Arrays.equals(key, newKey) && builder.hasSameInputs(before, now)) {
            return;
        }
        var old = new TreeMap<Key, IndexKeys.Entry>();
        for (var entry : stored.take(key, before)) {
            if (isOwn(entry, key)) {
                old.put(Key.wrap(entry.key()), entry);
            }
        }
        put(newKey, now, old);
        for (var entry : old.values()) {
            if (entry.isUnique() || (keys.index().isDeferrable() && keys.index().isBtree())) {
                // Checks of the key that the row gives up must wait.
                transaction.keyLocks().lock(key, RowLockMode.REMOVAL, LockWait.BLOCK);
            }
            transaction.delete(entry.key());
        }
    }

    @Override
    public void delete(byte[] key, @Nullable Object[] row) {
        for (var entry : stored.take(key, row)) {
            Interrupts.check();
            if (isOwn(entry, key)) {
                transaction.delete(entry.key());
            }
        }
    }

    /// Returns false for an entry of a btree that is missing or belongs to another row, as it may
    /// if an expression has given different results for the same row.
    private boolean isOwn(IndexKeys.Entry entry, byte[] key) {
        var index = keys.index();
        boolean isInDoubt =
                index.hasRecords()
                        ? entry.isUnique()
                        : index.isBtree() && index.mayHaveStaleEntries();
        return !isInDoubt || Arrays.equals(key, stored.namedRow(entry.key()));
    }

    @Override
    public byte @Nullable [] findConflict(
            @Nullable Object[] row, List<Integer> arbiters, @Nullable RowLockMode lock) {
        if (!TableWriter.isArbiter(builder, arbiters) || !builder.covers(row)) {
            return null;
        }
        if (keys.index().isDeferrable()) {
            throw violations.noArbiter(keys.index());
        }
        @Nullable Object[] values = builder.values(row);
        var clash =
                keys.isUnique(values)
                        ? unique.findOrLock(builder.uniqueKey(new KeyBuilder(), values), lock)
                        : null;
        ImplicitScans.count(keys.index(), clash == null ? 0 : 1, execution);
        return clash;
    }
}
