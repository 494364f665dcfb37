package dev.mainstay.sql.copy;

/// Supplies the data of COPY FROM.
@FunctionalInterface
public interface CopySource {

    /// Reads at least one byte, or returns -1 at the end. Fails with 57014 if the client aborts.
    int read(byte[] into, int from, int length);

    /// Waits until [#read] would not block. Returns false if it still would after `millis`. A
    /// source that cannot tell returns true.
    default boolean await(int millis) {
        return true;
    }
}
