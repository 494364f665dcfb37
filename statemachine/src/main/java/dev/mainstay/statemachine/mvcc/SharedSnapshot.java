package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteSnapshot;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A reference-counted snapshot that all views of one state share, because opening a snapshot costs
/// as much as reading a row or two. It closes when its creator and all its views have released it.
/// Thread-safe.
public final class SharedSnapshot {

    final ByteSnapshot snapshot;
    final StateReader reader;
    final StateMetadata metadata;
    final DefinitionCache definitions;

    private final AtomicInteger users = new AtomicInteger(1);

    /// Takes ownership of `snapshot`. `metadata` and `definitions` must belong to the same state.
    public SharedSnapshot(
            ByteSnapshot snapshot, StateMetadata metadata, DefinitionCache definitions) {
        this.snapshot = snapshot;
        this.reader = new StateReader(IntentOverlay.of(snapshot, metadata));
        this.metadata = metadata;
        this.definitions = definitions;
    }

    /// Opens another view, or returns null if the snapshot is already closed.
    public @Nullable SnapshotView view() {
        int before = users.get();
        while (before > 0) {
            int seen = users.compareAndExchange(before, before + 1);
            if (seen == before) {
                return new SnapshotView(this);
            }
            before = seen;
        }
        return null;
    }

    /// Drops one reference. The creator calls this once, and so does each view.
    public void release() {
        int left = users.decrementAndGet();
        assert left >= 0 : "the closed snapshot of " + metadata.position() + " is released";
        if (left == 0) {
            snapshot.close();
        }
    }
}
