/// The output of the planner and the input of the executor: a [Plan] is an immutable tree of steps.
/// [PlanTree] walks it. An [IndexCondition] bounds an index scan, and [TidLookup] makes a scan by
/// `ctid` look like one. [RuntimePruning] chooses partitions by a [PartitionFilter].
/// [OpenRelations] tells which relations a running plan keeps DDL away from.
@NullMarked
package dev.mainstay.sql.plan.tree;

import org.jspecify.annotations.NullMarked;
