package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A FROM item that is scanned, with its needed columns, filters and paths. PostgreSQL's
/// counterpart is the `RelOptInfo` of a base relation.
final class BaseTable {

    final QueryLevel level;
    final int entry;
    final long bit;

    /// The columns of this entry that the query needs.
    final List<Expr> columns;

    /// The columns that are needed for more than `filters`.
    List<Expr> outputs;

    /// Conditions on this table alone.
    final List<Clause> filters;

    /// Null unless the entry is a stored or computed table.
    final @Nullable Relation relation;

    /// A finished plan of a subquery, function or other entry that is no table; else null.
    final @Nullable PlanDraft subPlan;

    /// The parameters of `subPlan` that other tables' rows set (LATERAL references).
    final List<Plan.Assign> lateralParameters;

    final List<Path> paths = new ArrayList<>();

    /// The estimated rows before `filters`; `rows` is the estimate after them.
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
        this.outputs = columns;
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
