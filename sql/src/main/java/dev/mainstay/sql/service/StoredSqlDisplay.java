package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserType;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The SQL that descriptors keep, as PostgreSQL shows it to a user.
public interface StoredSqlDisplay {

    /// An expression over the columns of `relation`.
    String expression(String sql, @Nullable Relation relation, boolean isPretty);

    /// `pg_get_expr`: the value of any column of type `pg_node_tree`.
    String nodeTree(String sql, @Nullable Relation relation, boolean isPretty);

    /// As [#expression], in parentheses unless it is a function's call.
    String key(String sql, Relation relation, boolean isPretty);

    /// A check of a domain, in which VALUE stands for the value.
    String check(UserType domain, UserType.Check check, boolean isPretty);

    /// A trigger's condition over `old` and `new`, in parentheses unless it is pretty.
    String triggerCondition(String sql, Relation table, boolean isPretty);

    /// A function's body of the SQL standard.
    String body(Routine routine);

    /// A view's query, without a semicolon.
    String view(Relation view, boolean isPretty);

    /// The columns of a view that UPDATE can set, by number; null if its rows can't be changed.
    @Nullable Set<Integer> writableColumns(Relation view);
}
