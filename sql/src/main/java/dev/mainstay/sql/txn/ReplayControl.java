package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Whether local queries of a follower go with what it replays, stay at one state of it, or follow
/// with a delay. Beneath them replay goes on: the log is written and counted, and need not be kept,
/// and the node can lead at any time. What the queries see lies on the disk meanwhile. Any thread.
public final class ReplayControl {

    /// In so many steps queries go through the time of a delay.
    private static final int STEPS = 60;

    private final Supplier<ReadView> newest;
    private final BooleanSupplier isForced;

    /// A state, and when it was the newest.
    private record Step(SharedView view, long nanos) {}

    /// Guarded by `this`: those that queries will come to, oldest first.
    private final Deque<Step> steps = new ArrayDeque<>();

    /// What queries show unless it is the newest. Volatile, like the next: changed under `this`.
    private volatile @Nullable SharedView shown;

    private volatile boolean isPaused;

    /// Guarded by `this`.
    private boolean isDelayed;

    /// @param isForced whether queries go on whatever was said: this node leads, its disk is full,
    ///   or its state is wrong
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

    /// To be called now and then.
    public void look() {
        if (shown != null && isForced.getAsBoolean()) {
            goOn();
        }
    }

    /// To be called now and then: a delay is longer by the time in between.
    ///
    /// @param nowNanos as [System#nanoTime]
    /// @param delayNanos for how long queries shall not show what this node has; 0 for no delay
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

    private synchronized void goOn() {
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

    /// The state that queries show; null if it is the newest.
    public @Nullable ReadView view() {
        look();
        for (var present = shown; present != null; present = shown) {
            var view = present.join();
            if (view != null) {
                return view;
            }
        }
        return null;
    }

    /// Where that is; null if it is the newest.
    public @Nullable Position position() {
        try (var view = view()) {
            return view == null ? null : view.position();
        }
    }

    /// Before local queries write temporary tables, which they would not find.
    void checkIsNewest() {
        if (isPaused()) {
            throw new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "recovery is paused")
                    .withHint("Temporary tables need pg_wal_replay_resume().");
        }
        if (position() != null) {
            throw new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "recovery is delayed")
                    .withHint("Temporary tables need a node without recovery_min_apply_delay.");
        }
    }
}
