package dev.mainstay.sql.plan;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.plan.tree.EntryUse;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.RuntimePruning;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Oids;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;

/// Turns a [Path.Children] into a plan. The children's paths have the column numbers of the table
/// that the query names, and their scans get the numbers of the tables that they read.
final class ChildPlans {
    private final PathBuilder builder;
    private final Path.Children path;
    private final Costs costs;

    ChildPlans(PathBuilder builder, Path.Children path) {
        this.builder = builder;
        this.path = path;
        costs = path.table().level.planning.costs;
    }

    /// Returns the whole row of the named table as an expression over its columns. The whole row of
    /// a child has another type.
    static Expr.Row wholeRow(BaseTable table, Expr whole) {
        var relation = requireNonNull(table.relation);
        var fields =
                relation.columns().stream()
                        .map(column ->
                                column.isDropped()
                                        ? new Expr.Const(Oids.VOID, -1, null, 0)
                                        : IndexExpressions.column(table, relation, column.number()))
                        .toList();
        return new Expr.Row(
                whole.type(),
                fields,
                relation.columns().stream()
                        .map(column -> column.isDropped() ? "" : column.name())
                        .toList(),
                0);
    }

    PlanDraft build() {
        var all = new LinkedHashSet<>(path.columns());
        path.mergeKeys().forEach(key -> all.add(key.expression()));
        var layout = new RowLayout(List.copyOf(all));
        var inputs = path.parts().stream().map(part -> input(part, layout)).toList();
        // The computed keys must go: above an outer join they would be NULL instead of their value.
        var step =
                new PlanDraft(combined(inputs, layout), layout, List.of())
                        .project(path.columns(), costs);
        for (var column : path.table().columns) {
            if (step.layout().indexOf(column) < 0) {
                step = builder.with(step, List.of(column), List.of(wholeRow(path.table(), column)));
            }
        }
        return step;
    }

    private Plan input(Path.ChildPath part, RowLayout layout) {
        Interrupts.check();
        var step = builder.buildChild(part.path());
        if (part.path().requiredOuter() == 0) {
            step = builder.filtered(step, path.applied(), step.plan().cost());
        }
        var input = step.plan();
        if (!step.layout().columns().equals(layout.columns())) {
            input =
                    new Plan.Project(
                            input,
                            builder.resolver(step.layout(), null).all(layout.columns()),
                            input.cost());
        }
        return part.numbers().isIdentity() ? input : renumbered(input, part);
    }

    private Plan combined(List<Plan> inputs, RowLayout layout) {
        if (inputs.isEmpty()) {
            var nulls =
                    ExprTree.map(
                            layout.columns(),
                            column -> new Expr.Const(column.type(), column.typmod(), null, 0));
            return new Plan.Result(nulls, Simplifier.FALSE, path.cost());
        }
        if (inputs.size() == 1) {
            return inputs.getFirst();
        }
        var pruning = path.pruning();
        return new Plan.Children(
                inputs,
                ExprTree.keys(path.mergeKeys(), builder.resolver(layout, null)),
                pruning == null
                        ? null
                        : new RuntimePruning(
                                pruning.map(),
                                pruning.filter().map(builder.resolver(RowLayout.EMPTY, null)),
                                pruning.inputs()),
                layout.size(),
                path.cost());
    }

    private static Plan renumbered(Plan plan, Path.ChildPath part) {
        return switch (plan) {
            case Plan.SeqScan p ->
                    new Plan.SeqScan(
                            part.stored(),
                            p.alias(),
                            part.numbers().inChild(p.columns()),
                            p.filter(),
                            p.cost());
            case Plan.IndexScan p -> renumbered(p, part);
            case Plan.Project p ->
                    new Plan.Project(renumbered(p.input(), part), p.expressions(), p.cost());
            case Plan.Filter p ->
                    new Plan.Filter(renumbered(p.input(), part), p.condition(), p.cost());
            case Plan.Sort p -> p.withInput(renumbered(p.input(), part));
            case Plan.Append p ->
                    new Plan.Append(
                            p.inputs().stream().map(input -> renumbered(input, part)).toList(),
                            p.width(),
                            p.cost());
            case Plan.Aggregate p -> p.withInput(renumbered(p.input(), part));
            default -> throw new AssertionError("no step of a scan: " + plan.getClass());
        };
    }

    private static Plan.IndexScan renumbered(Plan.IndexScan p, Path.ChildPath part) {
        var bitmap = p.entries().bitmap();
        var entries =
                new EntryUse(
                        p.entries().isIndexOnly(),
                        p.entries().filter(),
                        bitmap == null ? null : renumbered(bitmap, part));
        return p.with()
                .table(part.stored())
                .index(Objects.requireNonNullElse(part.stored().index(p.index().oid()), p.index()))
                .columns(part.numbers().inChild(p.columns()))
                .entries(entries)
                .build();
    }
}
