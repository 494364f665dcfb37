package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.stream.Stream;

/// Finds the tables and indexes that PostgreSQL's executor would keep open while it runs a plan. A
/// session's own DDL is refused on these relations.
public final class OpenRelations {

    private OpenRelations() {}

    /// Returns whether a plan scans a table or an index, or prunes a table's partitions as it runs.
    public static boolean contains(Plan.Statement plan, int relation) {
        return steps(plan).anyMatch(step -> opens(step, relation));
    }

    private static boolean opens(Plan step, int relation) {
        return switch (step) {
            case Plan.SeqScan scan -> scan.table().oid() == relation;
            case Plan.IndexScan scan ->
                    scan.table().oid() == relation || scan.index().oid() == relation;
            case Plan.Children children ->
                    children.pruning() != null
                            && !usesArguments(children.pruning())
                            && scansPartitionOf(children, relation);
            default -> false;
        };
    }

    /// PostgreSQL usually plans for the values of arguments and variables, and prunes then.
    private static boolean usesArguments(RuntimePruning pruning) {
        return pruning.filter().expressions().stream()
                .anyMatch(value ->
                        ExprTree.contains(
                                value,
                                part -> part instanceof Expr.Param param && !param.isExecution()));
    }

    private static boolean scansPartitionOf(Plan root, int parent) {
        return steps(root)
                .filter(step -> step instanceof Plan.SeqScan || step instanceof Plan.IndexScan)
                .anyMatch(scan -> Fragment.table(scan).inheritance().parents().contains(parent));
    }

    private static Stream<Plan> steps(Plan.Statement plan) {
        return Stream.concat(Stream.of(plan.root()), plan.subPlans().stream())
                .flatMap(OpenRelations::steps);
    }

    private static Stream<Plan> steps(Plan root) {
        return Stream.concat(
                Stream.of(root), PlanTree.inputs(root).stream().flatMap(OpenRelations::steps));
    }
}
