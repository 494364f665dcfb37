package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.partition.PartitionMap;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.BitSet;
import java.util.stream.IntStream;

/// Chooses the inputs of a [Plan.Children] at run time, from the values of parameters and stable
/// functions.
///
/// @param inputs for each position in `map`, the step's input, or -1 if the planner has left the
///   partition out
public record RuntimePruning(PartitionMap map, PartitionFilter filter, int[] inputs) {

    /// Returns the step's inputs for positions in the map, in the step's order.
    public IntStream inputsAt(BitSet positions) {
        return positions.stream().map(at -> inputs[at]).filter(input -> input >= 0).sorted();
    }

    /// Whether a value comes from a subquery or from another step.
    public boolean needsRows() {
        return filter.expressions().stream()
                .anyMatch(value -> ExprTree.contains(value, RuntimePruning::needsRows));
    }

    private static boolean needsRows(Expr node) {
        return node instanceof Expr.SubPlan
                || (node instanceof Expr.Param parameter && parameter.isExecution());
    }
}
