package dev.mainstay.jepsen.queries;

import java.util.ArrayList;
import java.util.List;

/// Generates the FROM and WHERE clauses of one statement.
final class Sources {

    /// The limit for the product of the sizes of a statement's tables.
    private static final long MAX_COMBINATIONS = 20_000;

    private final Dice dice;
    private final List<Table> tables;
    private final Selects selects;
    private long combinations = 1;

    Sources(Dice dice, List<Table> tables, Selects selects) {
        this.dice = dice;
        this.tables = tables;
        this.selects = selects;
    }

    /// @param outer the columns of enclosing queries
    Source from(List<Column> outer, int depth) {
        var left = item(outer, depth);
        for (int joins = 0; joins < 3 && dice.percent(depth > 0 ? 42 : 15); joins++) {
            left = join(left, outer, depth);
        }
        if (depth > 0 && dice.percent(8)) {
            var right = item(outer, depth);
            return left.join(left.sql() + dice.oneOf(", ", " cross join ") + right.sql(), right);
        }
        return left;
    }

    Source table(Table table, String alias) {
        combinations *= Math.max(1, table.rows);
        return Source.of(table, alias);
    }

    private Source item(List<Column> outer, int depth) {
        var alias = dice.name("a");
        if (depth > 0 && dice.percent(28)) {
            var query = selects.query(outer, List.of(), depth - 1);
            return Source.derived("(" + query.sql() + ") " + alias, query.columnsAs(alias));
        }
        if (depth > 0 && dice.percent(8)) {
            return joinUsing(outer, depth - 1);
        }
        var named = selects.namedQueries();
        if (!named.isEmpty() && combinations < 1000 && dice.percent(50)) {
            var query = dice.pick(named);
            combinations *= 30;
            return Source.derived(query.sql() + " " + alias, query.columnsAs(alias));
        }
        var table = dice.pick(tables);
        return combinations * table.rows <= MAX_COMBINATIONS && dice.percent(93)
                ? table(table, alias)
                : values(outer, alias);
    }

    /// Joins two subqueries by their first columns, which USING merges into one.
    private Source joinUsing(List<Column> outer, int depth) {
        var left = selects.query(outer, List.of(), depth);
        var key = left.types().getFirst();
        var right = selects.query(outer, List.of(key, SqlType.INT4), depth);
        var alias = dice.name("a");
        var columns = new ArrayList<>(left.columnsAs(alias));
        columns.set(0, new Column(columns.getFirst().canonical(), key));
        columns.add(new Column(alias + ".r", SqlType.INT4));
        return Source.derived(
                "((%s) %s %s join (%s) %s(o0, r) using (o0)) %s"
                        .formatted(
                                left.sql(),
                                dice.name("a"),
                                dice.oneOf("inner", "left", "right", "full"),
                                right.sql(),
                                dice.name("a"),
                                alias),
                columns);
    }

    /// Calls a set-returning function with columns of the tables to its left.
    private Source function(List<Column> scope) {
        var alias = dice.name("a");
        var call = Grammar.typed(dice, "set");
        var sql = new Expressions(dice, scope).expand(call.sql(), call.type(), 1);
        combinations *= 3;
        return Source.derived(
                sql + " with ordinality " + alias + "(o0, o1)",
                new Query("", List.of(call.type(), SqlType.INT8), false).columnsAs(alias));
    }

    private Source values(List<Column> outer, String alias) {
        var expressions = new Expressions(dice, outer);
        var types =
                dice.some(dice.pick(tables).columnsAndId(), 2).stream().map(Column::type).toList();
        var columns = new Query("", types, false).columnsAs(alias);
        var names = alias + (types.size() == 1 ? "(o0)" : "(o0, o1)");
        int count = combinations > MAX_COMBINATIONS ? 1 : dice.between(1, 3);
        combinations *= count;
        // In FROM, unnest makes a column of each field of a composite element.
        if (types.stream().noneMatch(type -> type.isArray() || type == SqlType.PAIR)
                && dice.percent(30)) {
            var arrays =
                    types.stream()
                            .map(type ->
                                    "array["
                                            + String.join(
                                                    ", ",
                                                    dice.times(
                                                            dice.between(1, count),
                                                            () -> expressions.of(type, 0)))
                                            + "]")
                            .toList();
            return Source.derived("unnest(" + String.join(", ", arrays) + ") " + names, columns);
        }
        var rows =
                dice.times(
                        count,
                        () ->
                                "("
                                        + String.join(
                                                ", ",
                                                types.stream()
                                                        .map(type -> expressions.of(type, 0))
                                                        .toList())
                                        + ")");
        return Source.derived("(values " + String.join(", ", rows) + ") " + names, columns);
    }

    private Source join(Source left, List<Column> outer, int depth) {
        if (depth > 0 && dice.percent(15)) {
            var alias = dice.name("a");
            var query = selects.query(Source.concat(left.columns(), outer), List.of(), depth - 1);
            var right =
                    Source.derived(
                            "lateral (" + query.sql() + ") " + alias, query.columnsAs(alias));
            var on = dice.percent(60) ? "true" : equality(left.columns(), right.columns());
            return left.join(
                    left.sql() + dice.oneOf(" join ", " left join ") + right.sql() + " on " + on,
                    right);
        }
        if (dice.percent(6)) {
            var right = function(left.columns());
            return left.join(
                    left.sql() + dice.oneOf(" join ", " left join ") + right.sql() + " on true",
                    right);
        }
        var right = item(outer, depth);
        if (dice.percent(15)) {
            var nested = join(right, outer, 0);
            right =
                    new Source(
                            "(" + nested.sql() + ")",
                            nested.columns(),
                            nested.identity(),
                            nested.indexes());
        }
        var kind =
                dice.oneOf(
                        " join ",
                        " join ",
                        " left join ",
                        " left join ",
                        " right join ",
                        " full join ");
        var both = left.join("", right);
        var on =
                kind.equals(" full join ") || dice.percent(80)
                        ? equality(left.columns(), right.columns())
                        : "true";
        if (on.equals("true") || dice.percent(35)) {
            on += Marks.optional(" and " + condition(both, outer, dice.percent(30) ? depth : 0));
        }
        return left.join(left.sql() + kind + right.sql() + " on " + on, right);
    }

    private String equality(List<Column> left, List<Column> right) {
        var column = dice.pick(right);
        var operand =
                dice.percent(85)
                        ? column.sql()
                        : "coalesce(%s, %s)"
                                .formatted(
                                        column.sql(),
                                        new Expressions(dice, right).of(column.type(), 0));
        return operand + " = " + new Expressions(dice, left).comparableWith(column.type(), 1);
    }

    /// Generates a WHERE clause, or nothing.
    String where(Source source, List<Column> outer, int depth) {
        var conditions = new ArrayList<String>();
        if (!outer.isEmpty() && dice.percent(70)) {
            var correlation = equality(outer, source.columns());
            conditions.add(
                    dice.percent(75)
                            ? correlation
                            : correlation.replaceFirst(
                                    " = ",
                                    dice.oneOf(" < ", " >= ", " <> ", " is not distinct from ")));
        }
        for (int left = dice.pick(List.of(0, 0, 1, 1, 1, 2)); left > 0; left--) {
            conditions.add(condition(source, outer, depth));
        }
        var parts = conditions.stream().map(part -> Marks.reducible(part, "true")).toList();
        return parts.isEmpty() ? "" : Marks.optional(" where " + String.join(" and ", parts));
    }

    String condition(Source source, List<Column> outer, int depth) {
        var scope = dice.percent(25) ? Source.concat(source.columns(), outer) : source.columns();
        var expressions = new Expressions(dice, scope);
        if (depth > 0 && dice.percent(30)) {
            var test = sublink(scope, depth - 1);
            return dice.percent(80)
                    ? test
                    : "("
                            + test
                            + dice.oneOf(
                                    " is null", " is not true", " or " + expressions.predicate(0))
                            + ")";
        }
        if (!source.indexes().isEmpty() && dice.percent(45)) {
            var first = indexCondition(dice, dice.pick(source.indexes()), expressions);
            return dice.percent(85)
                    ? first
                    : "("
                            + first
                            + " or "
                            + indexCondition(dice, dice.pick(source.indexes()), expressions)
                            + ")";
        }
        return dice.percent(20)
                ? equality(source.columns(), source.columns())
                : expressions.predicate(dice.below(3));
    }

    /// Restricts the leading keys of an index, and mostly repeats the predicate of a partial index.
    static String indexCondition(Dice dice, Table.Index index, Expressions expressions) {
        var keys = index.keys().subList(0, dice.between(1, index.keys().size()));
        var parts = new ArrayList<String>();
        if (keys.size() > 1 && dice.percent(25)) {
            parts.add(expressions.rowComparison(keys));
        } else {
            for (var key : keys.subList(0, keys.size() - 1)) {
                parts.add(
                        expressions
                                .expand(Grammar.pick(dice, "prefix"), key.type(), 0)
                                .replace("‹›", key.sql()));
            }
            parts.addAll(
                    dice.times(dice.between(1, 2), () -> expressions.restriction(keys.getLast())));
        }
        if (!index.predicate().isEmpty() && dice.percent(70)) {
            parts.add(index.predicate());
        }
        return "("
                + String.join(
                        " and ", parts.stream().map(part -> Marks.reducible(part, "true")).toList())
                + ")";
    }

    private String sublink(List<Column> scope, int depth) {
        var expressions = new Expressions(dice, scope);
        var outer = dice.percent(60) ? scope : List.<Column>of();
        if (dice.percent(35)) {
            return "("
                    + dice.oneOf("", "not ")
                    + "exists ("
                    + selects.query(scope, List.of(), depth).sql()
                    + "))";
        }
        var left = dice.times(dice.percent(80) ? 1 : 2, expressions::any);
        var types =
                left.stream()
                        .map(column ->
                                dice.percent(60)
                                        ? column.type()
                                        : dice.pick(column.type().comparable()))
                        .toList();
        if (left.size() == 1 && dice.percent(20)) {
            return "(%s %s %s)"
                    .formatted(
                            left.getFirst().sql(),
                            Grammar.pick(dice, "comparison"),
                            selects.scalar(outer, types.getFirst(), depth));
        }
        var operator =
                dice.percent(65)
                        ? dice.oneOf("in", "not in")
                        : Grammar.pick(dice, "comparison") + dice.oneOf(" any", " all");
        return "((%s) %s (%s))"
                .formatted(
                        String.join(", ", left.stream().map(Column::sql).toList()),
                        operator,
                        selects.query(outer, types, depth).sql());
    }
}
