package dev.mainstay.jepsen.queries;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;

/// Generates the queries of one statement. Each has exactly one right answer: LIMIT follows an
/// ORDER BY of all that is shown, and a value that stands for its equals is made canonical.
final class Selects {

    private final Dice dice;
    private final Sources sources;

    /// The views and the common table expressions in scope, each with its name as its SQL.
    private final List<Query> namedQueries = new ArrayList<>();

    Selects(Dice dice, List<Table> tables, List<Query> views) {
        this.dice = dice;
        namedQueries.addAll(views);
        sources = new Sources(dice, tables, this);
    }

    Sources sources() {
        return sources;
    }

    List<Query> namedQueries() {
        return namedQueries;
    }

    /// @param outer the columns of enclosing queries
    /// @param types the types of the result; empty for any
    Query query(List<Column> outer, List<SqlType> types, int depth) {
        if (depth > 0 && dice.percent(15)) {
            return dice.percent(60)
                    ? setOperation(outer, types, depth - 1)
                    : with(outer, types, depth - 1);
        }
        if (!outer.isEmpty() && dice.percent(6)) {
            var where =
                    dice.percent(50) ? " where " + new Expressions(dice, outer).predicate(0) : "";
            return Query.select(outputs(outer, types), Marks.optional(where), false);
        }
        var source = sources.from(outer, depth);
        var from = " from " + source.sql() + sources.where(source, outer, depth);
        return switch (dice.below(12)) {
            case 0, 1, 2 -> grouped(source, from, types);
            case 3 -> windowed(source, from, types);
            case 4 -> distinct(source, from, types);
            case 5, 6, 7 -> ordered(sortKeys(source), from, types);
            default -> Query.select(projection(source, outer, types, depth), from, false);
        };
    }

    private List<Column> projection(
            Source source, List<Column> outer, List<SqlType> types, int depth) {
        var scope =
                new ArrayList<>(
                        dice.percent(25)
                                ? Source.concat(source.columns(), outer)
                                : source.columns());
        var outputs = new ArrayList<>(outputs(scope, types));
        var alias = dice.pick(source.identity()).sql();
        if (types.isEmpty() && alias.matches("a\\d+\\.\\w+") && dice.percent(15)) {
            var name = alias.substring(0, alias.indexOf('.'));
            var wholeRow = Grammar.pick(dice, "whole row").replace("‹›", name);
            // An outer join makes the whole row of a join's alias NULL. PostgreSQL 15 gives a row
            // of nulls, so only 18 judges it.
            if (dice.hasNewerForms() || !source.sql().contains("using (o0)) " + name)) {
                outputs.add(new Column(wholeRow, SqlType.TEXT));
            }
        }
        if (depth > 0 && types.isEmpty() && dice.percent(30)) {
            var type = dice.pick(scope).type();
            outputs.add(new Column(scalar(scope, type, depth - 1), type));
        }
        if (types.isEmpty() && dice.percent(8)) {
            var call = Grammar.typed(dice, "set");
            outputs.add(
                    new Column(
                            new Expressions(dice, scope).expand(call.sql(), call.type(), 0),
                            call.type()));
        }
        return outputs;
    }

    /// Generates a subquery that returns one row at most.
    String scalar(List<Column> outer, SqlType type, int depth) {
        var source = sources.from(outer, depth);
        var from = " from " + source.sql() + sources.where(source, outer, depth);
        var local = source.columns().stream().filter(column -> column.type() == type).toList();
        String sql;
        if (type.hasMinAndMax() && !local.isEmpty() && dice.percent(50)) {
            sql =
                    "select "
                            + type.canonical(
                                    dice.oneOf("min(", "max(") + dice.pick(local).sql() + ")")
                            + from;
        } else if (type.comparable().contains(SqlType.INT4) && dice.percent(40)) {
            sql = "select least(count(*), 999)::" + type.sql() + from;
        } else {
            var value =
                    local.isEmpty()
                            ? new Expressions(dice, source.columns()).of(type, 1)
                            : dice.pick(local).sql();
            sql =
                    "select %s%s order by %s%s limit 1"
                            .formatted(
                                    type.canonical(value),
                                    from,
                                    value,
                                    Grammar.pick(dice, "direction"));
        }
        return Marks.reducible("(" + sql + ")", "null::" + type.sql());
    }

    private List<Column> outputs(List<Column> scope, List<SqlType> types) {
        var expressions = new Expressions(dice, scope);
        if (types.isEmpty()) {
            return dice.times(dice.between(1, 4), expressions::any);
        }
        return types.stream()
                .map(type -> new Column(expressions.of(type, dice.below(2)), type))
                .toList();
    }

    /// Selects all the columns if any types will do, and else expressions over them.
    private List<Column> allOrOutputs(List<Column> columns, List<SqlType> types) {
        return types.isEmpty() ? columns : outputs(columns, types);
    }

    private static List<Column> canonical(List<Column> columns) {
        return columns.stream()
                .map(column -> new Column(column.canonical(), column.type()))
                .toList();
    }

    private static String list(List<Column> columns) {
        return String.join(", ", columns.stream().map(Column::sql).toList());
    }

    private List<Column> sortKeys(Source source) {
        var keys = new ArrayList<Column>();
        if (!source.indexes().isEmpty() && dice.percent(60)) {
            var index = dice.pick(source.indexes()).keys();
            keys.addAll(
                    index.subList(dice.percent(75) ? 0 : dice.below(index.size()), index.size()));
        }
        if (keys.isEmpty() || dice.percent(30)) {
            keys.addAll(
                    dice.times(dice.between(1, 3), new Expressions(dice, source.columns())::any));
        }
        return keys;
    }

    private String orderBy(List<Column> keys) {
        var common = dice.oneOf("", " desc");
        boolean isMixed = dice.percent(50);
        return " order by "
                + String.join(
                        ", ",
                        keys.stream()
                                .map(key ->
                                        key.sql()
                                                + (isMixed
                                                        ? Grammar.pick(dice, "direction")
                                                        : common))
                                .toList());
    }

    private Query ordered(List<Column> keys, String from, List<SqlType> types) {
        var limit = dice.percent(70) ? Marks.optional(" " + Grammar.pick(dice, "limit")) : "";
        return Query.select(
                allOrOutputs(canonical(keys), types), from + orderBy(keys) + limit, true);
    }

    private Query grouped(Source source, String from, List<SqlType> types) {
        var keys = dice.percent(30) ? List.<Column>of() : sortKeys(source);
        var columns = new ArrayList<>(canonical(keys));
        columns.addAll(dice.times(dice.between(1, 3), new Aggregates(dice, source)::aggregate));
        var rest = from;
        if (!keys.isEmpty() && dice.percent(25)) {
            // PostgreSQL 15 confuses equal expressions in grouping sets, so these take columns
            // only. Two columns of one type may be the same column of a subquery.
            var seen = EnumSet.noneOf(SqlType.class);
            keys =
                    dice.some(source.columns(), 3).stream()
                            .filter(key -> seen.add(key.type()))
                            .toList();
            columns = new ArrayList<>(canonical(keys));
            columns.add(new Aggregates(dice, source).aggregate());
            columns.add(new Column("grouping(" + list(keys) + ")", SqlType.INT4));
            rest +=
                    " group by "
                            + Grammar.pick(dice, "grouping")
                                    .replace("‹›", list(keys))
                                    .replace("‹1›", keys.getFirst().sql());
        } else if (!keys.isEmpty()) {
            rest += " group by " + list(keys);
        }
        if (dice.percent(30)) {
            rest +=
                    Marks.optional(
                            " having " + new Expressions(dice, columns).predicate(dice.below(2)));
        }
        return dice.percent(25)
                ? ordered(columns, rest, types)
                : Query.select(allOrOutputs(columns, types), rest, false);
    }

    private Query windowed(Source source, String from, List<SqlType> types) {
        var columns = new ArrayList<>(dice.some(source.columns(), 2));
        columns.addAll(dice.times(dice.between(1, 2), new Aggregates(dice, source)::window));
        return dice.percent(20)
                ? ordered(columns, from, types)
                : Query.select(allOrOutputs(columns, types), from, false);
    }

    private Query distinct(Source source, String from, List<SqlType> types) {
        var keys = sortKeys(source);
        if (dice.percent(50)) {
            var all = Source.concat(keys, dice.some(source.columns(), 2));
            var outputs = allOrOutputs(canonical(all), types);
            return new Query(
                    "select distinct on ("
                            + list(keys)
                            + ") "
                            + Query.list(outputs)
                            + from
                            + orderBy(all),
                    outputs.stream().map(Column::type).toList(),
                    true);
        }
        var sql = "select distinct " + Query.list(keys) + from;
        return canonicalRows(
                new Query(sql, keys.stream().map(Column::type).toList(), false), types);
    }

    private Query canonicalRows(Query query, List<SqlType> types) {
        var alias = dice.name("a");
        var columns = query.columnsAs(alias);
        var source = Source.derived("(" + query.sql() + ") " + alias, canonical(columns));
        var from =
                " from "
                        + source.sql()
                        + (dice.percent(40) ? sources.where(source, List.of(), 0) : "");
        return dice.percent(30)
                ? ordered(columns, from, types)
                : Query.select(allOrOutputs(source.columns(), types), from, false);
    }

    private Query setOperation(List<Column> outer, List<SqlType> types, int depth) {
        var left = query(outer, types, depth);
        var sql = "(" + left.sql() + ")";
        for (int more = dice.percent(75) ? 1 : 2; more > 0; more--) {
            var operator =
                    dice.oneOf(
                            "union",
                            "union all",
                            "union all",
                            "intersect",
                            "intersect all",
                            "except",
                            "except all");
            // A narrower type on the right is converted to the type on the left.
            var narrower =
                    left.types().stream()
                            .map(type ->
                                    dice.percent(30)
                                                    && type.compareTo(SqlType.INT2) > 0
                                                    && type.compareTo(SqlType.FLOAT8) <= 0
                                            ? SqlType.INT2
                                            : type)
                            .toList();
            sql +=
                    Marks.optional(
                            " " + operator + " (" + query(outer, narrower, depth).sql() + ")");
        }
        var plain = new Query(sql, left.types(), false);
        if (plain.columnsAs("a").stream()
                        .allMatch(column -> column.canonical().equals(column.sql()))
                && dice.percent(60)) {
            return dice.percent(60) ? plain : orderedByPosition(plain);
        }
        return canonicalRows(plain, types);
    }

    private Query orderedByPosition(Query query) {
        var positions =
                IntStream.range(0, query.types().size())
                        .mapToObj(i -> new Column(String.valueOf(i + 1), query.types().get(i)))
                        .toList();
        return new Query(
                query.sql() + orderBy(positions) + " " + Grammar.pick(dice, "limit"),
                query.types(),
                true);
    }

    private Query with(List<Column> outer, List<SqlType> types, int depth) {
        var name = dice.name("w");
        var body = query(outer, List.of(), depth);
        var definition =
                name
                        + dice.oneOf(" as (", " as materialized (", " as not materialized (")
                        + body.sql()
                        + ")";
        if (dice.percent(20)) {
            var step = outputs(new Query("", body.types(), false).columnsAs(name), body.types());
            var plain =
                    body.columnsAs("s").stream()
                            .map(c ->
                                    c.canonical()
                                            + "::"
                                            + c.type().sql()
                                            + c.sql().replace("s.", " as "))
                            .toList();
            definition =
                    ("recursive %s as (select %s, 1 as n from (%s) s"
                                    + " %s select %s, n + 1 from %s where n < 3)")
                            .formatted(
                                    name,
                                    String.join(", ", plain),
                                    body.sql(),
                                    dice.oneOf("union", "union all"),
                                    list(canonical(step)),
                                    name);
        }
        namedQueries.add(new Query(name, body.types(), false));
        var main = query(outer, types, depth);
        namedQueries.removeLast();
        var alias = dice.name("a");
        return main.sql().startsWith("with ")
                ? new Query(
                        "with %s select * from (%s) %s".formatted(definition, main.sql(), alias),
                        main.types(),
                        false)
                : new Query(
                        "with " + definition + " " + main.sql(), main.types(), main.isOrdered());
    }
}
