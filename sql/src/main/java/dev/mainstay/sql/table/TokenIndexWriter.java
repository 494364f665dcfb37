package dev.mainstay.sql.table;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.Transaction;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Maintains an index that has an entry for each token of a row. No two rows share an entry, so
/// writers need no locks and never conflict. Belongs to one statement's thread.
final class TokenIndexWriter implements IndexWriter {

    private final IndexEntryBuilder builder;
    private final Transaction transaction;

    TokenIndexWriter(IndexEntryBuilder builder, Transaction transaction) {
        this.builder = builder;
        this.transaction = transaction;
    }

    @Override
    public void insert(byte[] key, @Nullable Object[] row) {
        builder.entries(key, row).forEach(entry -> transaction.put(entry.key(), entry.value()));
    }

    /// Writes only the entries that differ, unless the index is invalid: see [InvalidIndex].
    @Override
    public void update(
            byte[] key, @Nullable Object[] before, byte[] newKey, @Nullable Object[] now) {
        boolean isValid = builder.keys().index().isValid();
        if (isValid && Arrays.equals(key, newKey) && builder.hasSameInputs(before, now)) {
            return;
        }
        var stale = new TreeSet<byte[]>(Arrays::compareUnsigned);
        oldEntries(key, before).forEach(entry -> stale.add(entry.key()));
        for (var entry : builder.entries(newKey, now)) {
            Interrupts.check();
            if (!stale.remove(entry.key()) || !isValid) {
                transaction.put(entry.key(), entry.value());
            }
        }
        stale.forEach(transaction::delete);
    }

    @Override
    public void delete(byte[] key, @Nullable Object[] row) {
        oldEntries(key, row).forEach(entry -> transaction.delete(entry.key()));
    }

    private List<IndexKeys.Entry> oldEntries(byte[] key, @Nullable Object[] row) {
        try {
            return builder.entries(key, row);
        } catch (SqlException e) {
            if (builder.keys().index().isValid() || !InvalidIndex.isDataError(e)) {
                throw e;
            }
            return List.of();
        }
    }
}
