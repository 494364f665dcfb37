package dev.mainstay.sql.service;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Supplies the rows of system views that only the node or the session knows, such as
/// `pg_stat_activity`, `pg_locks`, `pg_prepared_statements` and `pg_cursors`.
public interface ServerRows {

    /// Returns a view's rows as maps from column name to value; a missing column is null. Empty for
    /// an unknown view.
    List<Map<String, @Nullable Object>> rows(String relation);

    /// Returns the rows of all members that the current user may see in a view `ha.statement_*`.
    Iterator<Map<String, @Nullable Object>> statementRows(MemberRequest.StatementDetails request);

    /// Makes the row of the current database in `pg_stat_database` count from now on.
    void resetDatabaseCounters();

    /// Describes the background jobs of these members that keep failing or are stuck, and the
    /// problems that their jobs have found.
    List<String> jobProblems(List<String> members);
}
