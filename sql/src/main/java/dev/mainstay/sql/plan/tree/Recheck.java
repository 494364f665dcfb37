package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a step does with a row of its input after a locked row turned out to have a newer version:
/// PostgreSQL's EvalPlanQual. The query's joins and conditions run again, with every table pinned
/// to a single row: the newest version for a locked table, and the row that was read for any other.
///
/// The input row holds the columns of all those tables, so each expression here sees that row as
/// input 0, and no table is read again. Subqueries in the conditions still run in the statement's
/// snapshot.
///
/// @param width of the row while it is checked; above the input's where the scan leaves out columns
///   that only its index condition needs
/// @param tables one for each lock of the step, in the same order
public record Recheck(int width, List<Table> tables, Join join) {

    /// A locked table: its `attributes` (as in [Plan.SeqScan]) stand at `positions` of the row.
    ///
    /// @param isNullable whether an outer join gives a row without it
    public record Table(int[] positions, int[] attributes, boolean isNullable) {}

    /// A join of pinned rows, which gives one row or none. Without inputs it is a single table.
    ///
    /// @param kind INNER, LEFT or FULL; the last two have two inputs
    /// @param computed columns to compute again if the join gives a row
    /// @param nulled columns that an outer join above sets to null if this join has no partner
    public record Join(
            Query.JoinKind kind,
            List<Join> inputs,
            @Nullable Expr condition,
            List<Computed> computed,
            int[] nulled) {

        public static Join inner(List<Join> inputs, @Nullable Expr condition) {
            return new Join(Query.JoinKind.INNER, inputs, condition, List.of(), new int[0]);
        }
    }

    public record Computed(int position, Expr value) {}
}
