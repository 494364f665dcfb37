package dev.mainstay.statemachine.storage;

/// Tells errors from merges that only wait for room on the disk: RocksDB counts both together.
/// While a merge may lack room, what is counted are such waits. If a disk fails meanwhile, the next
/// write says so.
final class CompactionErrors {

    private long counted;
    private long waits;

    /// A merge that was refused before there was room may be counted after it.
    private boolean wasShort;

    /// How many errors there were until now.
    ///
    /// @param count RocksDB's
    /// @param isShort whether a merge may lack room now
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
