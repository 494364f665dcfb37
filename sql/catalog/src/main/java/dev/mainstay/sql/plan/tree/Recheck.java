package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a step checks an input row again after a locked row turned out to have a newer version:
/// PostgreSQL's EvalPlanQual. The query's joins and conditions run again, with every table pinned
/// to a single row: the newest version for a locked table, and the row that was read for any other.
///
/// The input row holds the columns of all those tables, so each expression here reads that row as
/// input 0, and no table is scanned again. Subqueries in the conditions still run in the
/// statement's snapshot.
///
/// @param width the row's width during the check. It exceeds the input's if the scan leaves out
///   columns that only its index condition needs
/// @param tables one for each lock of the step, in the same order
public record Recheck(int width, List<Table> tables, Join join) {

    /// A locked table, whose `attributes` (as in [Plan.SeqScan]) are at `positions` in the row.
    ///
    /// @param isNullable whether the table is on the nullable side of an outer join
    public record Table(int[] positions, int[] attributes, boolean isNullable) {}

    /// A join of pinned rows, which produces one row or none. Without inputs it is a single table.
    ///
    /// @param kind INNER, LEFT or FULL; the last two have two inputs
    /// @param computed columns to compute again if the join produces a row
    /// @param nulled columns that an outer join above sets to NULL if this join has no match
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
