package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.store.SpillFile;
import org.jspecify.annotations.Nullable;

/// A batch of both inputs that waits on disk for its turn. A null file is empty.
record SpilledBatch(@Nullable SpillFile left, @Nullable SpillFile right, int level) {

    void close() {
        if (left != null) {
            left.close();
        }
        if (right != null) {
            right.close();
        }
    }
}
