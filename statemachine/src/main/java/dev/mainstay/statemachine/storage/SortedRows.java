package dev.mainstay.statemachine.storage;

import java.util.function.BiConsumer;

/// One or more rows in ascending key order, which can be read repeatedly.
public interface SortedRows {
    byte[] firstKey();

    byte[] lastKey();

    /// Returns roughly the size of all keys and values.
    int bytes();

    /// Passes each key and its value to the consumer, which may keep the arrays.
    void forEach(BiConsumer<byte[], byte[]> consumer);
}
