package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.CatalogChangedException;
import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.txn.Transaction;
import java.util.function.ToLongFunction;

/// Gives work on the catalog its [DdlStatement], and restarts the work when it has to.
public final class DdlRunner {

    private DdlRunner() {}

    /// Runs work on the catalog, and restarts it if concurrent DDL got in between.
    public static long run(DdlContext context, ToLongFunction<DdlStatement> work) {
        return run(context, false, work);
    }

    /// DDL changes the newest definitions at every isolation level. So if a fixed snapshot is out
    /// of date, the work runs under a snapshot of its own.
    ///
    /// @param runsQuery whether the work stores a query's rows, which must be those of the snapshot
    public static long run(
            DdlContext context, boolean runsQuery, ToLongFunction<DdlStatement> work) {
        var transaction = context.transaction();
        try {
            return attempt(context, transaction.tables().isSnapshotReplaceable(), runsQuery, work);
        } catch (CatalogChangedException _) {
            if (runsQuery) {
                throw StatementErrors.concurrentUpdate();
            }
        }
        context.catalog().noteDdlAfterSnapshot(transaction);
        long rows =
                transaction
                        .snapshots()
                        .current()
                        .call(() -> {
                            takeSnapshot(transaction);
                            return attempt(context, true, runsQuery, work);
                        });
        transaction.nextCommand();
        return rows;
    }

    private static void takeSnapshot(Transaction transaction) {
        transaction.tables().deferSnapshot();
        transaction.beginStatement(true);
    }

    /// @param mayRestart whether to go on with a new snapshot after a [CatalogChangedException]
    private static long attempt(
            DdlContext context,
            boolean mayRestart,
            boolean runsQuery,
            ToLongFunction<DdlStatement> work) {
        var transaction = context.transaction();
        int mark = transaction.savepoints().mark();

        while (true) {
            // A new snapshot makes the transaction forget a request to end its waits for locks.
            Interrupts.check();
            var path = context.env().catalog();
            var before =
                    context.catalog()
                            .current(transaction, context.transactions())
                            .withSearchPath(path.searchPath(), path.creationNamespace());
            var editor =
                    new CatalogEditor(
                            context.transactions(), transaction, context.catalog(), before);
            // A query that must keep its snapshot would get 40001 in place of "already exists".
            if (mayRestart || !runsQuery) {
                editor.restartAtNewerName();
            }
            var ddl = new DdlStatement(context, editor);

            try {
                long rows = work.applyAsLong(ddl);
                transaction.savepoints().release(mark);
                transaction.nextCommand();
                ddl.sendNotices();
                return rows;
            } catch (SqlException e) {
                ddl.sendNotices();
                throw e;
            } catch (CatalogChangedException e) {
                transaction.savepoints().restartAt(mark);
                if (!mayRestart) {
                    transaction.savepoints().release(mark);
                    throw e;
                }
                takeSnapshot(transaction);
            }
        }
    }
}
