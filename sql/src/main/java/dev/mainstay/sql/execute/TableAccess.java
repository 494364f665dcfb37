package dev.mainstay.sql.execute;

import dev.mainstay.sql.plan.tree.Plan;

/// Reads and writes stored tables. Inputs are opened by [Execution#open]; filters and values are
/// compiled by `Expressions`.
public interface TableAccess {

    /// For what runs without tables.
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
