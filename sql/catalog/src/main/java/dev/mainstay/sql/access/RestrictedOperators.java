package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the built-in functions behind a query's operators that PUBLIC may not execute. Index
/// scans, joins and groups compare values without calling those functions, so the statement checks
/// them before it runs. As in PostgreSQL, a sort needs no privilege.
public final class RestrictedOperators {

    private final Set<Integer> functions = new LinkedHashSet<>();

    private RestrictedOperators() {}

    /// Returns the oids of the functions.
    public static List<Integer> of(Query query, CatalogView catalog) {
        var found = new RestrictedOperators();
        found.addQuery(query);
        return found.functions.stream()
                .filter(function -> BuiltInFunctionGrants.isRestricted(function, catalog))
                .toList();
    }

    private void addQuery(Query query) {
        QueryTree.eachButJoins(query, this::addExpression);
        QueryTree.eachSubquery(query, this::addQuery);
        addEqualities(query.groupBy);
        addEqualities(query.distinct);
        for (var window : query.windows) {
            addEqualities(window.partitionBy());
            addEqualities(window.orderBy());
        }
        addSetOperation(query.setOperation);
    }

    private void addExpression(Expr expression) {
        switch (expression) {
            case Expr.OperatorCall call -> functions.add(call.function());
            case Expr.ScalarArrayCall call -> functions.add(call.function());
            case Expr.SubLink link -> addQuery(link.query());
            default -> {}
        }
        ExprTree.each(expression, this::addExpression);
    }

    private void addSetOperation(Query.@Nullable SetOperation root) {
        for (var next = root; next instanceof Query.SetOperation.Node node; next = node.left()) {
            addEqualities(node.groups());
            addSetOperation(node.right());
        }
    }

    private void addEqualities(List<Query.GroupClause> clauses) {
        for (var clause : clauses) {
            var operator = BuiltInOperators.of(CollatedOperators.plain(clause.equality()));
            if (operator != null) {
                functions.add(operator.function());
            }
        }
    }
}
