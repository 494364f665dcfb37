package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.store.SpillFile;
import org.jspecify.annotations.Nullable;

/// Rows for one pass, from an input or from a file.
@FunctionalInterface
interface RowSource {

    RowSource NONE = () -> null;

    @Nullable Object @Nullable [] next();

    static RowSource of(@Nullable SpillFile file) {
        return file == null ? NONE : file.read(0, file.end())::next;
    }
}
