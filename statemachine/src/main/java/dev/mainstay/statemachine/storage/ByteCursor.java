package dev.mainstay.statemachine.storage;

/// Iterates over entries in key order, starting before the first. Belongs to one thread.
public interface ByteCursor extends AutoCloseable {

    /// Steps to the next entry; false when there is none.
    boolean next();

    byte[] key();

    byte[] value();

    @Override
    void close();
}
