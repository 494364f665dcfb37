package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.BitSet;
import java.util.Objects;

/// The rows that an index scan has found, as one bit for the hash of each row's key. The size is
/// fixed, so the bitmap may claim other rows too, like a lossy `TIDBitmap` of PostgreSQL.
final class RowBitmap {

    private static final int BITS_PER_ROW = 64;
    private static final int BITS_MIN = Thresholds.of(1 << 14, 8);
    private static final int BITS_MAX = Thresholds.of(1 << 25, BITS_MIN);

    private final BitSet bits;
    private final int size;

    /// @param scan produces the keys of rows
    /// @param rows the estimated number of the keys
    RowBitmap(Rows scan, double rows) {
        size = (int) Math.clamp(rows * BITS_PER_ROW, BITS_MIN, BITS_MAX);
        bits = new BitSet(size);
        for (var row = scan.next(); row != null; row = scan.next()) {
            bits.set(bit((byte[]) Objects.requireNonNull(row[0])));
        }
    }

    boolean mayContain(byte[] rowKey) {
        return bits.get(bit(rowKey));
    }

    private int bit(byte[] rowKey) {
        // `Arrays.hashCode` would give the same hash to many keys that hold small integers.
        long hash = 0;
        for (byte part : rowKey) {
            hash = (hash + part + 1) * 0x9E37_79B9_7F4A_7C15L;
        }
        return (int) (hash >>> 33) % size;
    }
}
