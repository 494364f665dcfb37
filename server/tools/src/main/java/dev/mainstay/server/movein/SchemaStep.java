package dev.mainstay.server.movein;

import java.util.Locale;

/// The statements that create one object on the target.
///
/// @param kind as pg_dump names it, such as `FK CONSTRAINT`
/// @param name with its schema, if it has one; `--leave-out` takes this name
record SchemaStep(String kind, String name, String sql) {
    /// Returns the kind and the name, as the report shows them.
    @Override
    public String toString() {
        return kind.toLowerCase(Locale.ROOT) + " " + name;
    }
}
