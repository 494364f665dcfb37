package dev.mainstay.statemachine.storage;

/// Iterates over entries in key order, starting before the first. Belongs to one thread.
public interface ByteCursor extends AutoCloseable {

    /// Steps to the next entry; false when there is none.
    boolean next();

    byte[] key();

    byte[] value();

    /// Returns a read-only array that has the value at [#sharedOffset], and perhaps more before and
    /// behind it. For a value that knows its own end, this saves the copy. The next step may
    /// overwrite the array.
    default byte[] sharedBytes() {
        return value();
    }

    default int sharedOffset() {
        return 0;
    }

    @Override
    void close();
}
