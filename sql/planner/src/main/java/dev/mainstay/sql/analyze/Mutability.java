package dev.mainstay.sql.analyze;

import static dev.mainstay.sql.query.ExprTree.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.SqlJsonCalls;

/// Tells whether an analyzed expression depends on more than its operands. PostgreSQL's counterpart
/// is `contain_mutable_functions`.
public final class Mutability {

    private static final int TEXT_AND_VALUE = 2003;
    private static final int VALUE_AND_TEXT = 2004;

    private final CatalogView catalog;

    public Mutability(CatalogView catalog) {
        this.catalog = catalog;
    }

    public boolean isImmutable(Expr expression) {
        return !ExprTree.contains(expression, this::hasSettings)
                && !ExprTree.contains(
                        expression,
                        part ->
                                function(part) != 0
                                        && volatility(function(part)) != Volatility.IMMUTABLE
                                        && !isFixedText(part)
                                        && !SqlJsonCalls.isImmutable(part))
                && !ExprTree.contains(expression, this::isStableRowComparison)
                && !ExprTree.contains(expression, part -> part instanceof Expr.SqlValue);
    }

    private boolean isStableRowComparison(Expr part) {
        return part instanceof Expr.RowCompare rows
                && rows.operators().stream()
                        .anyMatch(operator ->
                                volatility(BuiltInOperators.get(operator).function())
                                        != Volatility.IMMUTABLE);
    }

    /// Returns whether this is `text || value` for a type whose text depends on no setting. The
    /// operator's own volatility cannot tell that.
    private boolean isFixedText(Expr part) {
        return part instanceof Expr.OperatorCall call
                && (call.function() == TEXT_AND_VALUE || call.function() == VALUE_AND_TEXT)
                && call.arguments().stream()
                        .allMatch(argument -> isTextFixed(argument.type(), "out"));
    }

    /// Returns whether this converts through a text that depends on settings, such as that of a
    /// date.
    private boolean hasSettings(Expr part) {
        return part instanceof Expr.CoerceViaText via
                && !(isTextFixed(via.argument().type(), "out") && isTextFixed(via.type(), "in"));
    }

    private boolean isTextFixed(int oid, String direction) {
        var type = catalog.baseType(oid);
        return type != null && BuiltInProcedures.isTextFixed(type, direction);
    }

    public boolean isVolatile(Expr expression) {
        return ExprTree.contains(
                expression,
                part ->
                        part instanceof Expr.NextValue
                                || (function(part) != 0
                                        && volatility(function(part)) == Volatility.VOLATILE));
    }

    private Volatility volatility(int function) {
        return ProcedureCatalog.get(catalog, function).volatility();
    }
}
