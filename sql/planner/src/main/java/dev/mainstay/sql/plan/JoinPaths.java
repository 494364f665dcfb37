package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// Creates the paths that join two relations: nested loops, merge joins, and hash joins with either
/// side hashed. PostgreSQL's counterpart is `joinpath.c`.
final class JoinPaths {

    /// A nested loop that could be a hash join is costed with at least so many rows, because low
    /// estimates are often wrong.
    private static final double LOOP_ROWS_MIN = 30;

    /// The comparisons of such a loop count so many times. Under a LIMIT it is quadratic if matches
    /// are rarer than estimated.
    private static final double LOOP_RISK = 4;

    private final JoinGraph graph;
    private final JoinRules rules;
    private final Selectivity selectivity;
    private final Costs costs;
    private final UsefulOrders useful;
    private final LoopCaching caching;
    private final JoinInputs inputs;

    JoinPaths(
            JoinGraph graph,
            JoinRules rules,
            Selectivity selectivity,
            UsefulOrders useful,
            List<JoinRelation> tables) {
        this.inputs = new JoinInputs(tables);
        this.graph = graph;
        this.rules = rules;
        this.selectivity = selectivity;
        this.costs = graph.level.planning.costs;
        this.useful = useful;
        this.caching = new LoopCaching(graph.level);
    }

    /// One join, independent of the paths of its sides.
    ///
    /// @param keys how many of the conditions can be hash keys
    /// @param onCost the cost of evaluating all conditions once; `restCost` leaves out the hash
    ///   keys
    /// @param sources the tables by which the join's paths may be parameterized
    private record Task(
            Query.JoinKind kind,
            JoinRelation result,
            List<Clause> on,
            List<Clause> filters,
            int keys,
            double onCost,
            double restCost,
            long sources) {

        Task as(Query.JoinKind other) {
            return new Task(other, result, on, filters, keys, onCost, restCost, sources);
        }
    }

    private Task task(
            Query.JoinKind kind,
            JoinRelation result,
            JoinRelation left,
            JoinRelation right,
            List<Clause> on,
            List<Clause> filters) {
        int keys = 0;
        double onCost = 0;
        double restCost = 0;
        for (var clause : on) {
            double cost = Costs.of(clause.expression);
            onCost += cost;
            if (isHashable(clause, left.tables, right.tables)) {
                keys++;
            } else {
                restCost += cost;
            }
        }
        long sources = rules.sources(result.tables, graph.tables);
        return new Task(kind, result, on, filters, keys, onCost, restCost, sources);
    }

    double rows(Query.JoinKind kind, JoinRelation left, JoinRelation right, List<Clause> clauses) {
        boolean isOuter = kind != Query.JoinKind.INNER && kind != Query.JoinKind.SEMI;
        var on = new ArrayList<Expr>();
        var filters = new ArrayList<Expr>();
        for (var clause : clauses) {
            (clause.isFilter() && isOuter ? filters : on).add(clause.expression);
        }
        double matched = selectivity.of(on);
        double pairs = left.rows * right.rows * matched;
        double rows =
                switch (kind) {
                    case INNER, RIGHT -> pairs;
                    case LEFT -> Math.max(pairs, left.rows);
                    case FULL -> Math.max(pairs, Math.max(left.rows, right.rows));
                    case SEMI, SEMI_WITH_PARTNER -> left.rows * Math.min(1, right.rows * matched);
                    case ANTI -> left.rows * Math.max(0.1, 1 - Math.min(1, right.rows * matched));
                };
        return Math.max(1, rows * selectivity.of(filters));
    }

    /// Adds the paths that join `a` and `b` to `result`.
    void add(
            JoinRelation result,
            JoinRelation a,
            JoinRelation b,
            JoinRules.Choice choice,
            List<Clause> clauses) {
        long sources = rules.sources(result.tables, graph.tables);
        var left = inputs.limited(choice.isReversed() ? b : a, result.tables, sources);
        var right = inputs.limited(choice.isReversed() ? a : b, result.tables, sources);
        var join = choice.join();
        var kind = join == null ? Query.JoinKind.INNER : join.kind;
        if (kind == Query.JoinKind.INNER) {
            var task = task(kind, result, left, right, clauses, List.of());
            pair(task, left, right);
            pair(task, right, left);
            return;
        }
        if (join != null && kind == Query.JoinKind.SEMI && !join.equalities.isEmpty()) {
            addUniqueInnerPaths(result, left, right, join, clauses);
        }
        if (choice.isUniqueInner()) {
            return;
        }
        var on = new ArrayList<Clause>();
        var filters = new ArrayList<Clause>();
        for (var clause : clauses) {
            (clause.isFilter() && kind != Query.JoinKind.SEMI ? filters : on).add(clause);
        }
        var task = task(kind, result, left, right, on, filters);
        pair(task, left, right);
        if (kind == Query.JoinKind.LEFT) {
            hash(task.as(Query.JoinKind.RIGHT), right, left);
        }
    }

    /// Adds paths that make a semi-join's right side unique and then use an inner join, in either
    /// direction.
    private void addUniqueInnerPaths(
            JoinRelation result,
            JoinRelation left,
            JoinRelation right,
            OuterJoin join,
            List<Clause> clauses) {
        var input = right.cheapest();
        if (right.tables != join.right || input == null) {
            return;
        }
        if (isAlreadyUnique(input, join)) {
            var task = task(Query.JoinKind.INNER, result, left, right, clauses, List.of());
            pair(task, left, right);
            pair(task, right, left);
            return;
        }
        var cost = input.cost();
        double work = cost.rows() * Costs.OPERATOR * join.equalities.size();
        double rows = Math.max(1, Math.min(cost.rows(), distinct(join)));
        double total = cost.total() + work;
        var once =
                new Path.Deduplicated(
                        input,
                        join.equalities,
                        new Plan.Cost(total, total + rows * Costs.TUPLE, rows, cost.width()));
        var unique = new JoinRelation(right.tables, rows);
        unique.paths.add(once);
        var task = task(Query.JoinKind.INNER, result, left, unique, clauses, List.of());
        pair(task, left, unique);
        pair(task, unique, left);
    }

    /// Returns whether the right side is already unique in the compared columns.
    private static boolean isAlreadyUnique(Path right, OuterJoin join) {
        if (!(right instanceof Path.Scan scan)) {
            return false;
        }
        var compared = new ArrayList<Expr>();
        for (var equality : join.equalities) {
            if (OperatorFamilies.equalityFamily(
                            ((Expr.OperatorCall) equality.expression).operator())
                    != 0) {
                compared.add(
                        equality.operand(TableSets.contains(join.right, equality.left) ? 0 : 1));
            }
        }
        return Uniqueness.isUnique(scan.table(), compared);
    }

    private double distinct(OuterJoin join) {
        double distinct = 1;
        var estimates = new ColumnEstimates(graph.level);
        for (var equality : join.equalities) {
            int inside = TableSets.contains(join.right, equality.left) ? 0 : 1;
            distinct *= estimates.distinct(equality.operand(inside));
        }
        return distinct;
    }

    private void pair(Task task, JoinRelation left, JoinRelation right) {
        var inners = right.unorderedChoices();
        for (var outer : left.paths) {
            for (var inner : inners) {
                if (!TableSets.overlap(outer.requiredOuter(), inner.tables())) {
                    loop(task, outer, inner);
                }
            }
        }
        hash(task, left, right);
        if (task.keys() > 0 && costs.isEnabled("enable_mergejoin")) {
            merge(task, left, right);
        }
    }

    private void merge(Task task, JoinRelation left, JoinRelation right) {
        if (!left.hasOrder() && !right.hasOrder() && costs.isEnabled("enable_hashjoin")) {
            // Sorting both sides is never better than hashing one.
            return;
        }
        var equalities =
                task.on().stream()
                        .filter(clause -> isHashable(clause, left.tables, right.tables))
                        .toList();
        for (var merge : new MergeJoinPaths(graph.level).find(left, right, equalities)) {
            double total = merge.total() + task.result().rows * (Costs.TUPLE + task.restCost());
            var order =
                    task.kind() == Query.JoinKind.FULL
                            ? List.<Path.Order>of()
                            : merge.left().order();
            join(
                    task,
                    merge.left(),
                    merge.right(),
                    false,
                    merge.keys(),
                    task.on(),
                    0,
                    merge.startup(),
                    total,
                    order);
        }
    }

    private void hash(Task task, JoinRelation probing, JoinRelation hashed) {
        var inners = hashed.unorderedChoices();
        for (var outer : probing.unorderedChoices()) {
            for (var inner : inners) {
                if (!TableSets.overlap(outer.requiredOuter(), inner.tables())
                        && !TableSets.overlap(inner.requiredOuter(), outer.tables())) {
                    hash(task, outer, inner);
                }
            }
        }
    }

    /// Returns whether a join path with this parameterization is worth creating.
    private boolean isUsefulParameterization(Task task, Path left, Path right, long requiredOuter) {

        return requiredOuter == 0
                || TableSets.contains(task.sources(), requiredOuter)
                || TableSets.overlap(right.requiredOuter(), left.tables())
                || isLateral(left, requiredOuter)
                || isLateral(right, requiredOuter);
    }

    private static boolean isLateral(Path path, long requiredOuter) {
        return switch (path) {
            case Path.Scan scan ->
                    scan.joinClauses().isEmpty()
                            && TableSets.overlap(scan.requiredOuter(), requiredOuter);
            case Path.Join join ->
                    TableSets.overlap(join.requiredOuter(), requiredOuter)
                            && (isLateral(join.left(), requiredOuter)
                                    || isLateral(join.right(), requiredOuter));
            case Path.Materialized kept -> isLateral(kept.input(), requiredOuter);
            default -> false;
        };
    }

    private void loop(Task task, Path left, Path right) {
        long requiredOuter = (left.requiredOuter() | right.requiredOuter()) & ~left.tables();
        boolean isFull = task.kind() == Query.JoinKind.FULL;
        if (!isUsefulParameterization(task, left, right, requiredOuter)
                || TableSets.overlap(right.requiredOuter(), graph.hidden(left.tables()))
                || (isFull
                        && (task.keys() > 0
                                || TableSets.overlap(right.requiredOuter(), left.tables())))) {
            return;
        }
        var on = right.applied().isEmpty() ? task.on() : unenforced(task.on(), left, right);
        double condition =
                on.size() == task.on().size() ? task.onCost() : Costs.of(BaseTable.expressions(on));
        boolean endsEarly =
                task.kind() == Query.JoinKind.SEMI || task.kind() == Query.JoinKind.ANTI;
        boolean isLookup = TableSets.overlap(right.requiredOuter(), left.tables());
        // Only the rows of a run that was read to its end can be memoized.
        var inner =
                !isLookup
                        ? LoopCaching.materialized(left, right)
                        : endsEarly ? right : caching.memoized(left, right);
        boolean isStored = !isLookup && inner instanceof Path.Materialized;
        double outerRows = Math.max(1, left.cost().rows());
        double again = isStored ? inner.cost().rows() * Costs.OPERATOR : inner.cost().total();
        double innerRows = Math.max(1, inner.cost().rows());
        double risk = 1;
        if (task.keys() > 0 && !LoopCaching.isSingle(left) && !isLookup) {
            // A hash table costs little more, and does not suffer if there are more rows.
            outerRows = Math.max(LOOP_ROWS_MIN, outerRows);
            innerRows = Math.max(LOOP_ROWS_MIN, innerRows);
            risk = LOOP_RISK;
        }
        double pairs = outerRows * innerRows * risk;

        // Without a condition left to check, the first right row decides.
        double scannedFraction = !endsEarly ? 1 : on.isEmpty() ? Math.min(0.5, 1 / innerRows) : 0.5;
        double restart = isStored ? 0 : inner.cost().startup();
        double total =
                left.cost().total()
                        // One of many outer rows will have no partner.
                        + Costs.fraction(
                                inner.cost(), isStored && !on.isEmpty() ? 1 : scannedFraction)
                        + (outerRows - 1) * (restart + (again - restart) * scannedFraction)
                        + pairs * scannedFraction * (condition + Costs.TUPLE)
                        + costs.penalty("enable_nestloop");
        // A full join ends with its unmatched right rows, whose left columns are NULL.
        var order = isFull ? List.<Path.Order>of() : left.order();
        double startup = left.cost().startup() + right.cost().startup();
        join(task, left, inner, false, List.of(), on, requiredOuter, startup, total, order);
    }

    /// Returns the conditions that the parameterized right side does not enforce already.
    private static List<Clause> unenforced(List<Clause> clauses, Path left, Path right) {
        var open = new ArrayList<Clause>(clauses.size());
        for (var clause : clauses) {
            boolean holds = false;
            for (var other : right.applied()) {
                // One equality with the left side is enough for a class, whichever it is.
                holds |=
                        clause.source == null
                                ? clause.equals(other)
                                : clause.source.equals(other.source)
                                        && other.hasOperandIn(left.tables())
                                        && clause.joins(left.tables(), right.tables());
            }
            if (!holds) {
                open.add(clause);
            }
        }
        return open;
    }

    private void hash(Task task, Path left, Path right) {
        long requiredOuter = left.requiredOuter() | right.requiredOuter();
        int keys = task.keys();
        if (keys == 0 || !isUsefulParameterization(task, left, right, requiredOuter)) {
            return;
        }
        double startup =
                right.cost().total()
                        + right.cost().rows() * (Costs.OPERATOR * keys + Costs.TUPLE)
                        + left.cost().startup();
        double total =
                startup
                        + left.cost().total()
                        - left.cost().startup()
                        + left.cost().rows() * Costs.OPERATOR * keys
                        + rows(task, left, right, requiredOuter) * (Costs.TUPLE + task.restCost())
                        + costs.penalty("enable_hashjoin");
        join(
                task,
                left,
                right,
                true,
                List.of(),
                task.on(),
                requiredOuter,
                startup,
                total,
                List.of());
    }

    /// Estimates the rows of one run of a join, which are fewer if the join is parameterized.
    private double rows(Task task, Path left, Path right, long requiredOuter) {
        if (requiredOuter == 0) {
            return task.result().rows;
        }
        var conditions = new ArrayList<Expr>();
        var classes = new HashSet<EquivalenceClass>();
        // A condition on the nullable side of a left join removes no row of the join.
        for (var side :
                task.kind() == Query.JoinKind.INNER
                        ? List.of(left, right)
                        : List.of(task.kind() == Query.JoinKind.RIGHT ? right : left)) {
            for (var clause : side.applied()) {
                if (TableSets.overlap(clause.referenced, requiredOuter)
                        && (clause.source == null || classes.add(clause.source))) {
                    conditions.add(clause.expression);
                }
            }
        }
        return Math.max(1, task.result().rows * selectivity.of(conditions));
    }

    static boolean isHashable(Clause clause, long left, long right) {
        return clause.joins(left, right)
                && HashedOperators.canHash(((Expr.OperatorCall) clause.expression).operator())
                && !VolatilityCheck.isVolatile(clause.expression);
    }

    private void join(
            Task task,
            Path left,
            Path right,
            boolean isHash,
            List<Path.MergeKey> mergeKeys,
            List<Clause> on,
            long requiredOuter,
            double startup,
            double total,
            List<Path.Order> produced) {
        var order =
                requiredOuter == 0
                        ? useful.of(produced, task.result().tables)
                        : List.<Path.Order>of();
        if (PathPruning.isDominated(task.result().paths, startup, total, requiredOuter, order)) {
            return;
        }
        List<Clause> applied = List.of();
        if (requiredOuter != 0) {
            applied = new ArrayList<>(left.applied());
            applied.addAll(right.applied());
        }
        var cost =
                new Plan.Cost(
                        startup,
                        total,
                        rows(task, left, right, requiredOuter),
                        left.cost().width() + right.cost().width());
        PathPruning.add(
                task.result().paths,
                new Path.Join(
                        task.kind(),
                        left,
                        right,
                        isHash,
                        mergeKeys,
                        on,
                        task.filters(),
                        left.tables() | right.tables(),
                        requiredOuter,
                        cost,
                        order,
                        applied));
    }
}
