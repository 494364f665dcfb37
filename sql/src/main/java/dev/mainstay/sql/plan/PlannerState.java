package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.ArrayList;
import java.util.List;

/// What the queries of one statement share while they are planned.
final class PlannerState {

    final PlanContext context;
    final List<Plan> subPlans = new ArrayList<>();
    final List<Integer> relations = new ArrayList<>();
    final Costs costs;

    /// Whether any query of the statement has FOR UPDATE or its like.
    boolean locksRows;

    final Expansion expansion = new Expansion();
    private int parameters;
    private int stamps;
    private int unions;

    PlannerState(PlanContext context) {
        this.context = context;
        this.costs = new Costs(context);
    }

    int newParameter() {
        return parameters++;
    }

    int parameters() {
        return parameters;
    }

    /// A number that no other expression has as its location: keeps two calls of a volatile
    /// function apart, which would be equal else.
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

    /// The relation of a range entry; noted as one that the plan relies on.
    Relation relation(int oid) {
        var relation = context.catalog().relation(oid);
        if (relation == null) {
            throw new SqlException(
                    SqlState.UNDEFINED_TABLE, "relation with OID " + oid + " does not exist");
        }
        if (!relations.contains(oid)) {
            relations.add(oid);
        }
        return relation;
    }
}
