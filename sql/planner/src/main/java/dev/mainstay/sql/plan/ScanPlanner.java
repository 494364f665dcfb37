package dev.mainstay.sql.plan;

import dev.mainstay.sql.access.SecurityBarriers;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Plans the range entries that are no tables: subqueries, functions, VALUES and CTEs, as in
/// PostgreSQL's `allpaths.c`.
final class ScanPlanner {

    private static final double FUNCTION_ROWS = 100;

    private final QueryLevel level;

    ScanPlanner(QueryLevel level) {
        this.level = level;
    }

    /// Returns the columns of other entries that this entry references laterally.
    List<Expr> lateralReferences(int entry) {
        var member = level.member(entry);
        var asked = new ArrayList<Expr>();
        switch (member.entry()) {
            // Also a subquery without LATERAL: it may lie inside a merged one that had it.
            case RangeEntry.Subquery source ->
                    QueryWalk.all(
                            source.query(),
                            (node, depth) -> collectReference(node, member.scope(), depth, asked));
            case RangeEntry.Function source ->
                    source.calls().forEach(call -> asked.addAll(columns(entry, call)));
            case RangeEntry.Values source ->
                    source.rows().forEach(row -> row.forEach(e -> asked.addAll(columns(entry, e))));
            default -> {}
        }
        return asked;
    }

    private List<Expr> columns(int entry, Expr expression) {
        var columns = new ArrayList<Expr>();
        var scope = level.member(entry).scope();
        QueryWalk.expression(
                expression, (node, depth) -> collectReference(node, scope, depth - 1, columns));
        return columns;
    }

    /// @param depth the depth of the node's query, where 0 is a direct subquery of `scope`
    private void collectReference(Expr node, NameScope scope, int depth, List<Expr> asked) {
        if (node instanceof Expr.Var column && column.levelsUp() > depth) {
            var owner = scope.up(column.levelsUp() - depth - 1);
            if (owner.level == level) {
                int entry = column.entry() + owner.offset;
                asked.add(level.column(column.with().entry(entry).levelsUp(0).location(0).build()));
            }
        }
    }

    /// Returns the entry once for each of its plans. Only a subquery can have several.
    ///
    /// @param columns the entry's columns that the query needs
    List<BaseTable> tables(
            int entry, List<Expr> columns, List<Clause> filters, UsefulOrders useful) {
        var parameters = new ArrayList<Plan.Assign>();
        var pushed = new LinkedHashMap<Clause, PushedCondition>();
        boolean isBarrier = level.isBarrier(entry);
        for (var clause : filters) {
            if (PushedCondition.canPush(clause.expression)
                    && (!isBarrier
                            || SecurityBarriers.isLeakproof(
                                    clause.expression, level.planning.context.catalog()))) {
                pushed.put(clause, PushedCondition.of(clause.expression, entry));
            }
        }
        var layout = layout(entry, columns);
        var steps =
                level.member(entry).entry() instanceof RangeEntry.Subquery source
                        ? subquery(
                                inner(entry, source, columns, List.copyOf(pushed.values())),
                                layout,
                                useful,
                                parameters)
                        : List.of(new PlanDraft(plan(entry, parameters), layout, List.of()));
        var rest = new ArrayList<>(filters);
        rest.removeIf(clause -> pushed.containsKey(clause) && pushed.get(clause).isTaken);
        return steps.stream()
                .map(step -> new BaseTable(level, entry, columns, rest, null, step, parameters))
                .toList();
    }

    private QueryLevel inner(
            int entry,
            RangeEntry.Subquery source,
            List<Expr> columns,
            List<PushedCondition> pushed) {
        var inner = new QueryLevel(level.planning, level, source.query(), scope(entry));
        inner.pushed = pushed;
        inner.isBehindBarrier |= level.isBarrier(entry);
        inner.wanted = positions(columns);
        if (source.isLateral() && TableReferences.of(source.query(), scope(entry)).isVolatile()) {
            // A volatile subquery runs again for each outer row, even if only an unused column
            // references that row.
            lateralReferences(entry).forEach(column -> inner.parameter(level, column));
        }
        return inner;
    }

    /// Estimates the rows of a function in FROM, as PostgreSQL's support functions do.
    private double rows(Expr expression) {
        if (!(expression instanceof Expr.FunctionCall call) || !call.returnsSet()) {
            return 1;
        }
        var builtIn = BuiltInProcedures.of(call.function());
        var name = builtIn == null ? "" : builtIn.name();
        if (name.equals("unnest")) {
            return Math.max(1, Selectivity.elements(call.arguments().getFirst()));
        }
        double[] numbers =
                call.arguments().stream()
                        .mapToDouble(argument ->
                                argument instanceof Expr.Const known
                                                && known.value() instanceof Number number
                                        ? number.doubleValue()
                                        : Double.NaN)
                        .toArray();
        double steps =
                name.equals("generate_series")
                        ? (numbers[1] - numbers[0]) / (numbers.length > 2 ? numbers[2] : 1)
                        : Double.NaN;
        return Double.isFinite(steps) ? Math.max(1, Math.floor(steps) + 1) : FUNCTION_ROWS;
    }

    private Plan plan(int entry, List<Plan.Assign> parameters) {
        return switch (level.member(entry).entry()) {
            case RangeEntry.Function source -> {
                int width = source.types().size();
                var calls = parameterize(entry, source.calls(), parameters);
                double rows = calls.stream().mapToDouble(this::rows).max().orElse(1);
                var cost = new Plan.Cost(0, rows * Costs.TUPLE, rows, 8 * width);
                yield new Plan.FunctionScan(
                        source.alias(),
                        calls,
                        source.widths(),
                        source.ownNames(),
                        source.hasOrdinality(),
                        source.columns(),
                        source.types(),
                        source.typmods(),
                        cost);
            }
            case RangeEntry.Values source -> {
                var rows = new ArrayList<List<Expr>>(source.rows().size());
                for (var row : source.rows()) {
                    rows.add(parameterize(entry, row, parameters));
                }
                int width = source.types().size();
                double count = rows.size();
                var cost = new Plan.Cost(0, count * Costs.TUPLE, count, 8 * width);
                yield new Plan.ValuesScan(source.alias(), rows, width, cost);
            }
            case RangeEntry.CteReference source -> cteScan(entry, source);
            case RangeEntry.Join _, RangeEntry.Table _, RangeEntry.Subquery _ ->
                    throw new IllegalStateException("is planned elsewhere");
        };
    }

    /// Returns the layout of all the entry's columns, with the query's own expressions for those in
    /// use.
    private RowLayout layout(int entry, List<Expr> columns) {
        var source = level.member(entry).entry();
        Map<Integer, Expr> known = new HashMap<>();
        for (var column : columns) {
            known.put(((Expr.Var) column).attribute(), column);
        }
        var layout = new ArrayList<Expr>(source.types().size());
        for (int i = 1; i <= source.types().size(); i++) {
            var column = known.get(i);
            layout.add(
                    column != null
                            ? column
                            : new Expr.Var(
                                    entry,
                                    i,
                                    source.types().get(i - 1),
                                    source.typmods().get(i - 1),
                                    0,
                                    0));
        }
        return new RowLayout(layout);
    }

    private NameScope scope(int entry) {
        return level.member(entry).scope();
    }

    /// Returns the positions of the columns, or null if the whole row is needed.
    private static @Nullable Set<Integer> positions(List<Expr> columns) {
        var places = new HashSet<Integer>();
        for (var column : columns) {
            int attribute = ((Expr.Var) column).attribute();
            if (attribute <= 0) {
                return null;
            }
            places.add(attribute - 1);
        }
        return places;
    }

    private List<PlanDraft> subquery(
            QueryLevel inner, RowLayout layout, UsefulOrders useful, List<Plan.Assign> parameters) {
        inner.leadingRows = level.leadingRows;
        inner.wantedOrders = useful.ofSubquery(layout.columns());
        var steps = new QueryPlanner(inner).plan();
        level.isVolatile |= inner.isVolatile;
        inner.arguments()
                .forEach((number, value) -> parameters.add(new Plan.Assign(number, value)));
        double[] distinct = new ColumnEstimates(inner).distinct(steps.getFirst());
        for (int i = 0; i < layout.size(); i++) {
            level.distinctValues.putIfAbsent(layout.columns().get(i), distinct[i]);
        }
        return Candidates.map(
                steps,
                step ->
                        level.orders.adopt(
                                level.entries() > 1
                                        ? step.with(RowLockPlanner.runOnce(inner, step.plan()))
                                        : step,
                                inner.orders,
                                layout.columns()));
    }

    /// Preprocesses expressions, and replaces their lateral references by parameters.
    private List<Expr> parameterize(
            int entry, List<Expr> expressions, List<Plan.Assign> parameters) {
        var preprocessor = new ExpressionPreprocessor(level, level.member(entry).scope());
        return ExprTree.map(expressions, e -> parameterize(preprocessor.apply(e), parameters));
    }

    /// Replaces all columns by parameters, and adds those to `parameters`.
    Expr parameterize(Expr expression, List<Plan.Assign> parameters) {
        if (!(expression instanceof Expr.Var column)) {
            return ExprTree.map(expression, child -> parameterize(child, parameters));
        }
        for (var known : parameters) {
            if (known.value().equals(column)) {
                return parameter(known.number(), column);
            }
        }
        int number = level.planning.newParameter();
        parameters.add(new Plan.Assign(number, column));
        return parameter(number, column);
    }

    private static Expr parameter(int number, Expr.Var column) {
        return new Expr.Param(number, true, column.type(), column.typmod(), 0);
    }

    private Plan cteScan(int entry, RangeEntry.CteReference source) {
        var defining = level.member(entry).scope().up(source.levelsUp());
        int width = source.types().size();
        if (source.isSelf()) {
            var union = defining.workTables.get(source.name());
            if (union == null) {
                throw new IllegalStateException("not inside " + source.name());
            }
            var cost = new Plan.Cost(0, 1, 100, 8 * width);
            return new Plan.WorkTableScan(source.alias(), union, width, cost);
        }
        var plan = defining.ctePlans.get(source.name());
        if (plan == null) {
            throw new IllegalStateException("no plan for " + source.name());
        }
        var made = level.planning.subPlans.get(plan).cost();
        var cost = new Plan.Cost(0, made.rows() * Costs.TUPLE, made.rows(), made.width());
        return new Plan.CteScan(source.alias(), plan, width, cost);
    }
}
