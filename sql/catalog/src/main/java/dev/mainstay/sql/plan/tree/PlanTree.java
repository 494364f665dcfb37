package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.query.Expr;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Walks plans, one level at a time.
public final class PlanTree {

    private PlanTree() {}

    /// Returns a step's inputs, without the plans of subqueries and common table expressions.
    public static List<Plan> inputs(Plan plan) {
        return switch (plan) {
            case Plan.SeqScan _,
                    Plan.IndexScan _,
                    Plan.SystemScan _,
                    Plan.FunctionScan _,
                    Plan.ValuesScan _,
                    Plan.CteScan _,
                    Plan.WorkTableScan _,
                    Plan.Result _ ->
                    List.of();
            case Plan.Project p -> List.of(p.input());
            case Plan.ProjectSet p -> List.of(p.input());
            case Plan.OneTimeFilter p -> List.of(p.input());
            case Plan.Filter p -> List.of(p.input());
            case Plan.NestedLoop p -> List.of(p.left(), p.right());
            case Plan.HashJoin p -> List.of(p.left(), p.right());
            case Plan.MergeJoin p -> List.of(p.left(), p.right());
            case Plan.MergeAppend p -> p.inputs();
            case Plan.Sort p -> List.of(p.input());
            case Plan.Limit p -> List.of(p.input());
            case Plan.Unique p -> List.of(p.input());
            case Plan.Aggregate p -> List.of(p.input());
            case Plan.WindowAgg p -> List.of(p.input());
            case Plan.Append p -> p.inputs();
            case Plan.Children p -> p.inputs();
            case Plan.SetOp p -> List.of(p.left(), p.right());
            case Plan.RecursiveUnion p -> List.of(p.first(), p.next());
            case Plan.Memoize p -> List.of(p.input());
            case Plan.Materialize p -> List.of(p.input());
            case Plan.LockRows p -> List.of(p.input());
            case Plan.Modify p -> List.of(p.input());
        };
    }

    /// Visits the expressions of one step, without those of its inputs and of its table's rules.
    public static void expressions(Plan plan, Consumer<Expr> to) {
        switch (plan) {
            case Plan.SeqScan p -> visit(p.filter(), to);
            case Plan.IndexScan p -> index(p, to);
            case Plan.SystemScan p -> {
                p.pins().forEach(pin -> to.accept(pin.value()));
                visit(p.filter(), to);
            }
            case Plan.FunctionScan p -> p.calls().forEach(to);
            case Plan.ValuesScan p -> p.rows().forEach(row -> row.forEach(to));
            case Plan.Result p -> {
                p.expressions().forEach(to);
                visit(p.condition(), to);
            }
            case Plan.Project p -> p.expressions().forEach(to);
            case Plan.ProjectSet p -> p.expressions().forEach(to);
            case Plan.OneTimeFilter p -> to.accept(p.condition());
            case Plan.Filter p -> to.accept(p.condition());
            case Plan.Sort p -> {
                keys(p.keys(), to);
                visit(p.top(), to);
            }
            case Plan.Limit p -> {
                visit(p.offset(), to);
                visit(p.limit(), to);
                keys(p.ties(), to);
            }
            case Plan.CteScan _,
                    Plan.WorkTableScan _,
                    Plan.Unique _,
                    Plan.Append _,
                    Plan.SetOp _,
                    Plan.RecursiveUnion _,
                    Plan.LockRows _,
                    Plan.Memoize _,
                    Plan.Materialize _ -> {}
            case Plan.NestedLoop p -> {
                p.parameters().forEach(parameter -> to.accept(parameter.value()));
                visit(p.condition(), to);
            }
            case Plan.HashJoin p -> {
                p.leftKeys().forEach(to);
                p.rightKeys().forEach(to);
                visit(p.condition(), to);
            }
            case Plan.MergeJoin p -> {
                keys(p.leftKeys(), to);
                p.rightKeys().forEach(to);
                visit(p.condition(), to);
            }
            case Plan.MergeAppend p -> keys(p.keys(), to);
            case Plan.Children p -> {
                keys(p.keys(), to);
                if (p.pruning() != null) {
                    p.pruning().filter().expressions().forEach(to);
                }
            }
            case Plan.Aggregate p -> {
                p.keys().forEach(to);
                p.aggregates().forEach(to);
            }
            case Plan.WindowAgg p -> {
                keys(p.partitionBy(), to);
                keys(p.orderBy(), to);
                visit(p.frame().startOffset(), to);
                visit(p.frame().endOffset(), to);
                visit(p.runCondition(), to);
                p.calls().forEach(to);
            }
            case Plan.Modify p -> modify(p, to);
        }
    }

    private static void index(Plan.IndexScan scan, Consumer<Expr> to) {
        scan.keys().forEach(key -> key.expressions().forEach(to));
        scan.range().forEach(bound -> bound.expressions().forEach(to));
        visit(scan.entries().filter(), to);
        visit(scan.filter(), to);
        var bitmap = scan.entries().bitmap();
        if (bitmap != null) {
            index(bitmap, to);
        }
    }

    private static void modify(Plan.Modify modify, Consumer<Expr> to) {
        modify.values().forEach(to);
        if (modify.conflict() != null) {
            modify.conflict().values().forEach(to);
            visit(modify.conflict().condition(), to);
        }
        modify.returning().forEach(to);
        for (var step : modify.steps()) {
            visit(step.condition(), to);
            step.values().forEach(to);
        }
    }

    private static void keys(List<Expr.SortKey> keys, Consumer<Expr> to) {
        keys.forEach(key -> to.accept(key.expression()));
    }

    private static void visit(@Nullable Expr expression, Consumer<Expr> to) {
        if (expression != null) {
            to.accept(expression);
        }
    }
}
