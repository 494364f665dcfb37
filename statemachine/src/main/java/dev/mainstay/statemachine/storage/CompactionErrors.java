package dev.mainstay.statemachine.storage;

/// Separates real background errors from compactions that only wait for disk space, which RocksDB
/// counts together. While a compaction may lack space, every new error counts as a wait. A disk
/// that fails meanwhile shows at the next write.
final class CompactionErrors {

    private long counted;
    private long waits;

    /// Whether space was short at the last call. A compaction refused then may be counted only now.
    private boolean wasShort;

    /// Returns the number of real errors so far.
    ///
    /// @param count RocksDB's count of background errors
    /// @param isShort whether a compaction may lack space now
    synchronized long errors(long count, boolean isShort) {
        if (isShort || wasShort) {
            waits += count - counted;
        }
        counted = count;
        wasShort = isShort;
        return count - waits;
    }

    synchronized long waits() {
        return waits;
    }
}
