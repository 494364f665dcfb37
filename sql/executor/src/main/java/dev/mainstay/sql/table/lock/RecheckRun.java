package dev.mainstay.sql.table.lock;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Recheck;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query.JoinKind;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs a [Recheck] for one plan step, like PostgreSQL's `EvalPlanQual`. It compiles nothing until
/// a row has changed, so a statement that meets no concurrent update does not pay for it.
public final class RecheckRun {

    private final Recheck plan;
    private final List<RowLock> locks;
    private final Execution execution;
    private final IdentityHashMap<Expr, Evaluator> compiled = new IdentityHashMap<>(0);

    /// @param locks the step's row locks, in the order of the plan's tables
    public RecheckRun(Recheck plan, List<RowLock> locks, Execution execution) {
        this.plan = plan;
        this.locks = locks;
        this.execution = execution;
    }

    /// Returns the row that the plan produces from the locked versions, or null if they no longer
    /// qualify. Does not change `read`.
    public @Nullable Object @Nullable [] run(@Nullable Object[] read) {
        @Nullable Object[] row = Arrays.copyOf(read, plan.width());
        for (int i = 0; i < locks.size(); i++) {
            locks.get(i).putNewest(plan.tables().get(i), row);
        }
        return producesRow(plan.join(), row) ? row : null;
    }

    /// Runs the recheck as if a FULL join had found no partner for the locked row. Returns null if
    /// the row is on no side of a FULL join, or does not qualify.
    public @Nullable Object @Nullable [] runWithoutPartner(@Nullable Object[] read, int keyColumn) {
        var partner = partner(plan.join(), keyColumn);
        if (partner == null) {
            return null;
        }
        @Nullable Object[] row = Arrays.copyOf(read, plan.width());
        setNull(partner, row);
        return run(row);
    }

    private static Recheck.@Nullable Join partner(Recheck.Join join, int keyColumn) {
        var inputs = join.inputs();
        for (int i = 0; i < inputs.size(); i++) {
            boolean hasKey = Arrays.stream(inputs.get(i).nulled()).anyMatch(at -> at == keyColumn);
            var found =
                    join.kind() == JoinKind.FULL && hasKey
                            ? inputs.get(1 - i)
                            : partner(inputs.get(i), keyColumn);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private boolean producesRow(Recheck.Join join, @Nullable Object[] row) {
        boolean isThere = join.kind() == JoinKind.INNER ? inner(join, row) : outer(join, row);
        if (isThere) {
            for (var column : join.computed()) {
                row[column.position()] = evaluator(column.value()).value(row, Evaluator.NO_ROW);
            }
        }
        return isThere;
    }

    private boolean inner(Recheck.Join join, @Nullable Object[] row) {
        for (var input : join.inputs()) {
            if (!producesRow(input, row)) {
                return false;
            }
        }
        return holds(join.condition(), row);
    }

    private boolean outer(Recheck.Join join, @Nullable Object[] row) {
        var left = join.inputs().getFirst();
        var right = join.inputs().getLast();
        if (!producesRow(left, row)) {
            setNull(left, row);
            return join.kind() == JoinKind.FULL && producesRow(right, row);
        }
        if (!producesRow(right, row) || !holds(join.condition(), row)) {
            setNull(right, row);
        }
        return true;
    }

    private static void setNull(Recheck.Join side, @Nullable Object[] row) {
        for (int place : side.nulled()) {
            row[place] = null;
        }
    }

    private boolean holds(@Nullable Expr condition, @Nullable Object[] row) {
        return condition == null || evaluator(condition).isTrue(row, Evaluator.NO_ROW);
    }

    private Evaluator evaluator(Expr expression) {
        return compiled.computeIfAbsent(expression, _ -> Evaluators.compile(expression, execution));
    }
}
