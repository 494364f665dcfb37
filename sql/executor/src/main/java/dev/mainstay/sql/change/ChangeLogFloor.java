package dev.mainstay.sql.change;

import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.support.Deadline;
import java.time.Duration;

/// Finds the revision up to which no logical slot needs change logs. Used by one thread at a time.
public final class ChangeLogFloor {
    /// A slot is stored a moment after its position was read, so no newer log counts as unneeded.
    private static final Duration AGE_MIN = Duration.ofMinutes(1);

    private final ReplicatedStore store;

    /// The newest revision of at least [#AGE_MIN] ago, and the one that takes its place when due.
    private long aged;

    private long sampled;
    private Deadline due = Deadline.now();

    public ChangeLogFloor(ReplicatedStore store) {
        this.store = store;
    }

    public long get() {
        try (var view = store.open()) {
            if (due.hasPassed()) {
                aged = sampled;
                sampled = view.position().revision();
                due = Deadline.in(AGE_MIN);
            }
            return StoredSlot.all(view).stream()
                    .filter(slot -> slot.definition().plugin() != null && slot.isKept(view))
                    .mapToLong(StoredSlot::revision)
                    .reduce(aged, Math::min);
        }
    }
}
