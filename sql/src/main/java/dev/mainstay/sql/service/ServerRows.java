package dev.mainstay.sql.service;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Rows of system relations that only the node or the session can know, as `pg_stat_activity`,
/// `pg_locks`, `pg_prepared_statements` and `pg_cursors`.
public interface ServerRows {

    /// A row has its values by column name, as their types want them; a column that is not named is
    /// null. Empty for a relation that it does not know.
    List<Map<String, @Nullable Object>> rows(String relation);
}
