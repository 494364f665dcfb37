package dev.mainstay.sql.execute;

import dev.mainstay.sql.plan.tree.Plan;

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
}
