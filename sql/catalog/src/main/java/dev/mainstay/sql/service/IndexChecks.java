package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;

/// Compares indexes with their tables, for the extension `amcheck`.
public interface IndexChecks {

    /// Throws XX002 if an index has an entry for which no row accounts. Reads the statement's
    /// snapshot, so writers cause no false alarm.
    ///
    /// @param isComplete whether to compute each row's entries too, and throw XX001 if one is
    ///   missing
    void check(Relation table, Index index, boolean isComplete);
}
