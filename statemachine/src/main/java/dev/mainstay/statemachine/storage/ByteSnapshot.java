package dev.mainstay.statemachine.storage;

/// A snapshot, readable from any thread until it is closed, even if the store is closed first.
public interface ByteSnapshot extends ByteReader, AutoCloseable {

    @Override
    void close();
}
