package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Version;
import org.jspecify.annotations.Nullable;

/// The memory for old versions that one entry replaces or deletes.
///
/// They go to the history in one batch, which takes four times as much, and their keys are in up to
/// six rows each: an entry that does not fit would end every member, and again after each start.
/// Part of the transition: the same for all members. Apply thread.
final class EntryBudget {

    static final long BYTES_MAX = 64L << 20;

    /// What each key costs beside its bytes.
    private static final long KEY_BYTES = 200;

    private static final long ROWS_OF_KEY = 6;

    private long taken;

    static long bytes(Key key, @Nullable Version old) {
        return old == null ? 0 : KEY_BYTES + ROWS_OF_KEY * key.length() + old.value().length;
    }

    /// Whatever comes first fits.
    boolean has(long bytes) {
        return taken == 0 || taken + bytes <= BYTES_MAX;
    }

    void take(Key key, @Nullable Version old) {
        taken += bytes(key, old);
    }
}
