package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.TableStatistics;
import java.util.function.UnaryOperator;

/// Changes a table's statistics within the session's transaction.
public interface StatisticsEditor {

    /// Locks the table as ANALYZE does, and stores what `change` makes of its newest statistics. A
    /// table without statistics has an unknown number of rows and no columns.
    void update(Relation table, UnaryOperator<TableStatistics> change);
}
