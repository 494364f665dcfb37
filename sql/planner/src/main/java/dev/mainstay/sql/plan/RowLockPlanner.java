package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Plans the locking clauses (FOR UPDATE and others) of a level and of the subqueries merged into
/// it. PostgreSQL's counterpart is `preprocess_rowmarks`.
final class RowLockPlanner {

    private final QueryLevel level;

    /// The row marks by entry, in the order in which rows are locked.
    private final Map<Integer, Query.RowMark> marks = new LinkedHashMap<>();

    /// Call it once the level has merged its subqueries.
    RowLockPlanner(QueryLevel level) {
        this.level = level;
        add(level.scope);
    }

    private void add(NameScope scope) {
        for (var mark : scope.query.rowMarks) {
            int entry = mark.entry() + scope.offset;
            var merged = level.mergedScope(entry);
            if (merged != null) {
                add(merged);
            } else if (level.member(entry).entry() instanceof RangeEntry.Table) {
                marks.put(entry, mark);
            }
        }
    }

    /// Returns whether the query has a locking clause at any depth.
    static boolean hasLockingClause(Query query) {
        boolean[] isFound = {false};
        QueryWalk.all(
                query,
                new QueryWalk.Visitor() {
                    @Override
                    public void expression(Expr node, int depth) {}

                    @Override
                    public void query(Query inner) {
                        isFound[0] |= !inner.rowMarks.isEmpty();
                    }
                });
        return isFound[0];
    }

    /// Materializes an uncorrelated subquery that locks rows and is read more than once. A second
    /// run would skip the rows that the statement has changed since, and `LIMIT 1 FOR UPDATE` would
    /// then choose a further row.
    static Plan runOnce(QueryLevel subquery, Plan plan) {
        return subquery.isUncorrelated() && hasLockingClause(subquery.scope.query)
                ? new Plan.Materialize(plan, plan.cost())
                : plan;
    }

    static Expr key(int entry) {
        return new Expr.Var(entry, Plan.ROW_KEY, Oids.BYTEA, -1, 0, 0);
    }

    static Expr revision(int entry) {
        return new Expr.Var(entry, Plan.ROW_REVISION, Oids.INT8, -1, 0, 0);
    }

    List<Integer> entries() {
        return List.copyOf(marks.keySet());
    }

    /// Locks the rows of `step`, which `source` has planned.
    PlanDraft plan(PlanDraft step, FromPlanner source) {
        if (marks.isEmpty()) {
            return step;
        }
        level.planning.locksRows = true;
        var locks = new ArrayList<Plan.Lock>();
        marks.forEach((entry, mark) -> {
            var table = (RangeEntry.Table) level.member(entry).entry();
            locks.add(
                    new Plan.Lock(
                            level.planning.relation(table),
                            step.layout().indexOf(key(entry)),
                            mark.strength(),
                            mark.waiting()));
        });
        return step.with(
                new Plan.LockRows(step.plan(), locks, source.recheck(step), step.plan().cost()));
    }
}
