package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.store.SpillFile;
import org.jspecify.annotations.Nullable;

/// Rows that are read once, from an input or a spill file.
@FunctionalInterface
interface RowSource {

    RowSource NONE = () -> null;

    @Nullable Object @Nullable [] next();

    static RowSource of(@Nullable SpillFile file) {
        return file == null ? NONE : file.read(0, file.end())::next;
    }
}
