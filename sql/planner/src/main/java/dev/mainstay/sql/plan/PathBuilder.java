package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.EntryUse;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Turns the chosen [Path] into a plan, like PostgreSQL's `createplan.c`. Where a nested loop's
/// right side uses columns of its left side, those become parameters.
final class PathBuilder {

    /// The operator `=` of `bytea`.
    private static final int BYTEA_EQUAL = 1955;

    private final JoinGraph graph;
    private final QueryLevel level;
    private @Nullable Loop around;
    private int childDepth;

    PathBuilder(JoinGraph graph) {
        this.graph = graph;
        this.level = graph.level;
    }

    /// A nested loop whose right side is being built, with the layout of its left row.
    private final class Loop {

        final long tables;
        final RowLayout row;
        final @Nullable Loop outer;
        final Map<Expr, Expr.Param> parameters = new HashMap<>();
        final List<Plan.Assign> assigns = new ArrayList<>();

        Loop(long tables, RowLayout row, @Nullable Loop outer) {
            this.tables = tables;
            this.row = row;
            this.outer = outer;
        }

        /// Resolves an expression against the left rows of this loop and the enclosing loops.
        Expr value(Expr expression) {
            return new SlotResolver(row, null, this::missing).apply(expression);
        }

        private Expr missing(Expr column) {
            var placeholder = level.placeholder(((Expr.Var) column).entry());
            return placeholder == null || isColumn(column, outer)
                    ? parameter(column, outer)
                    : value(placeholder.expression());
        }
    }

    private Expr parameter(Expr column, @Nullable Loop from) {
        long tables = level.bits(column);
        for (var loop = from; loop != null; loop = loop.outer) {
            if (TableSets.contains(loop.tables, tables)) {
                var known = loop.parameters.get(column);
                if (known == null) {
                    int number = level.planning.newParameter();
                    known = new Expr.Param(number, true, column.type(), column.typmod(), 0);
                    loop.parameters.put(column, known);
                    loop.assigns.add(new Plan.Assign(number, loop.value(column)));
                }
                return known;
            }
        }
        throw new IllegalStateException("a column is not there: " + column);
    }

    SlotResolver resolver(RowLayout left, @Nullable RowLayout right) {
        return new SlotResolver(left, right, column -> missing((Expr.Var) column, left, right));
    }

    /// Resolves a column that the inputs lack: as a loop's parameter or, for a placeholder that is
    /// not computed yet, as its expression.
    private Expr missing(Expr.Var column, RowLayout left, @Nullable RowLayout right) {
        var placeholder = level.placeholder(column.entry());
        return placeholder == null || isColumn(column, around)
                ? parameter(column, around)
                : resolver(left, right).apply(placeholder.expression());
    }

    /// Returns whether the left row of one of the loops has the column.
    private static boolean isColumn(Expr column, @Nullable Loop from) {
        for (var loop = from; loop != null; loop = loop.outer) {
            if (loop.row.indexOf(column) >= 0) {
                return true;
            }
        }
        return false;
    }

    PlanDraft build(Path path) {
        var step =
                switch (path) {
                    case Path.Scan scan -> scan(scan);
                    case Path.IndexOr branches -> branches(branches);
                    case Path.Children children -> new ChildPlans(this, children).build();
                    case Path.Join join when !join.mergeKeys().isEmpty() -> merge(join);
                    case Path.Join join -> join.isHash() ? hash(join) : loop(join);
                    case Path.Sorted sorted -> sort(sorted);
                    case Path.Materialized kept -> {
                        var input = build(kept.input());
                        yield input.with(
                                kept.isMemoized()
                                        ? new Plan.Memoize(input.plan(), kept.cost())
                                        : new Plan.Materialize(input.plan(), kept.cost()));
                    }
                    case Path.Deduplicated once -> DistinctPlanner.deduplicate(once, this);
                };
        return level.placeholders().isEmpty() || childDepth > 0
                ? step
                : computed(step, visible(path));
    }

    /// Builds the path of a partition or inheritance child, whose parent computes the placeholders.
    PlanDraft buildChild(Path path) {
        childDepth++;
        var step = build(path);
        childDepth--;
        return step;
    }

    /// Returns the tables whose columns the path's rows have.
    private long visible(Path path) {
        return switch (path) {
            case Path.Scan _, Path.IndexOr _, Path.Children _ -> path.tables();
            case Path.Materialized kept -> visible(kept.input());
            case Path.Deduplicated once -> visible(once.input());
            case Path.Sorted sorted -> visible(sorted.input());
            case Path.Join join ->
                    isLeftOnly(join)
                            ? visible(join.left())
                            : visible(join.left()) | visible(join.right());
        };
    }

    private Query.JoinKind kind(Path.Join join) {
        return join.kind() == Query.JoinKind.SEMI && level.keepsSemiJoinMatches
                ? Query.JoinKind.SEMI_WITH_PARTNER
                : join.kind();
    }

    private boolean isLeftOnly(Path.Join join) {
        return kind(join) == Query.JoinKind.SEMI
                || (join.kind() == Query.JoinKind.ANTI
                        && !graph.producesNulls(join.left(), join.right()));
    }

    /// Adds the placeholders that must be computed as soon as these tables are joined.
    private PlanDraft computed(PlanDraft step, long tables) {
        var columns = new ArrayList<Expr>();
        var expressions = new ArrayList<Expr>();
        for (var placeholder : level.placeholders()) {
            if (TableSets.contains(tables, placeholder.tables())
                    && step.layout().indexOf(placeholder.column()) < 0) {
                columns.add(placeholder.column());
                expressions.add(placeholder.expression());
            }
        }
        return columns.isEmpty() ? step : with(step, columns, expressions);
    }

    /// Adds columns that hold the values of these expressions.
    PlanDraft with(PlanDraft step, List<Expr> columns, List<Expr> expressions) {
        var resolver = resolver(step.layout(), null);
        var all = new ArrayList<>(resolver.all(step.layout().columns()));
        all.addAll(resolver.all(expressions));
        var cost = level.planning.costs.project(step.plan().cost(), all);
        return new PlanDraft(
                new Plan.Project(step.plan(), all, cost),
                step.layout().with(columns),
                step.order());
    }

    private PlanDraft scan(Path.Scan path) {
        var table = path.table();
        var layout = new RowLayout(table.columns);
        if (table.relation == null) {
            return subPlanScan(path, layout);
        }
        var conditions = new ArrayList<>(table.filters);
        conditions.addAll(path.joinClauses());
        if (SystemTableEstimates.isComputed(table.relation)) {
            return new PlanDraft(system(path, table.relation, conditions), layout, List.of());
        }
        var use = path.use();
        if (use != null) {
            conditions.removeAll(new HashSet<>(use.exact()));
            conditions.removeAll(new HashSet<>(use.entries().filters()));
        }
        var filter = condition(conditions, resolver(layout, null));
        int[] columns = attributes(layout);
        return new PlanDraft(
                use == null
                        ? new Plan.SeqScan(
                                table.relation, table.alias(), columns, filter, path.cost())
                        : index(
                                table,
                                use,
                                columns,
                                entries(table, use.entries()),
                                filter,
                                path.cost()),
                layout,
                List.of());
    }

    private PlanDraft branches(Path.IndexOr path) {
        var steps = path.parts().stream().map(this::build).toList();
        var layout = steps.getFirst().layout();
        Plan plan =
                new Plan.Append(
                        steps.stream().map(PlanDraft::plan).toList(), layout.size(), path.cost());
        if (path.mayOverlap()) {
            var key = RowLockPlanner.key(path.table().entry);
            var columns = layout.columns();
            plan =
                    new Plan.Aggregate(
                            plan,
                            resolver(layout, null).all(columns),
                            columns.stream()
                                    .map(column -> column.equals(key) ? BYTEA_EQUAL : 0)
                                    .toList(),
                            List.of(IntStream.range(0, columns.size()).boxed().toList()),
                            List.of(),
                            false,
                            path.cost());
        }
        return filtered(new PlanDraft(plan, layout, List.of()), path.filters(), path.cost());
    }

    private EntryUse entries(BaseTable table, IndexUse.Entries use) {
        var second = use.bitmap();
        int[] key = {Plan.ROW_KEY};
        return new EntryUse(
                use.isIndexOnly(),
                condition(use.filters(), resolver(new RowLayout(table.columns), null)),
                second == null
                        ? null
                        : index(
                                table,
                                second.use(),
                                key,
                                EntryUse.INDEX_ONLY,
                                null,
                                second.cost()));
    }

    private Plan.IndexScan index(
            BaseTable table,
            IndexUse use,
            int[] columns,
            EntryUse entries,
            @Nullable Expr filter,
            Plan.Cost cost) {
        var outside = resolver(RowLayout.EMPTY, null);
        return new Plan.IndexScan(
                Objects.requireNonNull(table.relation),
                table.alias(),
                use.index(),
                columns,
                use.keys().stream().map(key -> key.map(outside::apply)).toList(),
                use.range().stream().map(bound -> bound.map(outside::apply)).toList(),
                use.isBackward(),
                use.isUnique(),
                entries,
                filter,
                cost);
    }

    private Plan system(Path.Scan path, Relation relation, List<Clause> conditions) {
        var table = path.table();
        var layout = new RowLayout(table.columns);
        var outside = resolver(RowLayout.EMPTY, null);
        var pins = new ArrayList<Plan.Pin>();
        for (var clause : conditions) {
            var pin = SystemScanKeys.pin(table, clause);
            if (pin != null) {
                pins.add(new Plan.Pin(pin.attribute(), outside.apply(pin.value())));
            }
        }
        return new Plan.SystemScan(
                relation.oid(),
                relation.name(),
                table.alias(),
                attributes(layout),
                pins,
                condition(conditions, resolver(layout, null)),
                path.cost());
    }

    private static int[] attributes(RowLayout layout) {
        int[] attributes = new int[layout.size()];
        for (int i = 0; i < attributes.length; i++) {
            attributes[i] = ((Expr.Var) layout.columns().get(i)).attribute();
        }
        return attributes;
    }

    private @Nullable Expr condition(List<Clause> clauses, SlotResolver resolver) {
        return Filters.of(clauses, resolver, level);
    }

    /// Builds the scan of a subquery or function: its own plan, its whole-row columns, and a
    /// filter.
    private PlanDraft subPlanScan(Path.Scan path, RowLayout layout) {
        var table = path.table();
        var step = Objects.requireNonNull(table.subPlan);
        var alone = new ArrayList<Plan.Assign>();
        for (var value : table.lateralParameters) {
            if (!assignInLoop(value)) {
                alone.add(value);
            }
        }
        if (!alone.isEmpty()) {
            var one = new Plan.Result(List.of(), null, new Plan.Cost(0, Costs.TUPLE, 1, 0));
            step =
                    step.with(
                            new Plan.NestedLoop(
                                    Query.JoinKind.INNER,
                                    one,
                                    step.plan(),
                                    alone,
                                    null,
                                    step.plan().cost()));
        }
        for (var column : layout.columns()) {
            if (((Expr.Var) column).attribute() == 0) {
                var names = level.member(table.entry).entry().columns();
                var row = new Expr.Row(column.type(), step.layout().columns(), names, 0);
                step = with(step, List.of(column), List.of(row));
            }
        }
        return filtered(step, table.filters, path.cost());
    }

    /// Makes the enclosing loop set a LATERAL parameter. Returns false if the value references no
    /// table.
    private boolean assignInLoop(Plan.Assign value) {
        long tables = level.bits(value.value());
        for (var loop = around; loop != null; loop = loop.outer) {
            if (TableSets.overlap(loop.tables, tables)) {
                loop.assigns.add(new Plan.Assign(value.number(), loop.value(value.value())));
                return true;
            }
        }
        if (tables != 0) {
            throw new IllegalStateException("nothing gives a lateral reference its value");
        }
        return false;
    }

    PlanDraft filtered(PlanDraft step, List<Clause> filters, Plan.Cost cost) {
        var condition = condition(filters, resolver(step.layout(), null));
        return condition == null ? step : step.with(new Plan.Filter(step.plan(), condition, cost));
    }

    private PlanDraft loop(Path.Join path) {
        var left = build(path.left());
        var loop = new Loop(path.left().tables(), left.layout(), around);
        around = loop;
        var right = build(path.right());
        around = loop.outer;
        var condition = condition(path.on(), resolver(left.layout(), right.layout()));
        var plan =
                new Plan.NestedLoop(
                        kind(path),
                        left.plan(),
                        right.plan(),
                        loop.assigns,
                        condition,
                        path.cost());
        return joined(path, plan, left, right);
    }

    private PlanDraft joined(Path.Join path, Plan plan, PlanDraft left, PlanDraft right) {
        var rightColumns = right.layout().columns();
        PlanDraft step;
        if (isLeftOnly(path)) {
            step = new PlanDraft(plan, left.layout(), List.of());
        } else if (path.kind() == Query.JoinKind.ANTI) {
            var nulls = new ArrayList<Expr>(rightColumns.size());
            for (var column : rightColumns) {
                nulls.add(new Expr.Const(column.type(), column.typmod(), null, 0));
            }
            step = with(new PlanDraft(plan, left.layout(), List.of()), rightColumns, nulls);
        } else {
            step = new PlanDraft(plan, left.layout().with(rightColumns), List.of());
        }
        return filtered(step, path.filters(), path.cost());
    }

    private PlanDraft hash(Path.Join path) {
        var left = build(path.left());
        var right = build(path.right());
        var leftKeys = new ArrayList<Expr>();
        var rightKeys = new ArrayList<Expr>();
        var equalities = new ArrayList<Integer>();
        var rest = new ArrayList<Clause>();
        for (var clause : path.on()) {
            if (JoinPaths.isHashable(clause, path.left().tables(), path.right().tables())) {
                var call = (Expr.OperatorCall) clause.expression;
                if (!TableSets.contains(path.left().tables(), clause.left)) {
                    call = Objects.requireNonNull(OperatorFamilies.commuted(call));
                }
                leftKeys.add(resolver(left.layout(), null).apply(call.arguments().getFirst()));
                rightKeys.add(resolver(right.layout(), null).apply(call.arguments().getLast()));
                equalities.add(call.operator());
            } else {
                rest.add(clause);
            }
        }
        var plan =
                new Plan.HashJoin(
                        kind(path),
                        left.plan(),
                        right.plan(),
                        leftKeys,
                        rightKeys,
                        equalities,
                        condition(rest, resolver(left.layout(), right.layout())),
                        false,
                        path.cost());
        return joined(path, plan, left, right);
    }

    private PlanDraft merge(Path.Join path) {
        var left = build(path.left());
        var right = build(path.right());
        var keys = path.mergeKeys();
        var rest = new ArrayList<>(path.on());
        keys.forEach(key -> rest.remove(key.clause()));
        var leftKeys = keys.stream().map(Path.MergeKey::left).toList();
        var rightKeys = keys.stream().map(key -> key.right().expression()).toList();
        var plan =
                new Plan.MergeJoin(
                        kind(path),
                        left.plan(),
                        right.plan(),
                        ExprTree.keys(leftKeys, resolver(left.layout(), null)),
                        resolver(right.layout(), null).all(rightKeys),
                        condition(rest, resolver(left.layout(), right.layout())),
                        path.cost());
        return joined(path, plan, left, right);
    }

    private PlanDraft sort(Path.Sorted path) {
        var input = build(path.input());
        var computed =
                path.keys().stream()
                        .map(Expr.SortKey::expression)
                        .filter(key -> input.layout().indexOf(key) < 0)
                        .toList();
        var ready = computed.isEmpty() ? input : with(input, computed, computed);
        var sort =
                new Plan.Sort(
                        ready.plan(),
                        SortPlanner.resolved(ready, path.keys()),
                        0,
                        null,
                        path.cost());
        // The computed keys must go: above an outer join they would be NULL instead of their value.
        return ready.with(sort).project(input.layout().columns(), level.planning.costs);
    }
}
