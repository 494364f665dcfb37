package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One entry of FROM that is read as such: what is asked of it, and the ways to read it.
final class BaseTable {

    final QueryLevel level;
    final int entry;
    final long bit;

    /// What the rows give, columns of this entry.
    final List<Expr> columns;

    /// Conditions on this table alone.
    final List<Clause> filters;

    /// Null for anything but a stored or computed table.
    final @Nullable Relation relation;

    /// The plan of a subquery, function and the like, which has no choice; else null.
    final @Nullable PlanDraft subPlan;

    /// Parameters of `ready` that other tables' rows fill.
    final List<Plan.Assign> lateralParameters;

    final List<Path> paths = new ArrayList<>();

    /// Rows before and after `filters`.
    double unfilteredRows = 1;

    double rows = 1;

    BaseTable(
            QueryLevel level,
            int entry,
            List<Expr> columns,
            List<Clause> filters,
            @Nullable Relation relation,
            @Nullable PlanDraft subPlan,
            List<Plan.Assign> lateralParameters) {
        this.level = level;
        this.entry = entry;
        this.bit = level.bits(entry);
        this.columns = columns;
        this.filters = filters;
        this.relation = relation;
        this.subPlan = subPlan;
        this.lateralParameters = lateralParameters;
    }

    String alias() {
        return level.member(entry).entry().alias();
    }

    static List<Expr> expressions(List<Clause> clauses) {
        var expressions = new ArrayList<Expr>(clauses.size());
        for (var clause : clauses) {
            expressions.add(clause.expression);
        }
        return expressions;
    }
}
