package dev.mainstay.sql.table;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.txn.LockWait;
import dev.mainstay.sql.txn.RowLockMode;
import dev.mainstay.sql.txn.Transaction;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Maintains an index that is ready but not valid, while it is built or dropped concurrently. Such
/// an index may lack entries, and may have stale ones that no row accounts for. Belongs to one
/// statement's thread.
///
/// Two rules let [IndexValidation] correct the index beside the writers:
///
/// - A writer stores a row's non-unique entry with every version of the row.
/// - A row gains or loses a unique key only under the lock of that key. A unique entry counts only
///   if its row really has the key.
final class InvalidIndex implements IndexWriter {

    /// The classes of errors that an index expression raises for a bad value.
    private static final Set<String> DATA_ERROR_CLASSES = Set.of("22", "23", "2F", "P0");

    private final TableLayout layout;
    private final IndexEntryBuilder builder;
    private final Transaction transaction;
    private final ConstraintViolations violations;

    InvalidIndex(TableLayout layout, IndexEntryBuilder builder, Execution execution) {
        this.layout = layout;
        this.builder = builder;
        transaction = execution.transaction();
        violations = new ConstraintViolations(layout, execution);
    }

    /// Returns the entries of a row in an index of any method.
    List<IndexKeys.Entry> entries(byte[] key, @Nullable Object[] row) {
        return builder.entries(key, row);
    }

    /// Returns whether an index expression has failed on a bad value.
    static boolean isDataError(SqlException error) {
        return DATA_ERROR_CLASSES.contains(error.code().substring(0, 2));
    }

    /// Returns the entry of a row in a btree, or null if a partial index leaves the row out.
    private IndexKeys.@Nullable Entry entry(byte[] key, @Nullable Object[] row) {
        return builder.covers(row) ? builder.keys().entry(builder.values(row), key) : null;
    }

    /// Like [#entry], but a row on which an index expression fails has none. Such a row may be why
    /// the build has failed, and users must be able to correct it.
    private IndexKeys.@Nullable Entry oldEntry(byte[] key, @Nullable Object[] row) {
        try {
            return entry(key, row);
        } catch (SqlException e) {
            if (isDataError(e)) {
                return null;
            }
            throw e;
        }
    }

    @Nullable Object[] decode(byte[] key, byte[] value, int offset, LargeValue.Chunks chunks) {
        @Nullable Object[] row = new @Nullable Object[layout.codec().columns()];
        layout.codec().decodeAll(key, value, offset, row, chunks);
        return row;
    }

    @Override
    public void insert(byte[] key, @Nullable Object[] row) {
        var entry = entry(key, row);
        if (entry != null) {
            put(entry, key, row);
        }
    }

    @Override
    public void update(
            byte[] key, @Nullable Object[] before, byte[] newKey, @Nullable Object[] now) {
        var old = oldEntry(key, before);
        var entry = entry(newKey, now);
        boolean isSame =
                old != null
                        && entry != null
                        && Arrays.equals(old.key(), entry.key())
                        && Arrays.equals(old.value(), entry.value());
        if (old != null && !isSame) {
            remove(old, key);
        }
        if (entry != null && !(isSame && entry.isUnique())) {
            put(entry, newKey, now);
        }
    }

    @Override
    public void delete(byte[] key, @Nullable Object[] row) {
        var entry = oldEntry(key, row);
        if (entry != null) {
            remove(entry, key);
        }
    }

    private void put(IndexKeys.Entry entry, byte[] key, @Nullable Object[] row) {
        if (entry.isUnique() && findOrLock(entry.key(), key) != null) {
            throw violations.duplicate(builder.keys().index(), builder.values(row));
        }
        transaction.put(entry.key(), entry.value());
    }

    private void remove(IndexKeys.Entry entry, byte[] key) {
        if (entry.isUnique()) {
            transaction.lock(key, RowLockMode.REMOVAL, LockWait.BLOCK);
            transaction.writerLocks().lockNewest(entry.key(), LockWait.BLOCK);
            if (!Arrays.equals(key, named(entry.key()))) {
                return;
            }
        }
        transaction.delete(entry.key());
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
            transaction.lock(clash, lock, LockWait.BLOCK);
            if (rowWith(clash, unique) != null) {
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
            var named = named(unique);
            boolean isOther = named != null && !Arrays.equals(named, own);
            if (named != null && isOther) {
                // The row's open writer may free the key, and needs the key's lock for that.
                transaction.writerLocks().awaitOwnerOfKey(named, RowLockMode.EXISTENCE);
                if (rowWith(named, unique) != null) {
                    return named;
                }
            }
            transaction.writerLocks().lockNewest(unique, LockWait.BLOCK);
            if (Arrays.equals(named, named(unique))
                    && (named == null || !isOther || rowWith(named, unique) == null)) {
                return null;
            }
            transaction.releaseLock(unique);
        }
    }

    /// Returns the key of the row that an entry points to, or null if there is no such entry.
    private byte @Nullable [] named(byte[] entryKey) {
        var entry = transaction.getNewest(entryKey);
        return entry == null
                ? null
                : IndexKeys.rowKey(
                        layout.table().storage(), entryKey, entry.value(), entry.offset());
    }

    /// Returns the newest version of a row if its entry has this key, else null.
    private @Nullable Object @Nullable [] rowWith(byte[] key, byte[] entryKey) {
        var stored = transaction.getNewest(key);
        if (stored == null) {
            return null;
        }
        @Nullable Object[] row = layout.decode(key, stored.value(), stored.offset(), transaction);
        var entry = oldEntry(key, row);
        return entry != null && Arrays.equals(entry.key(), entryKey) ? row : null;
    }

    /// Makes a locked unique key point to the row that has it: the row that it names, or the
    /// candidate. Throws 23505 if both have it.
    void reconcile(byte[] unique, byte[] candidate) {
        var named = named(unique);
        @Nullable Object @Nullable [] row = rowWith(candidate, unique);
        if (named != null && rowWith(named, unique) != null) {
            if (row != null && !Arrays.equals(named, candidate)) {
                throw violations.duplicateInBuild(builder.keys().index(), builder.values(row));
            }
        } else if (row != null) {
            transaction.put(unique, builder.keys().entry(builder.values(row), candidate).value());
        } else if (named != null) {
            transaction.delete(unique);
        }
    }
}
