package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Expr.BoolKind;
import dev.mainstay.sql.query.RowCompareKind;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// Analyzes row comparisons such as `(a, b) < (c, d)`, with one operator for each column.
final class RowComparisonAnalyzer {

    private RowComparisonAnalyzer() {}

    static Expr compare(
            QueryScope scope, List<String> name, List<Expr> left, List<Expr> right, int location) {
        if (left.size() != right.size()) {
            throw unequalLengths(location);
        }
        if (left.isEmpty()) {
            throw SqlErrors.notSupported("cannot compare rows of zero length").at(location);
        }
        var pairs = new ArrayList<Expr>(left.size());
        var lookup =
                left.size() == 1 ? scope.analysis.operators : scope.analysis.operators.implied();
        for (int i = 0; i < left.size(); i++) {
            pairs.add(
                    checked(
                            scope,
                            lookup.call(name, left.get(i), right.get(i), location),
                            location));
        }
        if (pairs.size() == 1) {
            return pairs.getFirst();
        }
        // A user's operator is in no btree family, and has no name here.
        var names =
                pairs.stream()
                        .map(pair ->
                                BuiltInOperators.get(((Expr.OperatorCall) pair).operator()).name())
                        .distinct()
                        .toList();
        return switch (names.size() == 1 ? names.getFirst() : "") {
            case "=" -> new Expr.Bool(BoolKind.AND, pairs, location);
            case "<>" -> new Expr.Bool(BoolKind.OR, pairs, location);
            case "<", "~<~" -> ordered(RowCompareKind.LESS, pairs);
            case "<=", "~<=~" -> ordered(RowCompareKind.LESS_OR_EQUAL, pairs);
            case ">=", "~>=~" -> ordered(RowCompareKind.GREATER_OR_EQUAL, pairs);
            case ">", "~>~" -> ordered(RowCompareKind.GREATER, pairs);
            default ->
                    throw SqlErrors.notSupported(
                                    "could not determine interpretation of row comparison operator "
                                            + String.join(".", name))
                            .withHint(
                                    "Row comparison operators must be associated with btree"
                                            + " operator families.")
                            .at(location);
        };
    }

    static SqlException unequalLengths(int location) {
        return SqlErrors.syntax("unequal number of entries in row expressions").at(location);
    }

    private static Expr checked(QueryScope scope, Expr call, int location) {
        if (call.type() != Oids.BOOL) {
            throw SqlErrors.typeMismatch(
                            "row comparison operator must yield type boolean, not type "
                                    + scope.analysis.types.name(call.type()))
                    .at(location);
        }
        if (SetReturningCalls.isIn(call)) {
            throw SqlErrors.typeMismatch("row comparison operator must not return a set")
                    .at(location);
        }
        return call;
    }

    private static Expr ordered(RowCompareKind kind, List<Expr> pairs) {
        var operators = new ArrayList<Integer>();
        var left = new ArrayList<Expr>();
        var right = new ArrayList<Expr>();
        for (var pair : pairs) {
            var call = (Expr.OperatorCall) pair;
            operators.add(call.operator());
            left.add(call.arguments().getFirst());
            right.add(call.arguments().get(1));
        }
        return new Expr.RowCompare(kind, operators, left, right);
    }
}
