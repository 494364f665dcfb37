package dev.mainstay.statemachine;

import dev.mainstay.statemachine.apply.AppliedEntry;

/// Is notified of granted and ended leases. It is called on the apply thread, after the entry's
/// batch is written and before its clients get their responses, and must not block.
public interface LeaseListener {

    /// A listener that does nothing.
    LeaseListener NONE =
            new LeaseListener() {
                @Override
                public void granted(long lease, long ttlSeconds) {}

                @Override
                public void ended(long lease) {}
            };

    void granted(long lease, long ttlSeconds);

    void ended(long lease);

    /// Reports one of [AppliedEntry#leases].
    default void changed(long lease, long seconds) {
        if (seconds == AppliedEntry.ENDED) {
            ended(lease);
        } else {
            granted(lease, seconds);
        }
    }
}
