package dev.mainstay.sql.ddl;

import dev.mainstay.sql.analyze.BoundParameters;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.catalog.CatalogChangedException;
import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.Transaction;
import java.util.HashMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The entry point for DDL: runs a statement within its transaction, and restarts it if concurrent
/// DDL got in between.
public final class DdlExecutor {

    private DdlExecutor() {}

    /// Runs a statement, whose changes later statements of the transaction see. Returns the number
    /// of rows that it wrote from a query, as CREATE TABLE AS does, or -1.
    public static long run(Statement statement, BoundParameters parameters, DdlContext context) {
        boolean runsQuery =
                statement instanceof TableStmt.CreateTableAsStmt
                        || statement instanceof TableStmt.RefreshMatViewStmt;
        return run(
                context,
                runsQuery,
                ddl ->
                        switch (statement) {
                            case TableStmt.CreateTableAsStmt create ->
                                    new ViewDdl(ddl).create(create, parameters);
                            case PreparableStmt.UpdateStmt update ->
                                    new CatalogUpdateDdl(ddl).run(update, parameters);
                            default -> {
                                var before = ddl.view();
                                long rows = new DdlDispatcher(ddl).run(statement);
                                new FunctionIndexes(ddl).followCasts(before);
                                yield rows;
                            }
                        });
    }

    /// Runs the ON COMMIT actions of temporary tables. Call it before the commit.
    public static void runOnCommitActions(DdlContext context) {
        run(
                context,
                ddl -> {
                    new OnCommitActions(ddl).run();
                    return -1;
                });
    }

    /// Rebuilds the indexes of a table.
    ///
    /// @param index the name of the only index to build; null for all
    public static void reindex(int table, @Nullable String index, DdlContext context) {
        run(
                context,
                ddl -> {
                    new Reindex(ddl).run(table, index);
                    return -1;
                });
    }

    /// Runs CLUSTER or VACUUM FULL on a table: see [Reindex#compact].
    public static void compact(int table, @Nullable String clustered, DdlContext context) {
        run(
                context,
                ddl -> {
                    new Reindex(ddl).compact(table, clustered);
                    return -1;
                });
    }

    /// Runs work on the catalog, and restarts it if concurrent DDL got in between.
    static long run(DdlContext context, ToLongFunction<DdlStatement> work) {
        return run(context, false, work);
    }

    /// DDL changes the newest definitions at every isolation level. So if a fixed snapshot is out
    /// of date, the work runs under a snapshot of its own.
    ///
    /// @param runsQuery whether the work stores a query's rows, which must be those of the snapshot
    private static long run(
            DdlContext context, boolean runsQuery, ToLongFunction<DdlStatement> work) {
        var transaction = context.transaction();
        try {
            return attempt(context, transaction.tables().isSnapshotReplaceable(), work);
        } catch (CatalogChangedException _) {
            if (runsQuery) {
                throw new SqlException(
                        SqlState.T_R_SERIALIZATION_FAILURE,
                        "could not serialize access due to concurrent update");
            }
        }
        context.catalog().noteDdlAfterSnapshot(transaction);
        long rows =
                transaction
                        .snapshots()
                        .current()
                        .call(() -> {
                            takeSnapshot(transaction);
                            return attempt(context, true, work);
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
            DdlContext context, boolean mayRestart, ToLongFunction<DdlStatement> work) {
        var transaction = context.transaction();
        int mark = transaction.mark();
        var failedRebuilds = new HashMap<Integer, String>();
        while (true) {
            var path = context.env().catalog();
            var before =
                    context.catalog()
                            .current(transaction, context.transactions())
                            .withSearchPath(path.searchPath(), path.creationNamespace());
            var editor =
                    new CatalogEditor(
                            context.transactions(), transaction, context.catalog(), before);
            var ddl = new DdlStatement(context, editor);
            ddl.failedRebuilds.putAll(failedRebuilds);
            try {
                long rows = work.applyAsLong(ddl);
                transaction.release(mark);
                transaction.nextCommand();
                ddl.sendNotices();
                return rows;
            } catch (SqlException e) {
                ddl.sendNotices();
                throw e;
            } catch (FunctionIndexes.RebuildFailure e) {
                transaction.restartAt(mark);
                failedRebuilds.put(e.index, String.valueOf(e.getMessage()));
            } catch (CatalogChangedException e) {
                transaction.restartAt(mark);
                if (!mayRestart) {
                    transaction.release(mark);
                    throw e;
                }
                takeSnapshot(transaction);
            }
        }
    }
}
