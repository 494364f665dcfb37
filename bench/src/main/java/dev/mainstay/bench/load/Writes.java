package dev.mainstay.bench.load;

/// The kill loop's write operations, which block and are called from many threads at once.
interface Writes extends AutoCloseable {

    enum Answer {
        ACKNOWLEDGED,
        /// The write may or may not have been applied.
        UNKNOWN,
        /// The write was certainly not applied.
        REFUSED
    }

    Answer put(String key, String value) throws InterruptedException;

    /// Increments the number under a key, by a read and a write that is conditional on the key
    /// being unchanged.
    Answer increment(String key) throws InterruptedException;

    @Override
    void close();
}
