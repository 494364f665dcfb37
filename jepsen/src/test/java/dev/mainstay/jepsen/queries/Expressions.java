package dev.mainstay.jepsen.queries;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Generates expressions over the columns of a scope. Except for [#fallible], no value makes them
/// fail, so it does not matter whether a plan evaluates them.
final class Expressions {

    private static final Pattern SYMBOL = Pattern.compile("\\$([a-z][a-z0-9_]*)");

    private final Dice dice;
    private final List<Column> scope;

    Expressions(Dice dice, List<Column> scope) {
        this.dice = dice;
        this.scope = List.copyOf(scope);
    }

    /// Picks a type, mostly that of a column.
    SqlType type() {
        return scope.isEmpty() || dice.percent(10)
                ? dice.pick(SqlType.ALL)
                : dice.pick(scope).type();
    }

    /// Generates a column, or less often another expression, of any type.
    Column any() {
        if (!scope.isEmpty() && dice.percent(65)) {
            return dice.pick(scope);
        }
        var type = type();
        return new Column(of(type, 2), type);
    }

    String of(SqlType type, int depth) {
        var leaf = leaf(type);
        if (depth == 0 || dice.percent(35)) {
            return leaf;
        }
        if (type == SqlType.BOOL && dice.percent(50)) {
            return predicate(depth - 1);
        }
        var template = Grammar.pick(dice, dice.percent(30) ? "any type" : type.symbol());
        var text = "(" + expand(template, type, depth - 1) + ")";
        // Some functions of a varchar or a cidr return a text or an inet.
        var exact = type == SqlType.VARCHAR || type == SqlType.CIDR ? "::" + type.sql() : "";
        return Marks.reducible(text + exact, leaf);
    }

    /// Generates a call that may fail, with arguments that cannot.
    String fallible() {
        return expand(Grammar.pick(dice, "fallible"), type(), dice.below(2));
    }

    /// Generates an expression of a type that compares with the given type.
    String comparableWith(SqlType type, int depth) {
        var columns = scope.stream().filter(c -> type.comparable().contains(c.type())).toList();
        if (!columns.isEmpty() && dice.percent(70)) {
            var column = dice.pick(columns);
            return dice.percent(75) ? column.sql() : of(column.type(), depth);
        }
        return of(dice.pick(type.comparable()), depth);
    }

    String predicate(int depth) {
        if (depth > 0 && dice.percent(45)) {
            var operator = dice.oneOf(" and ", " and ", " or ");
            var neutral = operator.equals(" and ") ? "true" : "false";
            var parts =
                    dice.times(
                            dice.between(2, 3),
                            () -> Marks.reducible(predicate(depth - 1), neutral));
            return dice.percent(80)
                    ? "(" + String.join(operator, parts) + ")"
                    : "(not (" + String.join(operator, parts) + "))";
        }
        if (dice.percent(15)) {
            return "(" + expand(Grammar.pick(dice, "bool"), SqlType.BOOL, depth) + ")";
        }
        return dice.percent(10) ? rowComparison(List.of(any(), any())) : restriction(any());
    }

    /// Generates a condition on one column, in the forms that an index can serve.
    String restriction(Column column) {
        var type = column.type();
        var section =
                type.comparable().contains(SqlType.TEXT) && dice.percent(30)
                        ? "pattern"
                        : "restriction";
        var template = Grammar.pick(dice, section);
        return "(" + expand(template, type, 1).replace("‹›", column.sql()) + ")";
    }

    String rowComparison(List<Column> columns) {
        var left = "row(" + String.join(", ", columns.stream().map(Column::sql).toList()) + ")";
        if (dice.percent(25)) {
            var rows = dice.times(dice.between(1, 4), () -> row(columns));
            return "("
                    + left
                    + dice.oneOf(" in (", " in (", " not in (")
                    + String.join(", ", rows)
                    + "))";
        }
        return "(" + left + " " + Grammar.pick(dice, "comparison") + " " + row(columns) + ")";
    }

    private String row(List<Column> columns) {
        return "row("
                + String.join(", ", columns.stream().map(c -> operand(c.type())).toList())
                + ")";
    }

    /// Generates a constant that compares with the given type: typed, untyped, or a bare number.
    private String operand(SqlType type) {
        if (type != SqlType.PAIR && dice.percent(25)) {
            return Marks.value(dice, type);
        }
        if (type.comparable().contains(SqlType.INT4) && dice.percent(30)) {
            return Grammar.pick(dice, "bare_number");
        }
        return constant(dice.percent(50) ? type : dice.pick(type.comparable()));
    }

    String constant(SqlType type) {
        var value = dice.percent(6) ? "null" : Marks.value(dice, type);
        return value + "::" + type.sql();
    }

    private String leaf(SqlType type) {
        var columns = scope.stream().filter(column -> column.type() == type).toList();
        return columns.isEmpty() || dice.percent(15) ? constant(type) : dice.pick(columns).sql();
    }

    /// Replaces the symbols of a template. A symbol that ends in `_1` repeats its first expansion.
    String expand(String template, SqlType type, int depth) {
        var repeated = new ArrayList<String>();
        var other = type();
        return SYMBOL.matcher(template)
                .replaceAll(match -> {
                    var name = match.group(1);
                    if (name.endsWith("_1") && repeated.isEmpty()) {
                        repeated.add(
                                symbol(name.substring(0, name.length() - 2), type, other, depth));
                    }
                    return Matcher.quoteReplacement(
                            name.endsWith("_1")
                                    ? repeated.getFirst()
                                    : symbol(name, type, other, depth));
                });
    }

    private String symbol(String name, SqlType type, SqlType other, int depth) {
        return switch (name) {
            case "same" -> of(type, depth);
            case "type" -> type.sql();
            case "declaration" -> type.declaration(dice);
            case "similar" -> comparableWith(type, depth);
            case "similar_declaration" -> dice.pick(type.comparable()).declaration(dice);
            case "other" -> of(other, depth);
            case "operand" -> operand(type);
            case "array" -> array(type);
            case "predicate" -> predicate(depth);
            case "digits" -> Integer.toString(dice.below((int) Math.pow(10, dice.between(1, 9))));
            default ->
                    SqlType.ALL.stream()
                            .filter(candidate -> candidate.symbol().equals(name))
                            .findFirst()
                            .map(named -> of(named, depth))
                            .orElseGet(() -> expand(Grammar.pick(dice, name), type, depth));
        };
    }

    /// Generates the operand of ANY or ALL.
    private String array(SqlType type) {
        if (type.isArray()) {
            return "select " + constant(type);
        }
        var element = dice.percent(60) ? type : dice.pick(type.comparable());
        var elements =
                dice.times(
                        dice.below(5), () -> dice.percent(85) ? constant(element) : leaf(element));
        return "array[" + String.join(", ", elements) + "]::" + element.sql() + "[]";
    }
}
