/// Parallel scans: an aggregate or a top-N sort runs by key ranges, on several threads and nodes.
/// Start at [GatherRows].
///
/// - The decision: [ParallelPlanner], [FragmentSafety].
/// - Running ranges: [GatherRows], [RangeQueue], [RangeRun], [FragmentSteps], [WorkerEnv].
/// - For DDL: [MaintenanceWorkers].
/// - Other nodes: [RangeRequest], [PlanTuples], [RangeServer].
@NullMarked
package dev.mainstay.sql.execute.parallel;

import org.jspecify.annotations.NullMarked;
