package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rows that large transactions have in the column family `stage`. A row's key is the byte 255,
/// the letter of its kind, a number, and a SQL key.
public enum IntentRows {
    /// The intents that write, by transaction. The value is a [StoredIntent].
    WRITES('w'),
    /// The intents that only guard a key, by transaction. They are apart from the writes so that no
    /// scan steps over them.
    GUARDS('g'),
    /// The changes that folding has made, by revision: see [IntentChanges].
    CHANGES('c');

    private static final int PREFIX = 10;

    private final char letter;

    IntentRows(char letter) {
        this.letter = letter;
    }

    /// Returns a key of `stage` that is above all staged parts, and below all of these rows.
    public static byte[] start() {
        return new byte[] {(byte) 0xFF};
    }

    public byte[] row(long number, Key key) {
        var row = ByteBuffer.allocate(PREFIX + key.length());
        return row.put((byte) 0xFF).put((byte) letter).putLong(number).put(key.bytes()).array();
    }

    /// Returns the transaction or the revision of a row.
    static long number(byte[] row) {
        return BigEndian.int64(row, 2);
    }

    /// Returns the SQL key of a row.
    public static Key key(byte[] row) {
        return Key.wrap(Arrays.copyOfRange(row, PREFIX, row.length));
    }

    /// Returns the set's intent of this kind for the key, or null.
    public @Nullable StoredIntent find(ByteReader rows, IntentSet set, Key key) {
        var row = set.spans(key) ? rows.get(ColumnFamily.STAGE, row(set.txn(), key)) : null;
        return row == null ? null : StoredIntent.decode(row);
    }

    /// Scans the set's rows of this kind whose keys are in `range`.
    public ByteCursor scan(ByteReader rows, IntentSet set, KeyRange range, boolean descending) {
        var within = set.within(range);
        var end = row(set.txn(), Objects.requireNonNull(within.to()));
        return rows.scan(ColumnFamily.STAGE, row(set.txn(), within.from()), end, descending);
    }

    /// Estimates the bytes of the set's writes in `range`.
    public static long sizeOf(ByteStore rows, IntentSet set, KeyRange range) {
        var within = set.within(range);
        var end = WRITES.row(set.txn(), Objects.requireNonNull(within.to()));
        return within.isEmpty()
                ? 0
                : rows.sizeOf(ColumnFamily.STAGE, WRITES.row(set.txn(), within.from()), end);
    }

    /// Deletes the set's rows of this kind whose keys are below `end`.
    public void deleteBelow(IntentSet set, Key end, ByteBatch batch) {
        batch.deleteRange(ColumnFamily.STAGE, row(set.txn(), set.from()), row(set.txn(), end));
    }

    /// Returns what a row of [#WRITES] adds to the digest.
    public static long hash(byte[] row, byte[] value) {
        return Hash64.of(Hash64.of('w', row), value);
    }

    /// Adds up the hashes of all rows of [#WRITES], including any that no set accounts for.
    public static long sum(ByteReader rows) {
        byte[] from = {(byte) 0xFF, (byte) WRITES.letter};
        long sum = 0;
        try (var all = rows.scanOnce(ColumnFamily.STAGE, from, MetaRows.endOfPrefix(from))) {
            while (all.next()) {
                sum += hash(all.key(), all.value());
            }
        }
        return sum;
    }
}
