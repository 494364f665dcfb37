package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.row.LargeValueSink;
import dev.mainstay.sql.spill.KeySorter;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.TableWriter;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.support.MessageDigests;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes a table equal to a query's result by writing only the rows that differ, for REFRESH
/// MATERIALIZED VIEW CONCURRENTLY. The new and the stored rows are sorted together by a hash of
/// their contents, so that equal rows meet. Belongs to one statement's thread.
final class RowDifferences implements AutoCloseable {

    /// The last byte of a sorted key. New rows come first.
    private static final byte NEW = 0;

    private static final byte STORED = 1;

    private static final byte[] NOTHING = {};

    /// Keeps all values within their row.
    private final TableWriter writer;

    private final TableLayout layout;
    private final Transaction transaction;
    private final MessageDigest digest = MessageDigests.sha256();
    private final KeySorter all;

    /// The new rows that are not stored. They wait until the deletes have freed their unique keys.
    private final KeySorter missing;

    /// The hash and contents of the current group of equal new rows, and how many of them no stored
    /// row has matched.
    private byte[] hash = NOTHING;

    private byte[] contents = NOTHING;
    private int unmatched;

    RowDifferences(TableWriter writer, Transaction transaction, long memory) {
        this.writer = writer;
        this.layout = writer.layout();
        this.transaction = transaction;
        all = new KeySorter(memory);
        missing = new KeySorter(memory);
    }

    void addNew(@Nullable Object[] row) {
        var encoded = layout.codec().encode(row, LargeValueSink.INLINE);
        all.add(sortKey(encoded, NEW), encoded);
    }

    void addStored(byte[] key, @Nullable Object[] row) {
        all.add(
                sortKey(
                        layout.codec()
                                .encode(LargeValue.resolve(row, _ -> true), LargeValueSink.INLINE),
                        STORED),
                key);
    }

    private byte[] sortKey(byte[] encoded, byte side) {
        var key = Arrays.copyOf(digest.digest(encoded), digest.getDigestLength() + 1);
        key[key.length - 1] = side;
        return key;
    }

    /// Deletes the stored rows that are not new, and inserts the new rows that are not stored.
    void write() {
        all.forEach(this::match);
        endGroup();
        missing.forEach(
                (_, encoded) -> writer.insert(layout.decode(NOTHING, encoded, 0, transaction)));
    }

    private void match(byte[] key, byte[] value) {
        var own = Arrays.copyOf(key, key.length - 1);
        if (!Arrays.equals(own, hash)) {
            endGroup();
            hash = own;
        }
        if (key[own.length] == NEW) {
            contents = value;
            unmatched++;
            if (unmatched == 2) {
                checkHasNull();
            }
        } else if (unmatched > 0) {
            unmatched--;
        } else {
            var stored = Objects.requireNonNull(transaction.getNewest(value));
            writer.delete(
                    value, layout.decode(value, stored.value(), stored.offset(), transaction));
        }
    }

    private void checkHasNull() {
        if (Arrays.stream(layout.decode(NOTHING, contents, 0, transaction))
                .allMatch(Objects::nonNull)) {
            throw new SqlException(
                    SqlState.CARDINALITY_VIOLATION,
                    "new data for materialized view \"%s\" contains duplicate rows without any null columns"
                            .formatted(layout.table().name()));
        }
    }

    private void endGroup() {
        for (; unmatched > 0; unmatched--) {
            missing.add(hash, contents);
        }
    }

    @Override
    public void close() {
        try (all) {
            missing.close();
        }
    }
}
