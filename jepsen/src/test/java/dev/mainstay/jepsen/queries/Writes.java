package dev.mainstay.jepsen.queries;

import java.util.ArrayList;
import java.util.List;

/// Generates one INSERT, UPDATE, DELETE or MERGE. It keeps `id` unique, and joins by `id` where
/// several partners would leave the result open.
final class Writes {

    private final Dice dice;
    private final Table table;
    private final List<Table> tables;
    private final Selects selects;
    private final Sources sources;
    private final Source target;

    Writes(Dice dice, Table table, List<Table> tables) {
        this.dice = dice;
        this.table = table;
        this.tables = tables;
        selects = new Selects(dice, tables, List.of());
        sources = selects.sources();
        target = sources.table(table, "x");
    }

    String write() {
        if (dice.percent(18)) {
            return dice.hasNewerForms() && dice.percent(60)
                    ? merge() + " returning merge_action(), s.id, " + oldAndNew()
                    : merge();
        }
        var sql =
                switch (dice.below(7)) {
                    case 0, 1 -> insertValues();
                    case 2 -> insertSelect();
                    case 3, 4, 5 -> update();
                    default -> delete();
                };
        if (dice.percent(50)) {
            return sql;
        }
        if (dice.hasNewerForms() && dice.percent(40)) {
            return sql + " returning " + oldAndNew();
        }
        var outputs = dice.times(2, new Expressions(dice, target.columns())::any);
        if (dice.percent(25)) {
            outputs.add(
                    new Column(Grammar.pick(dice, "whole row").replace("‹›", "x"), SqlType.TEXT));
        }
        var returning = sql + " returning " + Query.list(outputs);
        return dice.percent(80)
                ? returning
                : "with changed as (%s) select *, (select count(*) from %s) from changed"
                        .formatted(returning, table.name);
    }

    private String oldAndNew() {
        var scope = Source.concat(table.columnsAs("old"), table.columnsAs("new"));
        return Query.list(dice.times(3, new Expressions(dice, scope)::any));
    }

    /// Returns the first of 10,000 ids that no row has.
    private int freshIds() {
        return dice.serial() * 10_000;
    }

    private String value(Column column, List<Column> scope) {
        var type = dice.percent(80) ? column.type() : dice.pick(column.type().comparable());
        return new Expressions(dice, scope).of(type, dice.below(3));
    }

    private String values(List<Column> columns, List<Column> scope) {
        return String.join(
                ", ",
                columns.stream()
                        .map(column -> dice.percent(8) ? "default" : value(column, scope))
                        .toList());
    }

    private String assignments(List<Column> scope) {
        var columns = dice.some(table.columns, 2);
        var first = columns.getFirst();
        if (List.of(SqlType.INTS, SqlType.JSONB, SqlType.PAIR).contains(first.type())
                && dice.percent(50)) {
            var part = Grammar.pick(dice, "part of " + first.type().symbol());
            return " set "
                    + first.of("").sql()
                    + new Expressions(dice, scope).expand(part, first.type(), 0);
        }
        if (dice.percent(15)) {
            return " set (" + Tables.names(columns) + ") = row(" + values(columns, scope) + ")";
        }
        return " set "
                + String.join(
                        ", ",
                        columns.stream()
                                .map(column ->
                                        column.of("").sql()
                                                + " = "
                                                + values(List.of(column), scope))
                                .toList());
    }

    private String insertValues() {
        var columns = dice.percent(70) ? table.columns : dice.some(table.columns, 3);
        var rows =
                dice.times(
                        dice.between(1, 3),
                        () -> "(" + values(columns, List.of()) + ", " + freshIds() + ")");
        table.rows += rows.size();
        return "insert into %s as x (%s, id) values %s%s"
                .formatted(
                        table.name, Tables.names(columns), String.join(", ", rows), onConflict());
    }

    private String insertSelect() {
        var source = Source.of(dice.pick(tables), "s");
        var values = table.columns.stream().map(column -> value(column, source.columns())).toList();
        table.rows += 2;
        var id =
                table.indexes.stream()
                                .anyMatch(index ->
                                        index.keys().equals(List.of(Table.ID))
                                                && index.isUnique()
                                                && index.predicate().isEmpty())
                        ? ("case when s.id < 10000 then s.id"
                                        + " else %d + row_number() over (order by s.id) end")
                                .formatted(freshIds())
                        : freshIds() + " + row_number() over (order by s.id)";
        return "insert into %s as x (%s) select %s, %s from %s%s order by s.id limit 5%s"
                .formatted(
                        table.name,
                        Tables.names(table.columnsAndId()),
                        String.join(", ", values),
                        id,
                        source.sql(),
                        sources.where(source, List.of(), 0),
                        onConflict());
    }

    private String onConflict() {
        var unique = table.indexes.stream().filter(Table.Index::isUnique).toList();
        if (unique.isEmpty() || dice.percent(35)) {
            return dice.oneOf("", " on conflict do nothing");
        }
        var index = dice.pick(unique);
        var keys = index.keys().stream().map(key -> "(" + key.of("").sql() + ")").toList();
        var scope = Source.concat(target.columns(), table.columnsAs("excluded"));
        return " on conflict (%s)%s do update%s%s"
                .formatted(
                        String.join(", ", keys),
                        index.predicate().isEmpty()
                                ? ""
                                : " where " + index.predicate().replace("@.", ""),
                        assignments(scope),
                        dice.percent(30)
                                ? Marks.optional(
                                        " where " + new Expressions(dice, scope).predicate(1))
                                : "");
    }

    private String update() {
        var update = "update " + table.name + " x";
        if (dice.percent(25)) {
            var source = Source.of(dice.pick(tables), "s");
            var both = target.join("", source);
            return update
                    + assignments(both.columns())
                    + " from "
                    + source.sql()
                    + " where s.id = x.id"
                    + Marks.optional(" and " + sources.condition(both, List.of(), 0));
        }
        var set = assignments(target.columns());
        if (dice.percent(15)) {
            var column = dice.pick(table.columns);
            set =
                    " set "
                            + column.of("").sql()
                            + " = "
                            + selects.scalar(target.columns(), column.type(), 0);
        } else if (dice.percent(15)) {
            return update
                    + set
                    + ", id = x.id + "
                    + freshIds()
                    + " where x.id < 10000 and "
                    + sources.condition(target, List.of(), 1);
        }
        return update + set + sources.where(target, List.of(), 1);
    }

    private String delete() {
        var delete = "delete from " + table.name + " x";
        if (dice.percent(25)) {
            var other = sources.from(List.of(), 0);
            var both = target.join("", other);
            return delete
                    + " using "
                    + other.sql()
                    + " where "
                    + sources.condition(both, List.of(), 0)
                    + " and x.id % 3 = 0";
        }
        return delete
                + " where "
                + sources.condition(target, List.of(), 1)
                + Marks.optional(" and x.id % 2 = " + dice.below(2));
    }

    private String merge() {
        var source = Source.of(dice.pick(tables), "s");
        var both = target.join("", source);
        var matched = new Expressions(dice, both.columns());
        var clauses = new ArrayList<String>();
        for (int left = dice.between(1, 2); left > 0; left--) {
            var action = dice.oneOf("delete", "do nothing", "update", "update", "update");
            var condition =
                    left > 1 || action.equals("delete") ? " and " + matched.predicate(1) : "";
            clauses.add(
                    Marks.optional(
                            " when matched"
                                    + condition
                                    + " then "
                                    + action
                                    + (action.equals("update")
                                            ? assignments(both.columns())
                                            : "")));
        }
        clauses.add(
                Marks.optional(
                        (" when not matched and s.id < 10 and %s"
                                        + " then insert (%s) values (%s, s.id + %d)")
                                .formatted(
                                        new Expressions(dice, source.columns()).predicate(0),
                                                Tables.names(table.columnsAndId()),
                                        values(table.columns, source.columns()), freshIds())));
        if (dice.hasNewerForms() && dice.percent(40)) {
            clauses.add(
                    Marks.optional(
                            " when not matched by source and %s then %s"
                                    .formatted(
                                            new Expressions(dice, target.columns()).predicate(1),
                                            dice.percent(30)
                                                    ? "delete"
                                                    : "update" + assignments(target.columns()))));
        }
        table.rows += 2;
        var on = dice.percent(30) ? Marks.optional(" and " + matched.predicate(0)) : "";
        return "merge into %s x using %s on x.id = s.id%s%s"
                .formatted(table.name, source.sql(), on, String.join("", clauses));
    }
}
