package dev.mainstay.sql.plan;

import dev.mainstay.sql.kind.FrameBound;
import dev.mainstay.sql.kind.FrameMode;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Plans window functions: one step for each window, with a sort below it where needed.
/// PostgreSQL's counterpart is `create_window_paths`.
final class WindowPlanner {

    private final QueryLevel level;
    private final Query query;
    private final ExpressionPreprocessor preprocessor;
    private final QueryPlanner planner;

    WindowPlanner(
            QueryLevel level,
            Query query,
            ExpressionPreprocessor preprocessor,
            QueryPlanner planner) {
        this.level = level;
        this.query = query;
        this.preprocessor = preprocessor;
        this.planner = planner;
    }

    /// @param results the targets without the junk columns
    List<PlanDraft> plan(List<PlanDraft> inputs, List<Expr> targets, List<Expr> results) {
        var all = new ArrayList<Expr.WindowCall>();
        targets.forEach(target -> ExprTree.all(target, Expr.WindowCall.class, all::add));
        var calls = new TreeMap<Integer, List<Expr.WindowCall>>();
        for (var call : all) {
            var list = calls.computeIfAbsent(call.window(), _ -> new ArrayList<>());
            if (!list.contains(call)) {
                list.add(call);
            }
        }
        var order = new ArrayList<>(calls.keySet());
        order.sort((a, b) -> compare(query.windows.get(a), query.windows.get(b)));
        var sorts = new SortPlanner(level, level.orders);
        var steps = inputs;
        for (int number : order) {
            var window = frame(query.windows.get(number));
            var own = calls.getOrDefault(number, List.of());
            // A later window must see all rows.
            var stop = number == order.getLast() ? RunCondition.find(level, own, results) : null;
            steps =
                    Candidates.map(
                            sorts.sorted(steps, planner.keys(order(window)), null),
                            step -> window(step, window, own, stop));
        }
        return steps;
    }

    /// Puts longer sort orders first, so that a window whose order is a prefix of another's needs
    /// no sort.
    private static int compare(Query.Window a, Query.Window b) {
        var left = order(a);
        var right = order(b);
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            int difference = Integer.compare(right.get(i).group(), left.get(i).group());
            if (difference != 0) {
                return difference;
            }
        }
        return Integer.compare(right.size(), left.size());
    }

    static List<Query.GroupClause> order(Query.Window window) {
        var order = new ArrayList<>(window.partitionBy());
        order.addAll(window.orderBy());
        return order;
    }

    private PlanDraft window(
            PlanDraft input,
            Query.Window window,
            List<Expr.WindowCall> calls,
            @Nullable RunCondition stop) {
        var costs = level.planning.costs;
        var partition = planner.keys(window.partitionBy());
        var order = frameOrder(window);
        var needed = new ArrayList<Expr>();
        partition.forEach(key -> needed.add(key.expression()));
        order.forEach(key -> needed.add(key.expression()));
        var step = input.withColumns(needed, costs);
        var resolver = step.resolver();
        var resolved = new ArrayList<Expr.WindowCall>(calls.size());
        for (var call : calls) {
            resolved.add((Expr.WindowCall) ExprTree.map(call, resolver));
        }
        var layout = step.layout().with(calls);
        var read = step.plan().cost();
        double partitions =
                readsAhead(window, calls)
                        ? new SortPlanner(level, level.orders).groups(partition, read)
                        : 0;
        var cost = costs.windowed(read, calls.size(), partitions);
        var plan =
                new Plan.WindowAgg(
                        step.plan(),
                        ExprTree.keys(partition, resolver),
                        ExprTree.keys(order, resolver),
                        window,
                        resolved,
                        stop == null
                                ? null
                                : new SlotResolver(layout, null, null).apply(stop.condition()),
                        stop == null || !partition.isEmpty()
                                ? cost
                                : costs.limited(cost, null, stop.rows()));
        return new PlanDraft(plan, layout, step.order());
    }

    /// Returns whether an aggregate's frame reaches to the end of the partition.
    private static boolean readsAhead(Query.Window window, List<Expr.WindowCall> calls) {
        return calls.stream().anyMatch(Expr.WindowCall::isAggregate)
                && (window.end() == FrameBound.UNBOUNDED_FOLLOWING
                        || (window.orderBy().isEmpty() && window.mode() != FrameMode.ROWS));
    }

    /// Returns the window's sort keys. A RANGE frame with an offset keeps a key even if it is
    /// constant.
    private List<Expr.SortKey> frameOrder(Query.Window window) {
        boolean hasDistance = window.startOffset() != null || window.endOffset() != null;
        return window.mode() == FrameMode.RANGE && hasDistance
                ? planner.anyKeys(window.orderBy())
                : planner.keys(window.orderBy());
    }

    private Query.Window frame(Query.Window window) {
        return window.withStartOffset(preprocessor.optional(window.startOffset()))
                .withEndOffset(preprocessor.optional(window.endOffset()));
    }
}
