package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.List;

/// Analyzes `WHERE CURRENT OF cursor` as `ctid = ha.current_of(cursor, table)`, which the planner
/// turns into a look-up.
final class CurrentOfAnalyzer {
    private static final int CURRENT_OF = 13_380;
    private static final int TID_EQUAL = 387;
    private static final int TID_EQUAL_FUNCTION = 1292;
    private static final int REFCURSOR = 1790;
    private static final int CTID = -1;

    private CurrentOfAnalyzer() {}

    static Expr analyze(
            QueryScope scope, TargetTables.WriteTarget table, Expression.CurrentOfExpr written) {
        if (table.view() != null || table.relation().kind() == RelationKind.VIEW) {
            throw SqlErrors.notSupported("WHERE CURRENT OF on a view is not implemented");
        }
        var oid =
                new Expr.Const(
                        Oids.REGCLASS, -1, Integer.toUnsignedLong(table.relation().oid()), 0);
        var position =
                new Expr.FunctionCall(
                        CURRENT_OF,
                        Oids.TID,
                        -1,
                        Expr.Form.CALL,
                        List.of(name(scope, written), oid),
                        0);
        var ctid = new Expr.Var(table.entry(), CTID, Oids.TID, -1, 0, 0);
        return new Expr.OperatorCall(
                OperatorForm.PLAIN,
                TID_EQUAL,
                TID_EQUAL_FUNCTION,
                Oids.BOOL,
                List.of(ctid, position),
                0);
    }

    /// Returns the cursor's name. In a function, a `refcursor` variable of that name holds it.
    private static Expr name(QueryScope scope, Expression.CurrentOfExpr written) {
        var variables = scope.analysis.context.variables();
        var variable = variables == null ? null : variables.find(List.of(written.cursorName()));
        return variable != null && variable.type() == REFCURSOR
                ? new Expr.Param(variable.number(), false, REFCURSOR, -1, 0)
                : new Expr.Const(REFCURSOR, -1, written.cursorName(), 0);
    }
}
