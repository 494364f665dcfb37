package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.TableUse;
import org.jspecify.annotations.Nullable;

/// What the planner needs from the session: the catalog, statistics, settings and constant folding.
/// Only [#catalog] and [#read] are required.
public interface PlanContext {

    CatalogView catalog();

    default Statistics statistics() {
        return Statistics.NONE;
    }

    default Statistics.@Nullable Table statistics(Relation table) {
        return statistics().table(table.oid());
    }

    /// Evaluates an expression of constants and immutable functions. Returns null if it must wait
    /// for execution. Errors propagate, as in PostgreSQL.
    default Expr.@Nullable Const fold(Expr expression) {
        return null;
    }

    /// Like [#fold], but also evaluates what depends on the time, and returns null for an error.
    /// The result is only good for estimates.
    default Expr.@Nullable Const estimate(Expr expression) {
        return null;
    }

    /// Returns the value of a statement's parameter if the plan is for one run only, else null.
    default Expr.@Nullable Const argument(Expr.Param parameter) {
        return null;
    }

    /// Returns the expression that a SQL function computes, in which `$1` is the first argument, or
    /// null if the function must be called.
    ///
    /// @param isCalled false for an index's expression, whose functions need no privileges
    default @Nullable Expr functionBody(Expr.FunctionCall call, boolean isCalled) {
        return null;
    }

    /// Tells the session that the plan has guessed how common a value of a skewed column is.
    default void noteSkewedColumn() {}

    /// Tells the session of a partition or inheritance child that it must lock for the plan.
    default void noteChild(int relation, TableUse.Purpose purpose) {}

    /// Like [#noteChild], for a partition that needs its lock only if the run does not prune it.
    default void notePrunableChild(int relation, TableUse.Purpose purpose) {}

    /// Analyzes SQL from a table's descriptor: a check, a generated column, or an index's
    /// expression or predicate. In the result an [Expr.Var] of entry 1 is a column of the table.
    ///
    /// @param type the type to which the value is coerced as in an assignment, or 0
    Expr read(Relation table, String sql, int type, int typmod);

    /// Returns the value of a setting such as `enable_hashjoin`.
    default boolean isEnabled(String setting) {
        return true;
    }
}
