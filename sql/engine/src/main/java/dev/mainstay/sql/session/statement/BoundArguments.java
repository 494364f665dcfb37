package dev.mainstay.sql.session.statement;

import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import org.jspecify.annotations.Nullable;

/// The parameter values of a Bind message.
public interface BoundArguments {

    int count();

    /// Whether [#read] may be called several times for a value.
    default boolean isRepeatable() {
        return true;
    }

    /// Decodes one value.
    ///
    /// @param index from 0
    @Nullable Object read(int index, PgType type, Formats formats);
}
