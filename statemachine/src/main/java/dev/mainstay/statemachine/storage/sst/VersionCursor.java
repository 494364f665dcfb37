package dev.mainstay.statemachine.storage.sst;

import java.io.IOException;
import java.util.Arrays;

/// One input of an [SstScan]: puts and deletions by ascending key, and the versions of one key from
/// the newest. The fields describe the current version until the next step. Belongs to one thread.
abstract class VersionCursor {
    byte[] key = {};
    int keyLength;
    long sequence;
    boolean isDeletion;

    /// The array that holds the value.
    byte[] bytes = {};

    int valueOffset;
    int valueLength;

    abstract boolean next() throws IOException;

    void close() {}

    final boolean precedes(VersionCursor other) {
        int order = Arrays.compareUnsigned(key, 0, keyLength, other.key, 0, other.keyLength);
        return order < 0 || (order == 0 && sequence > other.sequence);
    }
}
