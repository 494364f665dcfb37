package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a statement that writes: INSERT, UPDATE, DELETE, MERGE, or any statement with one of
/// them in its WITH clause.
///
/// The first call of [#next] runs the whole statement, with its foreign key checks and AFTER
/// triggers, and stores the result. A reader that stops early therefore cannot leave half of the
/// statement undone. PostgreSQL does the same for its portals of RETURNING and of writing CTEs.
final class CompletedRows implements Rows.Once {

    private final Rows root;
    private final boolean hasColumns;
    private final List<Integer> writingCtes;
    private final Execution execution;

    /// The result. Rows without columns are only counted.
    private @Nullable RowStore store;

    private RowStore.@Nullable Reader reader;
    private long emptyRows;
    private boolean hasRun;

    /// @param writingCtes the numbers of the sub-plans that write
    CompletedRows(Plan root, List<Integer> writingCtes, Execution execution) {
        this.root = execution.open(root);
        this.hasColumns = root.width() > 0;
        this.writingCtes = writingCtes;
        this.execution = execution;
        if (!writingCtes.isEmpty()) {
            execution.deferActions();
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasRun) {
            hasRun = true;
            run();
        }
        if (reader != null) {
            return reader.next();
        }
        return emptyRows-- > 0 ? Evaluator.NO_ROW : null;
    }

    private void run() {
        store = hasColumns ? new RowStore(execution.memory().work()) : null;
        long count = 0;
        for (var row = root.next(); row != null; row = root.next()) {
            execution.checkCancelled();
            count++;
            if (store != null) {
                store.add(row);
            }
        }
        // PostgreSQL finishes the last CTE first. A CTE that another reads runs with its reader.
        for (int plan : writingCtes.reversed()) {
            MaterializeRows.ofCte(plan, execution).finish();
        }
        execution.runDeferredActions();
        root.close();
        emptyRows = count;
        reader = store == null ? null : store.read();
    }

    @Override
    public void close() {
        root.close();
        if (store != null) {
            store.close();
        }
    }
}
