package dev.mainstay.sql.ddl.replication;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import org.jspecify.annotations.Nullable;

/// Analyzes the WHERE clause of a published table. The filter is evaluated long after the commit
/// and outside any user's session, so it may use only columns and what is built in and immutable.
final class RowFilterAnalysis {
    private static final DdlExpressionKind KIND = DdlExpressionKind.PUBLICATION_WHERE;

    private RowFilterAnalysis() {}

    static StoredSqlWriter.Stored of(DdlStatement ddl, Expression written, Relation table) {
        check(
                new Analyzer(ddl.analyzer()).analyzeExpression(written, table, KIND, 0, -1),
                table,
                ddl.view());
        return new StoredSqlWriter(ddl).condition(written, table, KIND);
    }

    private static void check(Expr part, Relation table, CatalogView catalog) {
        var objection = objection(part, table, catalog);
        if (objection != null) {
            throw SqlErrors.notSupported("invalid publication WHERE expression")
                    .withDetail(objection)
                    .at(part.location());
        }
        ExprTree.each(part, inner -> check(inner, table, catalog));
    }

    private static @Nullable String objection(Expr part, Relation table, CatalogView catalog) {
        if (!isAllowedKind(part)) {
            return "Only columns, constants, built-in operators, built-in data types, built-in"
                    + " collations, and immutable built-in functions are allowed.";
        }
        if (part instanceof Expr.Var column && column.attribute() < 0) {
            return "System columns are not allowed.";
        }
        if (CatalogKeys.isUserDefined(part.type())) {
            return "User-defined types are not allowed.";
        }
        int collation =
                switch (part) {
                    case Expr.Var column when column.attribute() > 0 ->
                            table.column(column.attribute()).collation();
                    case Expr.Collate collate -> collate.collation();
                    default -> 0;
                };
        if (Collation.isUserDefined(collation)) {
            return "User-defined collations are not allowed.";
        }
        boolean isMutable =
                part instanceof Expr.RowCompare rows
                        ? rows.operators().stream()
                                .anyMatch(one ->
                                        isMutable(BuiltInOperators.get(one).function(), catalog))
                        : isMutable(ExprTree.function(part), catalog);
        return isMutable ? "User-defined or built-in mutable functions are not allowed." : null;
    }

    private static boolean isAllowedKind(Expr part) {
        return switch (part) {
            case Expr.Var _, Expr.Const _, Expr.FunctionCall _, Expr.OperatorCall _ -> true;
            case Expr.ScalarArrayCall _, Expr.RowCompare _, Expr.Bool _, Expr.Relabel _ -> true;
            case Expr.Collate _, Expr.Case _, Expr.CaseValue _, Expr.ArrayOf _, Expr.Row _ -> true;
            case Expr.Coalesce _, Expr.MinMax _, Expr.NullTest _, Expr.BooleanTest _ -> true;
            default -> false;
        };
    }

    private static boolean isMutable(int function, CatalogView catalog) {
        return function != 0
                && (CatalogKeys.isUserDefined(function)
                        || ExtensionMembers.find(function) != null
                        || ProcedureCatalog.get(catalog, function).volatility()
                                != Volatility.IMMUTABLE);
    }
}
