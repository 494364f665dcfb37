package dev.mainstay.sql.ddl.dispatch;

import dev.mainstay.sql.analyze.BoundParameters;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.DdlRunner;
import dev.mainstay.sql.ddl.dependency.StoredMeanings;
import dev.mainstay.sql.ddl.index.Reindex;
import dev.mainstay.sql.ddl.table.OnCommitActions;
import dev.mainstay.sql.ddl.table.ViewDdl;
import org.jspecify.annotations.Nullable;

/// The entry point for DDL: runs a statement within its transaction, through [DdlRunner].
public final class DdlExecutor {

    private DdlExecutor() {}

    /// Runs a statement, whose changes later statements of the transaction see. Returns the number
    /// of rows that it wrote from a query, as CREATE TABLE AS does, or -1.
    public static long run(Statement statement, BoundParameters parameters, DdlContext context) {
        boolean runsQuery =
                statement instanceof TableStmt.CreateTableAsStmt
                        || statement instanceof TableStmt.RefreshMatViewStmt;
        return DdlRunner.run(
                context,
                runsQuery,
                ddl ->
                        switch (statement) {
                            case TableStmt.CreateTableAsStmt create ->
                                    new ViewDdl(ddl).create(create, parameters);
                            case PreparableStmt.UpdateStmt update ->
                                    new CatalogUpdateDdl(ddl).run(update, parameters);
                            default -> {
                                long rows = new DdlDispatcher(ddl).run(statement);
                                new StoredMeanings(ddl).keep();
                                yield rows;
                            }
                        });
    }

    /// Runs the ON COMMIT actions of temporary tables. Call it before the commit.
    public static void runOnCommitActions(DdlContext context) {
        DdlRunner.run(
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
        DdlRunner.run(
                context,
                ddl -> {
                    new Reindex(ddl).run(table, index);
                    return -1;
                });
    }

    /// Runs CLUSTER or VACUUM FULL on a table: see [Reindex#compact].
    public static void compact(int table, @Nullable String clustered, DdlContext context) {
        DdlRunner.run(
                context,
                ddl -> {
                    new Reindex(ddl).compact(table, clustered);
                    return -1;
                });
    }
}
