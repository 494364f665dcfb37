package dev.mainstay.statemachine.storage;

import java.util.Arrays;
import java.util.function.BiConsumer;

/// One or more rows in ascending key order, which can be read repeatedly.
public interface SortedRows {
    /// Receives a row whose key and value are parts of one array, which it must not change.
    interface SliceConsumer {
        void accept(byte[] bytes, int keyAt, int keyLength, int valueAt, int valueLength);
    }

    byte[] firstKey();

    byte[] lastKey();

    /// Returns roughly the size of all keys and values.
    int bytes();

    /// Returns the bytes with which every stored value begins.
    byte[] valueHeader();

    /// Passes each key, and its value without the [#valueHeader].
    void forEachSlice(SliceConsumer consumer);

    /// Passes each key and its whole value to the consumer, which may keep the arrays.
    default void forEach(BiConsumer<byte[], byte[]> consumer) {
        var header = valueHeader();
        forEachSlice((bytes, keyAt, keyLength, valueAt, valueLength) -> {
            var value = Arrays.copyOf(header, header.length + valueLength);
            System.arraycopy(bytes, valueAt, value, header.length, valueLength);
            consumer.accept(Arrays.copyOfRange(bytes, keyAt, keyAt + keyLength), value);
        });
    }
}
