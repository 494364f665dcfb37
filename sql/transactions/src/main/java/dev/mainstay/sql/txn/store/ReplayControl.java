package dev.mainstay.sql.txn.store;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Pauses or delays what local reads on a follower see, for `pg_wal_replay_pause()` and
/// `recovery_min_apply_delay`. Thread-safe.
///
/// Only the reads are held back, by keeping old views open. The node keeps storing and applying the
/// log, counts towards the majority, need not retain entries, and can become the leader at any
/// time. The old views take disk space meanwhile.
public final class ReplayControl {

    /// The number of views kept across the length of a delay.
    private static final int STEPS = 60;

    private final Supplier<ReadView> newest;
    private final BooleanSupplier isForced;

    /// A view, and the time at which it was the newest.
    private record Step(SharedView view, long nanos) {}

    /// The views that delayed reads will advance to, oldest first. Guarded by `this`.
    private final Deque<Step> steps = new ArrayDeque<>();

    /// The view that reads see; null for the newest. Volatile, like `isPaused`: written under
    /// `this`.
    private volatile @Nullable SharedView shown;

    private volatile boolean isPaused;

    /// Guarded by `this`.
    private boolean isDelayed;

    /// @param isForced whether pause and delay must end, because this node leads, its disk is full,
    ///   or its state is corrupt
    public ReplayControl(Supplier<ReadView> newest, BooleanSupplier isForced) {
        this.newest = newest;
        this.isForced = isForced;
    }

    public synchronized void pause() {
        if (shown == null) {
            shown = new SharedView(newest.get());
        }
        isPaused = true;
    }

    public synchronized void resume() {
        isPaused = false;
        if (!isDelayed) {
            show(null);
        }
    }

    public boolean isPaused() {
        return position() != null && isPaused;
    }

    /// Ends the pause and the delay if they may no longer last. Must be called periodically.
    public void resumeIfForced() {
        if (shown != null && isForced.getAsBoolean()) {
            endPauseAndDelay();
        }
    }

    /// Advances delayed reads. Must be called periodically; the interval adds to the delay.
    ///
    /// @param nowNanos from [System#nanoTime]
    /// @param delayNanos how far reads lag behind this node's state; 0 for no delay
    public synchronized void delay(long nowNanos, long delayNanos) {
        if (delayNanos == 0 || isForced.getAsBoolean()) {
            endDelay();
            return;
        }
        if (shown == null) {
            shown = new SharedView(newest.get());
        }
        isDelayed = true;
        while (!steps.isEmpty() && nowNanos - steps.getFirst().nanos >= delayNanos) {
            var due = steps.remove().view;
            if (isPaused) {
                due.owner().close();
            } else {
                show(due);
            }
        }
        if (steps.isEmpty() || nowNanos - steps.getLast().nanos >= delayNanos / STEPS) {
            steps.add(new Step(new SharedView(newest.get()), nowNanos));
        }
    }

    private void endDelay() {
        isDelayed = false;
        steps.forEach(step -> step.view.owner().close());
        steps.clear();
        if (!isPaused) {
            show(null);
        }
    }

    private synchronized void endPauseAndDelay() {
        isPaused = false;
        endDelay();
    }

    private void show(@Nullable SharedView next) {
        var before = shown;
        shown = next;
        if (before != null) {
            before.owner().close();
        }
    }

    /// Returns the view that local reads must use, or null if they see the newest state.
    public @Nullable ReadView view() {
        resumeIfForced();
        for (var present = shown; present != null; present = shown) {
            var view = present.join();
            if (view != null) {
                return view;
            }
        }
        return null;
    }

    /// Returns the position of [#view], or null if local reads see the newest state.
    public @Nullable Position position() {
        try (var view = view()) {
            return view == null ? null : view.position();
        }
    }

    /// Fails while reads are paused or delayed. Called before a session writes temporary tables,
    /// since it would not see its own commit.
    public void checkIsNewest() {
        if (isPaused()) {
            throw SqlErrors.wrongState("recovery is paused")
                    .withHint("Temporary tables need pg_wal_replay_resume().");
        }
        if (position() != null) {
            throw SqlErrors.wrongState("recovery is delayed")
                    .withHint("Temporary tables need a node without recovery_min_apply_delay.");
        }
    }
}
