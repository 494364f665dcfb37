package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.type.ValueSize;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A hash table of keys with one or several values each. Keys are numbered from 0 in insertion
/// order, and the owner keeps their payload by that number. NULLs equal each other.
public final class KeyTable {

    private static final int FIRST_SIZE = 16;
    private static final int BYTES_PER_KEY = 16;
    private static final int BYTES_PER_VALUE = 4;

    private final HashableEquality[] equalities;
    private final int width;
    private int[] buckets = new int[FIRST_SIZE * 2];
    private int[] next = new int[FIRST_SIZE];
    private int[] hashes = new int[FIRST_SIZE];

    /// The keys' values, one key behind the other.
    private @Nullable Object[] values;

    private int size;

    /// Whether each key is one `Integer`. Equal hashes then mean equal keys, and a look-up need not
    /// wait for the key to be fetched from memory.
    private boolean areIntegers;

    private long bytes;

    public KeyTable(HashableEquality[] equalities) {
        this.equalities = equalities;
        width = equalities.length;
        areIntegers = width == 1 && equalities[0].equals(HashableEquality.PLAIN);
        values = new @Nullable Object[FIRST_SIZE * width];
    }

    public int size() {
        return size;
    }

    /// Returns the approximate size of the keys.
    public long bytes() {
        return bytes;
    }

    /// Returns a key's values in a new array.
    public @Nullable Object[] key(int number) {
        return Arrays.copyOfRange(values, number * width, (number + 1) * width);
    }

    public int hash(@Nullable Object[] key) {
        int hash = 0;
        for (int i = 0; i < equalities.length; i++) {
            var value = key[i];
            // With a small factor, many pairs of small integers would collide.
            hash = hash * 0x01000193 + (value == null ? 0 : equalities[i].hash(value));
        }
        // Mix the bits, since integers hash to themselves. No two integers get the same hash.
        hash *= 0x9E3779B9;
        return hash ^ (hash >>> 16);
    }

    /// Returns the key's number, or -1.
    public int find(@Nullable Object[] key) {
        return find(key, hash(key));
    }

    public int find(@Nullable Object[] key, int hash) {
        boolean isExact = areIntegers && key[0] instanceof Integer;
        for (int i = buckets[hash & (buckets.length - 1)]; i != 0; i = next[i - 1]) {
            if (hashes[i - 1] == hash && (isExact || isEqual(values, (i - 1) * width, key))) {
                return i - 1;
            }
        }
        return -1;
    }

    /// Returns the key's number, and adds a copy of the key if it is new. A new key's number is the
    /// previous [#size].
    public int add(@Nullable Object[] key) {
        int hash = hash(key);
        int found = find(key, hash);
        return found >= 0 ? found : insert(key, hash);
    }

    /// Adds a key that [#find] did not find.
    public int insert(@Nullable Object[] key, int hash) {
        if (size == hashes.length) {
            grow();
        }
        areIntegers = areIntegers && key[0] instanceof Integer;
        int bucket = hash & (buckets.length - 1);
        for (int i = 0; i < width; i++) {
            values[size * width + i] = key[i];
            bytes += BYTES_PER_VALUE + ValueSize.of(key[i]);
        }
        hashes[size] = hash;
        next[size] = buckets[bucket];
        buckets[bucket] = size + 1;
        bytes += BYTES_PER_KEY;
        return size++;
    }

    public void clear() {
        buckets = new int[FIRST_SIZE * 2];
        next = new int[FIRST_SIZE];
        hashes = new int[FIRST_SIZE];
        values = new @Nullable Object[FIRST_SIZE * width];
        size = 0;
        bytes = 0;
    }

    /// Returns whether some key equals this one in all columns where neither is NULL.
    public boolean mayHave(@Nullable Object[] key) {
        for (int number = 0; number < size; number++) {
            if (mayEqual(values, number * width, key)) {
                return true;
            }
        }
        return false;
    }

    /// Like [#mayHave], for the one key that begins at `start` in `keys`.
    boolean mayEqual(@Nullable Object[] keys, int start, @Nullable Object[] key) {
        for (int i = 0; i < equalities.length; i++) {
            var x = keys[start + i];
            var y = key[i];
            if (x != null && y != null && !equalities[i].isEqual(x, y)) {
                return false;
            }
        }
        return true;
    }

    boolean areSame(@Nullable Object[] a, @Nullable Object[] b) {
        return isEqual(a, 0, b);
    }

    private boolean isEqual(@Nullable Object[] keys, int start, @Nullable Object[] key) {
        for (int i = 0; i < equalities.length; i++) {
            if (!HashableEquality.areSame(equalities[i], keys[start + i], key[i])) {
                return false;
            }
        }
        return true;
    }

    private void grow() {
        int room = hashes.length * 2;
        values = Arrays.copyOf(values, room * width);
        hashes = Arrays.copyOf(hashes, room);
        next = Arrays.copyOf(next, room);
        buckets = new int[room * 2];
        for (int i = 0; i < size; i++) {
            int bucket = hashes[i] & (buckets.length - 1);
            next[i] = buckets[bucket];
            buckets[bucket] = i + 1;
        }
    }
}
