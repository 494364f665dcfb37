package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.StoredEntries;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Maintains an index that is ready but not valid, while it is built or dropped concurrently, or
/// awaits REINDEX. Such an index may lack entries, and may have stale ones that no row accounts
/// for. Belongs to one statement's thread.
///
/// These rules let `IndexValidation` correct the index beside the writers:
///
/// - A writer stores a row's non-unique entries, and its record, with every version of the row.
/// - A writer stores a unique entry with every version too, if it may have `IncludedValues`.
/// - A row gains or loses a unique key only under the lock of that key. A unique entry counts only
///   if its row really has the key.
/// - A record may describe an earlier version of its row, or a row that is gone. But it always
///   lists the entries that name the row, and is replaced only under the lock of its own key.
public final class InvalidIndex implements IndexWriter {

    private final TableLayout layout;
    private final IndexEntryBuilder builder;
    private final Index index;
    private final StoredEntries stored;
    private final Transaction transaction;
    private final ConstraintViolations violations;

    public InvalidIndex(TableLayout layout, IndexEntryBuilder builder, Execution execution) {
        this.layout = layout;
        this.builder = builder;
        index = builder.keys().index();
        transaction = execution.transaction();
        stored = new StoredEntries(layout, builder, transaction);
        violations = new ConstraintViolations(layout, execution);
    }

    public List<IndexKeys.Entry> entries(byte[] key, @Nullable Object[] row) {
        return builder.entries(key, row);
    }

    public @Nullable Object[] decode(
            byte[] key, byte[] value, int offset, LargeValue.Chunks chunks) {
        @Nullable Object[] row = new @Nullable Object[layout.codec().columns()];
        layout.codec().decodeAll(key, value, offset, row, chunks);
        return row;
    }

    @Override
    public void insert(byte[] key, @Nullable Object[] row) {
        if (stored.listed(key).chunks() > 0) {
            // An earlier row with this key was deleted by a writer that did not know the index.
            delete(key, row);
        }
        var entries = entries(key, row);
        entries.forEach(entry -> put(entry, key, row));
        stored.record(key, entries, 0);
    }

    @Override
    public void update(
            byte[] key, @Nullable Object[] before, byte[] newKey, @Nullable Object[] now) {
        if (!Arrays.equals(key, newKey)) {
            delete(key, before);
            insert(newKey, now);
            return;
        }
        if (index.awaitsReindex() && builder.hasSameInputs(before, now)) {
            // No validation follows, and the row may be one of those that made the rebuild fail.
            return;
        }
        var entries = entries(key, now);
        var kept = new HashSet<Key>();
        entries.forEach(entry -> kept.add(Key.wrap(entry.key())));
        boolean keepsKey = false;
        for (var old : take(key, before)) {
            if (kept.contains(Key.wrap(old.key()))) {
                // A record may list a key that another row has taken over.
                keepsKey =
                        old.isUnique() && !index.hasRecords() && builder.keys().included() == null;
            } else {
                remove(old, key);
            }
        }
        if (!keepsKey) {
            entries.forEach(entry -> put(entry, key, now));
        }
        stored.record(key, entries, 0);
    }

    @Override
    public void delete(byte[] key, @Nullable Object[] row) {
        take(key, row).forEach(entry -> remove(entry, key));
    }

    private List<IndexKeys.Entry> take(byte[] key, @Nullable Object[] row) {
        if (index.hasRecords()) {
            transaction.writerLocks().lockNewest(stored.recordKey(key), LockWait.BLOCK);
        }
        return stored.take(key, row);
    }

    private void put(IndexKeys.Entry entry, byte[] key, @Nullable Object[] row) {
        Interrupts.check();
        if (entry.isUnique() && findOrLock(entry.key(), key) != null) {
            throw violations.duplicate(index, builder.values(row));
        }
        transaction.put(entry.key(), entry.value());
    }

    private void remove(IndexKeys.Entry entry, byte[] key) {
        if (entry.isUnique()) {
            transaction.keyLocks().lock(key, RowLockMode.REMOVAL, LockWait.BLOCK);
            transaction.writerLocks().lockNewest(entry.key(), LockWait.BLOCK);
        }
        deleteIfOwn(entry, key);
    }

    private void deleteIfOwn(IndexKeys.Entry entry, byte[] key) {
        Interrupts.check();
        if (!entry.isUnique() || Arrays.equals(key, stored.namedRow(entry.key()))) {
            transaction.delete(entry.key());
        }
    }

    @Override
    public byte @Nullable [] findConflict(
            @Nullable Object[] row, List<Integer> arbiters, @Nullable RowLockMode lock) {
        if (!TableWriter.isArbiter(builder, arbiters) || !builder.covers(row)) {
            return null;
        }
        @Nullable Object[] values = builder.values(row);
        var unique = builder.uniqueKey(new KeyBuilder(), values);
        while (builder.keys().isUnique(values)) {
            var clash = findOrLock(unique, null);
            if (clash == null || lock == null) {
                return clash;
            }
            transaction.keyLocks().lock(clash, lock, LockWait.BLOCK);
            if (stored.rowWith(clash, unique) != null) {
                return clash;
            }
            transaction.writerLocks().unlockForWriting(clash, null);
        }
        return null;
    }

    /// Returns the key of a row other than `own` that has a unique key. If there is none, locks the
    /// unique key and returns null.
    private byte @Nullable [] findOrLock(byte[] unique, byte @Nullable [] own) {
        while (true) {
            var named = stored.namedRow(unique);
            boolean isOther = named != null && !Arrays.equals(named, own);
            if (named != null && isOther) {
                // The row's open writer may free the key, and needs the key's lock for that.
                transaction.writerLocks().awaitOwnerOfKey(named, RowLockMode.EXISTENCE);
                if (stored.rowWith(named, unique) != null) {
                    return named;
                }
            }
            transaction.writerLocks().lockNewest(unique, LockWait.BLOCK);
            if (Arrays.equals(named, stored.namedRow(unique))
                    && (named == null || !isOther || stored.rowWith(named, unique) == null)) {
                return null;
            }
            transaction.keyLocks().release(unique);
        }
    }

    /// Makes a locked unique key point to the row that has it: the row that it names, or the
    /// candidate. Throws 23505 if both have it.
    public void reconcile(byte[] unique, byte[] candidate) {
        var named = stored.namedRow(unique);
        @Nullable Object @Nullable [] row = stored.rowWith(candidate, unique);
        if (named != null && stored.rowWith(named, unique) != null) {
            if (row != null && !Arrays.equals(named, candidate)) {
                throw violations.duplicateInBuild(builder.keys().index(), builder.values(row));
            }
            if (builder.keys().included() != null) {
                // The values may be those of an earlier version, and an entry without any is always
                // right.
                transaction.put(unique, IndexKeys.value(TableLayout.suffix(named), true));
            }
        } else if (row != null) {
            transaction.put(unique, builder.keys().entry(builder.values(row), candidate).value());
        } else if (named != null) {
            transaction.delete(unique);
        }
    }

    /// Replaces the record of a row, and the entries that it lists, unless a writer has done so
    /// since the row had this revision. Waits for no lock, since that could draw a writer into a
    /// deadlock. Returns the key whose lock was not free, or null if the row is done.
    ///
    /// @param revision 0 for a row that is gone
    public byte @Nullable [] reconcileRecord(byte[] key, long revision) {
        if (!transaction.writerLocks().lockNewest(stored.recordKey(key), LockWait.NEVER)) {
            return stored.recordKey(key);
        }
        var newest = transaction.getNewest(key);
        var listed = stored.listed(key);
        if ((newest == null ? 0 : newest.revision()) != revision
                || (newest != null && listed.revision() == revision)) {
            return null;
        }
        @Nullable Object @Nullable [] row =
                newest == null
                        ? null
                        : layout.decode(key, newest.value(), newest.offset(), transaction);
        var entries = row == null ? List.<IndexKeys.Entry>of() : entries(key, row);
        for (var entry : Stream.concat(listed.entries().stream(), entries.stream()).toList()) {
            if (entry.isUnique()
                    && !transaction.writerLocks().lockNewest(entry.key(), LockWait.NEVER)) {
                return entry.key();
            }
        }
        stored.takeRecorded(key).forEach(entry -> deleteIfOwn(entry, key));
        for (var entry : entries) {
            var named = entry.isUnique() ? stored.namedRow(entry.key()) : null;
            if (named != null && stored.rowWith(named, entry.key()) != null) {
                throw violations.duplicateInBuild(
                        index, builder.values(Objects.requireNonNull(row)));
            }
            transaction.put(entry.key(), entry.value());
        }
        stored.record(key, entries, revision);
        return null;
    }
}
