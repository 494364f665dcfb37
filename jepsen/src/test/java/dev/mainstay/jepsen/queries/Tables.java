package dev.mainstay.jepsen.queries;

import java.util.ArrayList;
import java.util.List;

/// Creates, fills, indexes and migrates the tables of a round.
final class Tables {

    interface Command {
        /// Runs a statement on both servers, and tells whether it succeeded.
        boolean run(String sql);
    }

    private static final List<SqlType> COMMON =
            List.of(SqlType.INT4, SqlType.INT4, SqlType.TEXT, SqlType.TEXT, SqlType.DATE);

    private static final List<String> COLLATIONS = List.of("en-x-icu", "sv-x-icu", "de-x-icu");

    private final Dice dice;

    private final Command command;

    /// The few types of this round, so that columns of different tables can be joined.
    private final List<SqlType> palette = new ArrayList<>();

    /// The COLLATE clause of this round, or the empty text. Two collations would mostly conflict.
    private final String collation;

    private final List<Table> all = new ArrayList<>();

    Tables(Dice dice, Command command) {
        this.dice = dice;
        this.command = command;
        collation = dice.percent(35) ? " collate \"" + dice.pick(COLLATIONS) + '"' : "";
        palette.add(collation.isEmpty() ? dice.pick(COMMON) : SqlType.TEXT);
        // With few types, more joins find partners and more conditions imply each other.
        if (dice.percent(80)) {
            palette.addAll(dice.some(SqlType.ALL, 3));
        }
    }

    List<Table> all() {
        return all;
    }

    void create(int rows) {
        var table = new Table(dice.name("t"), rows);
        var definitions = new ArrayList<String>();
        for (int left = dice.between(2, 5); left > 0; left--) {
            var column = newColumn();
            table.columns.add(column);
            definitions.add(definition(column, dice.percent(15)));
        }
        definitions.add(dice.below(definitions.size()), "id int4" + dice.oneOf("", " not null"));
        if (dice.percent(65)) {
            var key = dice.percent(45) ? List.of(Table.ID) : keys(table, 2, true);
            definitions.add("primary key (" + names(key) + ")");
            table.indexes.add(new Table.Index(key, "", true));
        }
        if (!command.run(
                "create table %s (%s)".formatted(table.name, String.join(", ", definitions)))) {
            return;
        }
        all.add(table);
        for (int left = dice.below(3); left > 0; left--) {
            index(table);
        }
        fill(table);
        for (int left = dice.below(4); left > 0; left--) {
            migrate(table);
        }
    }

    private Column newColumn() {
        var type = dice.pick(palette);
        return new Column(
                dice.name("@.c") + "_", dice.percent(60) ? dice.pick(type.comparable()) : type);
    }

    private String definition(Column column, boolean hasDefault) {
        var text =
                column.of("").sql()
                        + " "
                        + column.type().declaration(dice)
                        + collate(column.type(), 65);
        if (!hasDefault) {
            return text;
        }
        return text
                + dice.oneOf("", " not null")
                + " default "
                + Marks.quoted(Grammar.value(dice, column.type()));
    }

    /// Returns the round's COLLATE clause for some of the texts.
    private String collate(SqlType type, int percent) {
        boolean isText = type.comparable().contains(SqlType.TEXT) || type == SqlType.TEXTS;
        return isText && !collation.isEmpty() && dice.percent(percent) ? collation : "";
    }

    private List<Column> keys(Table table, int most, boolean isUnique) {
        var keys = new ArrayList<>(dice.some(table.columns, most));
        if (dice.percent(isUnique ? 65 : 15)) {
            keys.add(dice.below(keys.size() + 1), Table.ID);
        }
        return keys;
    }

    static String names(List<Column> columns) {
        return String.join(", ", columns.stream().map(column -> column.of("").sql()).toList());
    }

    private void fill(Table table) {
        var insert = "insert into %s (%s) ".formatted(table.name, names(table.columnsAndId()));
        if (table.rows > 100) {
            var values = table.columns.stream().map(column -> series(column.type())).toList();
            command.run(
                    insert
                            + "select %s, g from generate_series(1, %d) g on conflict do nothing"
                                    .formatted(String.join(", ", values), table.rows));
            return;
        }
        for (int id = 0; id < table.rows; id++) {
            var values =
                    table.columns.stream()
                            .map(column ->
                                    dice.percent(15)
                                            ? "null"
                                            : Marks.quoted(Grammar.value(dice, column.type())))
                            .toList();
            command.run(insert + "values (%s, %d)".formatted(String.join(", ", values), id));
        }
    }

    /// Generates an expression of `g` that cycles through values which fit every declaration.
    private String series(SqlType type) {
        if (dice.percent(40) && type.comparable().contains(SqlType.INT4)) {
            return "g * 37 % " + dice.between(50, 3000);
        }
        var values = new ArrayList<String>();
        Grammar.section("values " + type.symbol()).stream()
                .filter(value -> !type.comparable().contains(SqlType.TEXT) || value.length() < 2)
                .limit(8)
                .forEach(value -> values.add(Marks.quoted(value)));
        return "(array[%s])[1 + g / %d %% %d]::%s"
                .formatted(
                        String.join(", ", values), dice.between(1, 9), values.size(), type.sql());
    }

    /// Empties a table and fills it again from a copy, as a load does.
    void reload(Table table) {
        var columns = names(table.columnsAndId());
        command.run(
                "create temp table copied as select %s from %s; truncate %2$s; "
                                .formatted(columns, table.name)
                        + "insert into %s (%s) table copied; drop table copied"
                                .formatted(table.name, columns));
    }

    /// Changes a table or its statistics.
    void migrate(Table table) {
        var alter = "alter table " + table.name;
        var column = dice.pick(table.columns);
        var name = column.of("").sql();
        switch (dice.below(14)) {
            case 0, 1 -> {
                var added = newColumn();
                if (command.run(alter + " add " + definition(added, dice.percent(75)))) {
                    table.columns.add(added);
                }
            }
            case 2 -> {
                if (table.columns.size() > 2 && command.run(alter + " drop " + name)) {
                    table.columns.remove(column);
                    table.forgetIndexes(column);
                }
            }
            case 3 -> changeType(table, column);
            case 4 ->
                    command.run(
                            alter
                                    + " alter "
                                    + name
                                    + " "
                                    + dice.oneOf(
                                            "set not null",
                                            "drop not null",
                                            "drop default",
                                            "set default "
                                                    + Marks.quoted(
                                                            Grammar.value(dice, column.type()))));
            case 5, 6 -> command.run("analyze " + table.name);
            case 7 -> generate(table);
            case 8 -> constrain(table);
            case 9 -> {
                var renamed = new Column(dice.name("@.c") + "_", column.type());
                if (command.run(alter + " rename " + name + " to " + renamed.of("").sql())) {
                    table.columns.set(table.columns.indexOf(column), renamed);
                    table.forgetIndexes(column);
                }
            }
            default -> index(table);
        }
    }

    /// Adds a column that is computed from others, or from constants. Only `select *` reads it.
    private void generate(Table table) {
        var type = dice.pick(table.columns).type();
        var add =
                "alter table %s add %s %s "
                        .formatted(table.name, dice.name("g"), type.declaration(dice));
        if (dice.percent(60)) {
            var value = new Expressions(dice, table.columnsAs("")).of(type, 2);
            command.run(add + "generated always as (" + value + ") stored");
        } else {
            command.run(add + "default (" + new Expressions(dice, List.of()).of(type, 2) + ")");
        }
    }

    private void constrain(Table table) {
        var alter = "alter table " + table.name;
        var key = keys(table, 2, true);
        switch (dice.below(4)) {
            case 0 -> {
                var check = new Expressions(dice, table.columnsAs("")).predicate(1);
                command.run(
                        alter
                                + " add check ("
                                + check
                                + " or id % 3 > 0)"
                                + dice.oneOf("", " not valid"));
            }
            case 1 -> {
                if (command.run(alter + " drop constraint " + table.name + "_pkey")) {
                    table.indexes.clear();
                }
            }
            default -> {
                if (command.run(
                        alter
                                + dice.oneOf(" add primary key (", " add unique (")
                                + names(key)
                                + ")")) {
                    table.indexes.add(new Table.Index(key, "", true));
                }
            }
        }
    }

    private void changeType(Table table, Column column) {
        var type = dice.percent(15) ? SqlType.TEXT : dice.pick(column.type().comparable());
        var declaration = type.declaration(dice);
        var name = column.of("").sql();
        var using = dice.percent(40) ? " using " + name + "::" + declaration : "";
        if (command.run(
                "alter table %s alter %s type %s%s"
                        .formatted(table.name, name, declaration + collate(type, 50), using))) {
            table.columns.set(table.columns.indexOf(column), new Column(column.sql(), type));
            table.forgetIndexes(column);
        }
    }

    private void index(Table table) {
        boolean isUnique = dice.percent(25);
        var expressions = new Expressions(dice, table.columns);
        var keys = new ArrayList<Column>();
        var definitions = new ArrayList<String>();
        for (var column : keys(table, 3, isUnique)) {
            var key =
                    dice.percent(80)
                            ? column
                            : new Column(
                                    Marks.literal(expressions.of(column.type(), 1)), column.type());
            keys.add(key);
            var operators =
                    key.type() == SqlType.TEXT && dice.percent(20) ? " text_pattern_ops" : "";
            var sql =
                    key.equals(column) && dice.percent(90)
                            ? key.of("").sql()
                            : "(" + key.of("").sql() + ")";
            definitions.add(
                    sql + collate(key.type(), 20) + operators + Grammar.pick(dice, "direction"));
        }
        var predicate = dice.percent(25) ? Marks.literal(expressions.predicate(dice.below(2))) : "";
        var text =
                "create %sindex on %s (%s)%s%s%s"
                        .formatted(
                                isUnique ? "unique " : "",
                                table.name,
                                String.join(", ", definitions),
                                dice.percent(25)
                                        ? " include (" + names(dice.some(table.columns, 3)) + ")"
                                        : "",
                                isUnique && dice.percent(20) ? " nulls not distinct" : "",
                                predicate.isEmpty() ? "" : " where " + predicate.replace("@.", ""));
        if (command.run(text)) {
            table.indexes.add(new Table.Index(keys, predicate, isUnique));
        }
    }
}
