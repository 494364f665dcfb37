package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.type.ValueSize;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// The hash table of a hash join: rows by key, numbered from 0. Rows with the same key keep their
/// order.
public final class JoinTable {

    private static final int FIRST_SIZE = 16;
    private static final int BYTES_PER_ROW = 8;

    private final KeyTable keys;
    private int[] first = new int[FIRST_SIZE];
    private int[] last = new int[FIRST_SIZE];
    private int[] next = new int[FIRST_SIZE];
    private @Nullable Object[][] rows = new @Nullable Object[FIRST_SIZE][];
    private int size;
    private long bytes;
    private final BitSet matched = new BitSet();

    public JoinTable(KeyTable keys) {
        this.keys = keys;
    }

    public int size() {
        return size;
    }

    public long bytes() {
        return bytes + keys.bytes();
    }

    public @Nullable Object[] row(int number) {
        return rows[number];
    }

    /// Adds a copy of the row. A null key is for a row that matches nothing.
    public void add(@Nullable Object @Nullable [] key, @Nullable Object[] row) {
        if (size == rows.length) {
            rows = Arrays.copyOf(rows, size * 2);
            next = Arrays.copyOf(next, size * 2);
        }
        rows[size] = row.clone();
        bytes += BYTES_PER_ROW + ValueSize.of(row);
        next[size] = -1;
        if (key != null) {
            chain(key);
        }
        size++;
    }

    private void chain(@Nullable Object[] key) {
        int known = keys.size();
        int number = keys.add(key);
        if (number == first.length) {
            first = Arrays.copyOf(first, number * 2);
            last = Arrays.copyOf(last, number * 2);
        }
        if (number < known) {
            next[last[number]] = size;
        } else {
            first[number] = size;
        }
        last[number] = size;
    }

    /// Returns the first row with this key, or -1.
    public int first(@Nullable Object[] key) {
        int number = keys.find(key);
        return number < 0 ? -1 : first[number];
    }

    /// Returns the next row with the same key, or -1.
    public int next(int row) {
        return next[row];
    }

    /// Marks a row as matched.
    public void match(int row) {
        matched.set(row);
    }

    /// Returns the first unmatched row at or after `from`, or -1.
    public int unmatched(int from) {
        int row = matched.nextClearBit(from);
        return row < size ? row : -1;
    }

    public void forgetMatches() {
        matched.clear();
    }

    public void clear() {
        keys.clear();
        rows = new @Nullable Object[FIRST_SIZE][];
        next = new int[FIRST_SIZE];
        first = new int[FIRST_SIZE];
        last = new int[FIRST_SIZE];
        size = 0;
        bytes = 0;
        matched.clear();
    }
}
