package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.CheckedByteStream;
import dev.mainstay.sql.memory.CheckedText;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A value of the extension type `hstore`: texts by unique keys. The arrays must not be modified.
///
/// @param keys in the order of [Json#compareKeys]
/// @param values the value of each key, which may be NULL
public record Hstore(String[] keys, @Nullable String[] values) {

    public static final Hstore EMPTY = new Hstore(new String[0], new String[0]);

    private static final int FIRST = 0x8000_0000;
    private static final int IS_NULL = 0x4000_0000;

    /// Collects pairs in any order. Of several pairs with one key, the first one counts.
    public static final class Builder {
        private record Pair(String key, @Nullable String value) {}

        private final List<Pair> pairs = new CheckedList<>();

        public Builder add(String key, @Nullable String value) {
            pairs.add(new Pair(key, value));
            return this;
        }

        /// Adds the pairs whose index passes the test.
        public Builder addAll(Hstore other, IntPredicate isKept) {
            for (int i = 0; i < other.size(); i++) {
                if (isKept.test(i)) {
                    add(other.keys[i], other.values[i]);
                }
            }
            return this;
        }

        public Hstore build() {
            pairs.sort((a, b) -> {
                Interrupts.check();
                return Json.compareKeys(a.key, b.key);
            });
            var keys = new String[pairs.size()];
            @Nullable String[] values = new @Nullable String[keys.length];
            int size = 0;
            for (var pair : pairs) {
                if (size == 0 || !pair.key.equals(keys[size - 1])) {
                    keys[size] = pair.key;
                    values[size++] = pair.value;
                }
            }
            return new Hstore(Arrays.copyOf(keys, size), Arrays.copyOf(values, size));
        }
    }

    public int size() {
        return keys.length;
    }

    /// Returns the key's index, or a negative number if the key is absent.
    public int indexOf(String key) {
        Interrupts.check();
        return Arrays.binarySearch(keys, key, Json::compareKeys);
    }

    public @Nullable String get(String key) {
        int index = indexOf(key);
        return index < 0 ? null : values[index];
    }

    /// Returns whether the key is present with this value, where NULL equals NULL.
    public boolean has(String key, @Nullable String value) {
        int index = indexOf(key);
        return index >= 0 && Objects.equals(values[index], value);
    }

    /// Returns the pairs of both, with the other's value for a key that both have.
    public Hstore concat(Hstore other) {
        return new Builder().addAll(other, _ -> true).addAll(this, _ -> true).build();
    }

    /// Returns bytes that sort as PostgreSQL sorts hstores: by all keys and values run together,
    /// then by the number of pairs, then by where each text ends. Part of the disk format.
    public byte[] sortKey() {
        var ends = ByteBuffer.allocate(5 + 8 * size()).put((byte) 0).putInt(size());
        var out = texts((end, isNull) -> ends.putInt(end << 1 | (isNull ? 1 : 0)));
        out.writeBytes(ends.array());
        return out.toByteArray();
    }

    /// Returns the bytes that PostgreSQL holds in memory, and hashes.
    public byte[] image() {
        var header = ByteBuffer.allocate(4 + 8 * size()).order(ByteOrder.LITTLE_ENDIAN);
        header.putInt(FIRST | size());
        var texts =
                texts((end, isNull) ->
                        header.putInt(
                                end
                                        | (isNull ? IS_NULL : 0)
                                        | (header.position() == 4 ? FIRST : 0)));
        return ByteBuffer.allocate(header.capacity() + texts.size())
                .put(header.array())
                .put(texts.toByteArray())
                .array();
    }

    /// Runs all keys and values together, and reports where each one ends.
    private CheckedByteStream texts(BiConsumer<Integer, Boolean> ends) {
        var out = new CheckedByteStream(16 * size());
        for (int i = 0; i < 2 * size(); i++) {
            Interrupts.check();
            var text = i % 2 == 0 ? keys[i / 2] : values[i / 2];
            if (text != null) {
                out.writeBytes(CheckedText.encode(text, StandardCharsets.UTF_8));
            }
            ends.accept(out.size(), text == null);
        }
        return out;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Hstore h
                && Arrays.equals(keys, h.keys)
                && Arrays.equals(values, h.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(keys) * 31 + Arrays.hashCode(values);
    }
}
