package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parameters or PL/pgSQL variables of a DDL statement, with their values. Only the query of
/// CREATE TABLE AS may use them.
public final class BoundParameters {

    public static final BoundParameters NONE =
            new BoundParameters(List.of(), null, new @Nullable Object[0]);

    private final List<Integer> types;
    private final @Nullable VariableResolver variables;
    private final @Nullable Object[] values;

    public BoundParameters(
            List<Integer> types, @Nullable VariableResolver variables, @Nullable Object[] values) {
        this.types = types;
        this.variables = variables;
        this.values = values;
    }

    /// Returns a context in which a query can name the parameters.
    public AnalyzerContext declareIn(AnalyzerContext context) {
        return types.isEmpty() && variables == null
                ? context
                : context.withParameterTypes(types).withVariables(variables);
    }

    /// Replaces the parameters in a query by their values, and returns whether there were any.
    public boolean substitute(Query query) {
        boolean[] isFound = {false};
        substitute(query, isFound);
        return isFound[0];
    }

    private void substitute(Query query, boolean[] isFound) {
        QueryTree.rewrite(query, expression -> substitute(expression, isFound));
        QueryTree.eachSubquery(query, inner -> substitute(inner, isFound));
    }

    private Expr substitute(Expr expression, boolean[] isFound) {
        if (expression instanceof Expr.Param parameter
                && !parameter.isExecution()
                && parameter.number() > 0) {
            if (parameter.number() > values.length) {
                throw StatementErrors.noParameter(parameter.number());
            }
            isFound[0] = true;
            return new Expr.Const(
                    parameter.type(),
                    parameter.typmod(),
                    values[parameter.number() - 1],
                    parameter.location());
        }
        if (expression instanceof Expr.SubLink link) {
            substitute(link.query(), isFound);
        }
        return ExprTree.map(expression, child -> substitute(child, isFound));
    }
}
