package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Version;
import org.jspecify.annotations.Nullable;

/// Limits the bytes of the old versions that one entry overwrites or deletes.
///
/// These versions move to the history in one batch, which takes four times their size in memory,
/// and each key appears in up to six rows. An entry that exhausted the heap would crash every
/// member, and again at each restart. The limit affects verdicts, so it must be the same on all
/// members. Apply thread only.
final class EntryBudget {

    static final long BYTES_MAX = 64L << 20;

    /// The overhead of one key.
    private static final long KEY_BYTES = 200;

    private static final long ROWS_OF_KEY = 6;

    private long taken;

    static long bytes(Key key, @Nullable Version old) {
        return old == null ? 0 : KEY_BYTES + ROWS_OF_KEY * key.length() + old.value().length;
    }

    /// Returns whether `bytes` more fit. The first request always fits.
    boolean hasRoomFor(long bytes) {
        return taken == 0 || taken + bytes <= BYTES_MAX;
    }

    void charge(Key key, @Nullable Version old) {
        taken += bytes(key, old);
    }
}
