package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.partition.PartitionMap;

/// Chooses the inputs of a [Plan.Children] whenever that step starts, from the values that
/// parameters and stable functions have then.
///
/// @param inputs for each position in `map`, the step's input, or -1 if the planner has left the
///   partition out
public record RuntimePruning(PartitionMap map, PartitionFilter filter, int[] inputs) {}
