package dev.mainstay.sql.session;

import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import org.jspecify.annotations.Nullable;

/// The parameter values of a Bind message.
public interface BoundArguments {

    int count();

    /// Decodes one value, which can be done only once.
    ///
    /// @param index from 0
    @Nullable Object read(int index, PgType type, Formats formats);
}
