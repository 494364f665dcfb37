package dev.mainstay.sql.policy;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RowSecurity;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;

/// Checks that a condition of today's policies can be evaluated on a table of the past. A condition
/// that cannot is an error, never skipped.
final class PastPolicies {

    private final Relation past;

    private PastPolicies(Relation past) {
        this.past = past;
    }

    /// Refuses a policy that reads other tables or calls a user's functions. Under `ha.as_of` they
    /// would answer for the past, in which a role may have had rights that it has lost. For a
    /// dropped table their names may mean other objects by now.
    static void checkSelfContained(Relation table, RowSecurity.Policy policy) {
        for (var used : table.references()) {
            boolean isOwnColumn = used.object() == table.oid() && used.column() > 0;
            if (used.dependent() == policy.oid()
                    && !isOwnColumn
                    && used.catalog() != BuiltInObjects.CLASS_TYPE) {
                throw refused(table, "Policy \"" + policy.name() + "\" uses tables or functions.")
                        .withHint(
                                "FOR SYSTEM_TIME AS OF can apply such a policy to a table that"
                                        + " still exists.");
            }
        }
    }

    /// Refuses a condition that reads a column which the table did not have with the same type.
    ///
    /// @param condition the query whose WHERE is the condition
    static void checkColumns(Query condition, Relation past) {
        new PastPolicies(past).check(condition, 0);
    }

    private void check(Query query, int depth) {
        QueryTree.each(query, expression -> check(expression, depth));
        QueryTree.eachSubquery(query, inner -> check(inner, depth + 1));
    }

    private void check(Expr expression, int depth) {
        if (expression instanceof Expr.Var column
                && column.levelsUp() == depth
                && !existed(column)) {
            throw refused(
                    past,
                    "A policy reads a column that the table did not have with this type at that"
                            + " time.");
        }
        if (expression instanceof Expr.SubLink link) {
            check(link.query(), depth + 1);
        }
        ExprTree.each(expression, child -> check(child, depth));
    }

    private boolean existed(Expr.Var column) {
        int number = column.attribute();
        if (number <= 0) {
            return number < 0 || past.rowType() == column.type();
        }
        return number <= past.columns().size() && past.column(number).type() == column.type();
    }

    private static SqlException refused(Relation table, String detail) {
        return SqlErrors.denied(
                        "row-level security policies of table \""
                                + table.name()
                                + "\" cannot be applied to its past")
                .withDetail(detail);
    }
}
