package dev.mainstay.client.internal;

import java.util.HashSet;
import java.util.Set;

/// Tracks the ids that were handed to the application and under which certainly nothing has been
/// executed. Thread-safe.
///
/// Any other id that the application passes may have been executed by an earlier call.
public final class UnsentIds {

    /// Bounds the set if the application creates ids and never uses them. A forgotten id counts as
    /// sent, which is safe.
    private static final int KEPT_MAX = 10_000;

    // Both guarded by this.
    private final Set<Long> unsent = new HashSet<>();

    /// The ids that exactly one call is using now.
    private final Set<Long> used = new HashSet<>();

    public synchronized void add(long id) {
        if (unsent.size() >= KEPT_MAX) {
            unsent.clear();
        }
        unsent.add(id);
    }

    /// Registers a call under this id. Returns true if the id was unsent until now.
    public synchronized boolean take(long id) {
        if (unsent.remove(id)) {
            used.add(id);
            return true;
        }
        // Another call may be using the id, so that call's failure no longer proves the id unsent.
        used.remove(id);
        return false;
    }

    /// The call under this id has ended.
    public synchronized void end(long id, boolean isMaybeCarriedOut) {
        if (used.remove(id) && !isMaybeCarriedOut) {
            add(id);
        }
    }
}
