package dev.mainstay.sql.table;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.TableAccess;
import dev.mainstay.sql.plan.tree.Fragment;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.table.scan.IndexScan;
import dev.mainstay.sql.table.scan.ScanSource;
import dev.mainstay.sql.table.scan.TableScan;
import dev.mainstay.sql.table.statistics.TableCounts;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.RelationCounts;
import dev.mainstay.statemachine.mvcc.KeyRange;

/// The tables as one range of a parallel scan reads them: in a committed state, and without the
/// session's transaction, which has taken the locks. Belongs to one thread.
///
/// @param own the counters of the transaction
/// @param divided the scan that reads only `range`
record CommittedTables(
        StoredTables tables,
        PastState state,
        TableCounts counts,
        RelationCounts own,
        Plan divided,
        KeyRange range)
        implements TableAccess {

    @Override
    public Rows scan(Plan.SeqScan plan, Execution execution) {
        return new TableScan(
                plan,
                source(plan, execution),
                execution,
                counts.of(plan.table().oid(), own),
                !isDivided(plan));
    }

    @Override
    public Rows scan(Plan.IndexScan plan, Execution execution) {
        return new IndexScan(
                plan,
                source(plan, execution),
                execution,
                counts.of(plan.index().oid(), own),
                !isDivided(plan),
                null);
    }

    @SuppressWarnings("ReferenceEquality") // a self-join has equal scans
    private boolean isDivided(Plan scan) {
        return scan == divided;
    }

    private ScanSource source(Plan scan, Execution execution) {
        return ScanSource.ofCommitted(
                tables.layout(Fragment.table(scan), execution),
                state,
                isDivided(scan) ? range : null);
    }

    @Override
    public Rows lock(Plan.LockRows plan, Execution execution) {
        return NONE.lock(plan, execution);
    }

    @Override
    public Rows modify(Plan.Modify plan, Execution execution) {
        return NONE.modify(plan, execution);
    }
}
