package dev.mainstay.sql.table.statistics;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.txn.RelationCounts.Kind;

/// Counts the searches that are no step of a plan: those of foreign keys, exclusion constraints, ON
/// CONFLICT and subscriptions. An operator drops an index whose `idx_scan` is 0, so every search
/// must count. As in PostgreSQL, the uniqueness check of a plain write is no search.
public final class ImplicitScans {

    private ImplicitScans() {}

    public static void count(Index index, long rows, Execution execution) {
        count(index.oid(), Kind.FETCHED, rows, execution);
    }

    public static void count(Relation table, long rows, Execution execution) {
        count(table.oid(), Kind.READ, rows, execution);
    }

    private static void count(int relation, Kind kind, long rows, Execution execution) {
        var transaction = execution.transaction();
        if (!transaction.dryRun.isRunning()) {
            var env = execution.env();
            env.engine()
                    .activity()
                    .countScan(relation, transaction.counts, kind, rows, env.statementMicros());
        }
    }
}
