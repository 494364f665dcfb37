package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteSnapshot;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// One state of the store, for all views of it: to open a snapshot costs as much as to read a row
/// or two. It is closed when whoever opened it has left, and all views are closed. Any thread.
public final class OpenState {

    final ByteSnapshot snapshot;
    final StateReader reader;
    final StateMetadata marks;
    final DefinitionCache definitions;

    private final AtomicInteger users = new AtomicInteger(1);

    /// `marks` and `definitions` must be those of the snapshot, which belongs to this from now on.
    public OpenState(ByteSnapshot snapshot, StateMetadata marks, DefinitionCache definitions) {
        this.snapshot = snapshot;
        this.reader = new StateReader(snapshot);
        this.marks = marks;
        this.definitions = definitions;
    }

    /// Null if it is closed.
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

    /// Once by whoever opened it, and once by each view.
    public void leave() {
        if (users.decrementAndGet() == 0) {
            snapshot.close();
        }
    }
}
