package dev.mainstay.sql.session.service;

import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.StoredStatistics;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.StatisticsEditor;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.UnaryOperator;

/// Stores the statistics that a session's functions restore or clear.
record SessionStatisticsEditor(SessionContext context) implements StatisticsEditor {

    private static final Instant EPOCH = Instant.parse("2000-01-01T00:00:00Z");

    @Override
    public void update(Relation table, UnaryOperator<TableStatistics> change) {
        if ("on".equals(context.env.setting("transaction_read_only"))
                || context.env.catalog().pastRevision() != 0) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot modify statistics in a read-only transaction");
        }
        context.env.beforeEffect();
        var transactions = context.node.transactions();
        var transaction = context.transaction();
        transaction
                .tables()
                .lock(table.oid(), TableLockMode.SHARE_UPDATE_EXCLUSIVE, LockWait.BLOCK);
        if (transaction.getNewest(transaction.descriptorKey(table.oid())) == null) {
            throw ObjectErrors.noRelation(table.name());
        }
        var newest = StoredStatistics.newest(table.oid(), transaction);
        // No storage has the number -1, so automatic ANALYZE treats the rows as new.
        var before =
                newest != null
                        ? newest
                        : new TableStatistics(table.oid(), -1, 0, List.of()).withStorage(-1);
        var after = change.apply(before);
        if (!after.equals(before)) {
            // Caches tell the versions of a table's statistics apart by their time.
            long time =
                    Math.max(
                            before.analyzed() + 1, ChronoUnit.MICROS.between(EPOCH, Instant.now()));
            new CatalogEditor(
                            transactions,
                            transaction,
                            context.catalog,
                            context.catalog.snapshot(transaction))
                    .put(after.withAnalyzed(time));
        }
    }
}
