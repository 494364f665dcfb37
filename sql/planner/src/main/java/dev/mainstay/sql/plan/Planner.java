package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.List;

/// The planner's entry point: turns an analyzed query into a plan. PostgreSQL's counterpart is
/// `standard_planner`.
public final class Planner {

    private Planner() {}

    public static Plan.Statement plan(Query query, PlanContext context) {
        var fast = FastPath.plan(query, context);
        if (fast != null) {
            return fast;
        }
        var planning = new PlannerState(context);
        var root = plan(new QueryLevel(planning, null, query, null)).plan();
        return new Plan.Statement(
                query.command,
                root,
                planning.subPlans,
                planning.parameters(),
                columns(query),
                isReadOnly(query, planning),
                planning.relations);
    }

    static PlanDraft plan(QueryLevel level) {
        return switch (level.scope.query.command) {
            case SELECT ->
                    Candidates.least(
                            new QueryPlanner(level).plan(),
                            cost -> Costs.fraction(cost, level.scope.query.fractionWanted));
            case INSERT, UPDATE, DELETE, MERGE -> new ModifyPlanner(level).plan();
        };
    }

    /// Returns a statement's output columns, which are known without planning it.
    public static List<Plan.OutputColumn> columns(Query query) {
        var targets = query.command == Query.Command.SELECT ? query.targets : query.returning;
        var columns = new ArrayList<Plan.OutputColumn>(targets.size());
        for (var target : targets) {
            if (!target.isJunk()) {
                columns.add(
                        new Plan.OutputColumn(
                                target.name(),
                                target.expression().type(),
                                target.expression().typmod(),
                                target.sourceTable(),
                                target.sourceColumn()));
            }
        }
        return columns;
    }

    private static boolean isReadOnly(Query query, PlannerState planning) {
        return query.command == Query.Command.SELECT
                && !planning.locksRows
                && planning.subPlans.stream().noneMatch(plan -> plan instanceof Plan.Modify);
    }
}
