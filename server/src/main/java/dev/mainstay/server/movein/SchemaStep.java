package dev.mainstay.server.movein;

import java.util.Locale;

/// The statements that create one object on the target.
///
/// @param kind as pg_dump names it, such as `FK CONSTRAINT`
/// @param name with its schema, if it has one; `--leave-out` takes this name
/// @param isOptional whether the move may go on if the target refuses the statements
record SchemaStep(String kind, String name, String sql, boolean isOptional) {
    /// Returns the kind and the name. The SQL is never shown, because it may hold a password.
    @Override
    public String toString() {
        return kind.toLowerCase(Locale.ROOT) + " " + name;
    }
}
