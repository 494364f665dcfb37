package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the entries that one index holds for a row, and keeps the index's [EntryRecords] if it has
/// any. Without records the entries are computed from the row. Reads the newest state, and belongs
/// to one statement's thread.
public final class StoredEntries {

    private final TableLayout layout;
    private final IndexEntryBuilder builder;
    private final Index index;
    private final Transaction transaction;
    private final @Nullable EntryRecords records;

    public StoredEntries(TableLayout layout, IndexEntryBuilder builder, Transaction transaction) {
        this.layout = layout;
        this.builder = builder;
        this.transaction = transaction;
        index = builder.keys().index();
        records = index.hasRecords() ? new EntryRecords(index) : null;
    }

    /// Records the entries of a row that has no record.
    ///
    /// @param revision that of the row, or 0 if the transaction writes the row
    public void record(byte[] key, List<IndexKeys.Entry> entries, long revision) {
        if (records != null) {
            records.write(key, entries, revision, transaction::put);
        }
    }

    /// Returns the entries of a row that is deleted or replaced, and deletes its record. The caller
    /// deletes the entries.
    public List<IndexKeys.Entry> take(byte[] key, @Nullable Object[] row) {
        return records == null ? computed(key, row) : takeRecorded(key);
    }

    /// Like [#take], for an index with records. The row need not exist.
    public List<IndexKeys.Entry> takeRecorded(byte[] key) {
        var listed = listed(key);
        for (int chunk = 0; chunk < listed.chunks(); chunk++) {
            transaction.delete(Objects.requireNonNull(records).key(key, chunk));
        }
        return listed.entries();
    }

    public EntryRecords.Listed listed(byte[] key) {
        return records == null
                ? EntryRecords.Listed.NONE
                : records.read(key, transaction::getNewest);
    }

    /// Returns the key of a row's record, by which the record is locked.
    public byte[] recordKey(byte[] key) {
        return Objects.requireNonNull(records).key(key, 0);
    }

    /// Computes the entries of a stored row. A row on which an expression fails counts as having
    /// none, since users must be able to correct or delete it.
    private List<IndexKeys.Entry> computed(byte[] key, @Nullable Object[] row) {
        try {
            return builder.entries(key, row);
        } catch (SqlException e) {
            boolean mayBeStale = !index.isValid() || index.mayHaveStaleEntries();
            if (mayBeStale && !e.isOfSessionOrNode()) {
                return List.of();
            }
            throw e;
        }
    }

    /// Returns the key of the row that an entry points to, or null if there is no such entry.
    public byte @Nullable [] namedRow(byte[] entryKey) {
        var entry = transaction.getNewest(entryKey);
        return entry == null
                ? null
                : IndexKeys.rowKey(
                        layout.table().storage(), entryKey, entry.value(), entry.offset());
    }

    /// Returns the newest version of a row if that version has a unique key, else null.
    public @Nullable Object @Nullable [] rowWith(byte[] key, byte[] unique) {
        var stored = transaction.getNewest(key);
        if (stored == null) {
            return null;
        }
        @Nullable Object[] row = layout.decode(key, stored.value(), stored.offset(), transaction);
        if (index.isValid() && isNewerThanRow(unique, stored)) {
            return builder.keys().hasPlainColumnsOf(unique, position -> row[position]) ? row : null;
        }
        var listed = listed(key);
        var entries =
                listed.revision() == stored.revision() ? listed.entries() : computed(key, row);
        return entries.stream().anyMatch(entry -> Arrays.equals(entry.key(), unique)) ? row : null;
    }

    /// Returns whether a row is unchanged since an entry was written. The entry then counts even if
    /// this session would compute another one.
    private boolean isNewerThanRow(byte[] entryKey, StoredValue row) {
        var entry = transaction.getNewest(entryKey);
        return entry != null && row.revision() != 0 && entry.revision() >= row.revision();
    }
}
