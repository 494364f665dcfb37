package dev.mainstay.sql.execute;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.RelationCounts;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.List;

/// Creates the executor nodes that scan, lock and write stored tables; `table.StoredTables`
/// implements it. Those nodes call back into the executor: they open their inputs with
/// [Execution#open], and compile filters and values with `Evaluators`.
public interface TableAccess {

    /// For executions that touch no table.
    TableAccess NONE =
            new TableAccess() {
                @Override
                public Rows scan(Plan.SeqScan plan, Execution execution) {
                    throw new AssertionError("no tables here: " + plan.alias());
                }

                @Override
                public Rows scan(Plan.IndexScan plan, Execution execution) {
                    throw new AssertionError("no tables here: " + plan.alias());
                }

                @Override
                public Rows lock(Plan.LockRows plan, Execution execution) {
                    throw new AssertionError("no tables here");
                }

                @Override
                public Rows modify(Plan.Modify plan, Execution execution) {
                    throw new AssertionError("no tables here: " + plan.alias());
                }
            };

    Rows scan(Plan.SeqScan plan, Execution execution);

    Rows scan(Plan.IndexScan plan, Execution execution);

    Rows lock(Plan.LockRows plan, Execution execution);

    Rows modify(Plan.Modify plan, Execution execution);

    /// Returns whether a scan would read only committed rows of the statement's snapshot, and add
    /// nothing to the read set. Other threads can then read the same rows through [#at].
    default boolean isShareable(Plan scan, Execution execution) {
        return false;
    }

    /// Takes the locks of a shareable scan, and divides its keys into at most `count` ranges in key
    /// order. Returns none if the keys are not one range.
    default List<KeyRange> split(Plan scan, int count, Execution execution) {
        throw new AssertionError("no tables here");
    }

    /// Returns the tables of a database as they are in a committed state, for reading on any
    /// thread.
    ///
    /// @param own counts the rows that are read, for the transaction
    /// @param divided the scan that reads only `range`
    default TableAccess at(
            PastState state, int database, RelationCounts own, Plan divided, KeyRange range) {
        throw new AssertionError("no tables here");
    }
}
