package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;

/// The state that all query levels of one statement share during planning. PostgreSQL's
/// `PlannerGlobal`.
final class PlannerState {

    final PlanContext context;
    final List<Plan> subPlans = new ArrayList<>();
    final List<Integer> relations = new ArrayList<>();
    final Costs costs;
    final FunctionInlining inlining;

    /// Whether any query of the statement has a locking clause.
    boolean locksRows;

    /// Whether a query is being planned a second time, for [SubqueryPaths] or [MinMaxByIndex].
    boolean isReplanning;

    /// How many subqueries [SubqueryPaths] has planned again while `isReplanning` was set.
    int nestedReplans;

    /// How many EXISTS with further subqueries inside were also planned as a hashed IN.
    int hashedExists;

    final Expansion expansion = new Expansion();
    private int parameters;
    private int stamps;
    private int unions;

    PlannerState(PlanContext context) {
        this.context = context;
        this.costs = new Costs(context);
        this.inlining = new FunctionInlining(context);
    }

    int newParameter() {
        return parameters++;
    }

    int parameters() {
        return parameters;
    }

    /// Returns a unique fake location, which keeps two identical calls of a volatile function from
    /// comparing equal.
    int newStamp() {
        return --stamps;
    }

    int newUnion() {
        return unions++;
    }

    int add(Plan subPlan) {
        subPlans.add(subPlan);
        return subPlans.size() - 1;
    }

    Relation relation(RangeEntry.Table table) {
        return table.past() == null ? relation(table.relation()) : table.past().descriptor();
    }

    /// Returns a relation, and records that the plan depends on it.
    Relation relation(int oid) {
        var relation = context.catalog().relation(oid);
        if (relation == null) {
            throw SqlErrors.undefinedTable("relation with OID " + oid + " does not exist");
        }
        if (!relations.contains(oid)) {
            relations.add(oid);
        }
        return relation;
    }
}
