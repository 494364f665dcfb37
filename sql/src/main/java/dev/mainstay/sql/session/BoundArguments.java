package dev.mainstay.sql.session;

import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import org.jspecify.annotations.Nullable;

/// The values that a client sends for a statement's parameters.
public interface BoundArguments {

    int count();

    /// @param index from 0
    @Nullable Object read(int index, PgType type, Formats formats);
}
