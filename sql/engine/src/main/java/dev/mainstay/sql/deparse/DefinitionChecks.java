package dev.mainstay.sql.deparse;

import dev.mainstay.sql.function.Procedure;

/// Learns what a new definition uses, while the [Deparser] writes its text.
public interface DefinitionChecks {

    DefinitionChecks NONE = new DefinitionChecks() {};

    default void call(Procedure function) {}

    /// Is told of each conversion between two types, whether the text shows it or not.
    default void conversion(int source, int target) {}
}
