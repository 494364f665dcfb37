/// The executor's contracts: streams of [Rows], compiled expressions ([Evaluator]), and the
/// [Execution] that holds the state of one running statement. One thread runs a statement.
///
/// Start at `execute.node.Executor`, which opens a plan as a tree of nodes. `execute.expression`
/// compiles expressions, and `execute.store` keeps rows in memory and in temporary files.
///
/// The executor leaves these packages for scans, row locks and writes of stored tables: it asks
/// [TableAccess] for those nodes, which `sql.table` implements. A node that locks or writes is in
/// turn fed by the executor, since it opens its input through [Execution#open]. An UPDATE therefore
/// runs as `CompletedRows` (here), which pulls from `table.modify.ModifiedRows`, which pulls from
/// its input: joins and filters (here) over a `table.scan.IndexScan`.
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.execute;

import org.jspecify.annotations.NullMarked;
