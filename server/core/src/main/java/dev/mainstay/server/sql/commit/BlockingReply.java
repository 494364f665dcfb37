package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.WakeUp;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.WaitEvent;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A single result that any thread delivers to the one thread that waits for it. A blocking queue
/// would cost two locks, and every statement waits at least once.
final class BlockingReply<T> implements WakeUp<T> {

    private static final WakeUpRelay WAKE_UPS = new WakeUpRelay();

    private final WakeUpRelay.Sleeper sleeper = new WakeUpRelay.Sleeper();

    private volatile @Nullable T value;

    @Override
    public void accept(T given) {
        value = given;
        WAKE_UPS.wake(sleeper);
    }

    /// Returns the result, or null at the deadline of the wait.
    ///
    /// @param check runs between the pauses, and may throw
    @Nullable T poll(ClusterWait wait, Runnable check) {
        if (!hasArrived(check)) {
            var _ =
                    wait.untilWoken(nanos -> {
                        park(nanos);
                        return hasArrived(check);
                    });
        }
        return value;
    }

    private boolean hasArrived(Runnable check) {
        if (value == null) {
            check.run();
        }
        return value != null;
    }

    private void park(long nanos) {
        WAKE_UPS.park(sleeper, () -> value != null, nanos);
    }

    /// Returns the outcome of a write, which the gateway delivers by the write's deadline. If this
    /// method throws, the write may still be applied.
    T takeOutcome() {
        var wait = ClusterWait.withoutDeadline(WaitEvent.WAL_WRITE).withGrace();
        return Objects.requireNonNull(poll(wait, () -> {}));
    }
}
