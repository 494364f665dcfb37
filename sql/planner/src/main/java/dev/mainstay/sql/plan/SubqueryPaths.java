package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;

/// Creates the paths for a subquery, function, VALUES list or CTE. PostgreSQL's counterparts are
/// `set_subquery_pathlist` and, for UNION ALL, `set_append_rel_pathlist`.
///
/// A subquery also gets parameterized paths: it is planned again with a join's conditions pushed
/// into it, so that a nested loop can look up rows in each operand of a UNION ALL, or single
/// groups.
final class SubqueryPaths {
    /// A subquery is planned again so often, and further only for join conditions that are still
    /// untried.
    private static final int PARAMETERIZATIONS_MAX = 3;

    /// How many subqueries of a statement are planned again within another such attempt. Each level
    /// of them multiplies the work.
    private static final int NESTED_MAX = 32;

    /// A parameterized plan may cost at most this share of the whole subquery. One that finds no
    /// index would be ruinous if the loop has more rows than estimated.
    private static final double LOOKUP_SHARE_MAX = 0.1;

    private final JoinGraph graph;
    private final QueryLevel level;
    private final Selectivity selectivity;
    private final UsefulOrders useful;
    private final TablePaths tablePaths;
    private final ScanPlanner scans;

    SubqueryPaths(
            JoinGraph graph, Selectivity selectivity, UsefulOrders useful, TablePaths tablePaths) {
        this.graph = graph;
        this.level = graph.level;
        this.selectivity = selectivity;
        this.useful = useful;
        this.tablePaths = tablePaths;
        this.scans = new ScanPlanner(level);
    }

    /// @param columns the entry's columns that the query needs
    JoinRelation find(int entry, List<Expr> columns) {
        long bit = level.bits(entry);
        var tables = scans.tables(entry, columns, graph.filters(bit), useful);
        var paths = tables.stream().map(table -> path(table, List.of())).toList();
        var relation = new JoinRelation(bit, paths.getFirst().cost().rows());
        paths.forEach(path -> PathPruning.add(relation.paths, path));
        var whole = relation.cheapest();
        if (whole != null && bit != graph.tables && canParameterize(tables.getFirst())) {
            boolean isNested = level.planning.isReplanning;
            level.planning.nestedReplans += isNested ? 1 : 0;
            level.planning.isReplanning = true;
            addParameterized(relation, tables.getFirst(), whole.cost().total() * LOOKUP_SHARE_MAX);
            level.planning.isReplanning = isNested;
        }
        return relation;
    }

    /// @param joinClauses the join conditions that the table's plan enforces
    private Path path(BaseTable table, List<Clause> joinClauses) {
        var step = Objects.requireNonNull(table.subPlan);
        var input = step.plan().cost();
        var filters = BaseTable.expressions(table.filters);
        table.unfilteredRows = Math.max(1, input.rows());
        table.rows = Math.max(1, table.unfilteredRows * selectivity.of(filters));
        long requiredOuter = 0;
        for (var value : table.lateralParameters) {
            requiredOuter |= level.bits(value.value());
        }
        var cost =
                new Plan.Cost(
                        input.startup(),
                        input.total() + table.unfilteredRows * Costs.of(filters),
                        table.rows,
                        input.width());
        var order = requiredOuter == 0 ? useful.of(step.order(), table.bit) : List.<Path.Order>of();
        return new Path.Scan(table, null, joinClauses, requiredOuter, cost, order);
    }

    private boolean canParameterize(BaseTable table) {
        var member = level.member(table.entry);
        return (!level.planning.isReplanning || level.planning.nestedReplans < NESTED_MAX)
                && table.lateralParameters.isEmpty()
                && member.entry() instanceof RangeEntry.Subquery source
                && source.query().limit == null
                && source.query().offset == null
                && !RowLockPlanner.hasLockingClause(source.query())
                && !TableReferences.of(source.query(), member.scope()).isVolatile();
    }

    private void addParameterized(JoinRelation relation, BaseTable table, double costMax) {
        var movable = tablePaths.movableClauses(table).stream().filter(this::canPush).toList();
        for (long outer : parameterizations(table, movable)) {
            var given = TablePaths.usableClauses(table, movable, outer);
            var parameters = new ArrayList<Plan.Assign>();
            var pushed =
                    given.stream()
                            .map(clause -> parameterized(clause, table.bit, parameters))
                            .toList();
            var filters = new ArrayList<>(graph.filters(table.bit));
            filters.addAll(pushed);
            for (var again :
                    pushed.isEmpty()
                            ? List.<BaseTable>of()
                            : scans.tables(table.entry, table.columns, filters, useful)) {
                var path =
                        path(
                                new BaseTable(
                                        level,
                                        table.entry,
                                        table.columns,
                                        again.filters,
                                        null,
                                        again.subPlan,
                                        parameters),
                                given);
                if (path.cost().total() <= costMax) {
                    PathPruning.add(relation.paths, path);
                }
            }
        }
    }

    /// Chooses the sets of tables from which the subquery may be looked up. Filtered tables come
    /// first.
    private List<Long> parameterizations(BaseTable table, List<Clause> movable) {
        var all = new ArrayList<>(TablePaths.combinations(movable, table.bit));
        all.sort(Comparator.comparing(outer -> graph.filters(outer).isEmpty()));
        var chosen = new ArrayList<Long>();
        var tried = new HashSet<Object>();
        for (long outer : all) {
            boolean isNew = false;
            for (var clause : TablePaths.usableClauses(table, movable, outer)) {
                isNew |= tried.add(clause.source == null ? clause : clause.source);
            }
            // A part of a wide join has many partners, and is expensive to plan.
            if (chosen.size() < PARAMETERIZATIONS_MAX
                    || (isNew && !level.wideJoins.isPart(table.entry))) {
                chosen.add(outer);
            }
        }
        return chosen;
    }

    private boolean canPush(Clause clause) {
        return PushedCondition.canPush(clause.expression)
                && !ExprTree.contains(
                        clause.expression,
                        part ->
                                part instanceof Expr.Var column
                                        && level.placeholder(column.entry()) != null);
    }

    /// Turns a join condition into a filter, with parameters for the columns of the other tables.
    private Clause parameterized(Clause clause, long table, List<Plan.Assign> parameters) {
        return new Clause(
                level, parameterized(clause.expression, table, parameters), table, 0, 0, null);
    }

    private Expr parameterized(Expr expression, long table, List<Plan.Assign> parameters) {
        return expression instanceof Expr.Var && level.bits(expression) != table
                ? scans.parameterize(expression, parameters)
                : ExprTree.map(expression, child -> parameterized(child, table, parameters));
    }
}
