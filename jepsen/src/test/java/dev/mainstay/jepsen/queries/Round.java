package dev.mainstay.jepsen.queries;

import dev.mainstay.jepsen.queries.Servers.Verdict;
import dev.mainstay.jepsen.queries.Statement.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Everything that one seed generates: a few tables, and then queries, writes and migrations. A
/// round ends early if the servers' states may differ: after a finding, or a command that only one
/// of them has run.
final class Round {

    private static final int STEPS = 250;

    private final long seed;
    private final Dice dice;
    private final Servers servers;
    private final Tally tally;
    private final Duration shrinkTime;
    private final Tables tables;
    private final List<Statement> history = new ArrayList<>();
    private @Nullable Shrinker finding;
    private boolean hasEnded;

    Round(long seed, Servers servers, Tally tally, Duration shrinkTime) {
        this.seed = seed;
        this.servers = servers;
        this.tally = tally;
        this.shrinkTime = shrinkTime;
        dice = new Dice(seed, servers.isPostgres18());
        tables = new Tables(dice, this::command);
    }

    /// Runs the round, and returns the report of its finding.
    Optional<String> run() {
        servers.reset();
        SqlType.DEFINITIONS.forEach(this::command);
        command("set timezone = " + Grammar.pick(dice, "zone"));
        if (dice.percent(15)) {
            command("set work_mem = '64kB'");
            tables.create(dice.between(500, 1200));
        }
        for (int left = 20; left > 0 && tables.all().size() < 3; left--) {
            tables.create(dice.percent(5) ? 0 : dice.between(3, 24));
        }
        // Small tables get merge joins and sorted grouping mostly when the other methods are off.
        for (int left = dice.between(0, 3); left > 0; left--) {
            command("set " + Grammar.pick(dice, "method"));
        }
        for (int step = 0; step < STEPS && !hasEnded; step++) {
            int choice = dice.below(100);
            if (choice < 5) {
                transaction();
            } else if (choice < 9) {
                migration();
            } else if (choice < 11) {
                command("set " + Grammar.pick(dice, "setting"));
            } else if (choice < 18) {
                view();
            } else if (choice < 26) {
                callInView();
            } else if (choice < 28) {
                indexScans();
            } else if (choice < 32) {
                setFunction();
            } else if (choice < 35) {
                scalarFunction();
            } else if (choice < 50) {
                call();
            } else {
                query();
            }
        }
        if (finding == null) {
            tally.endRound(!hasEnded);
            return Optional.empty();
        }
        finding.shrinkScript();
        return Optional.of(finding.report(seed));
    }

    private void query() {
        var query =
                new Selects(dice, tables.all(), List.of())
                        .query(List.of(), List.of(), dice.percent(8) ? 3 : dice.below(3));
        var statement =
                new Statement(
                        query.sql(),
                        query.isOrdered() ? Kind.ORDERED_QUERY : Kind.QUERY,
                        dice.percent(30));
        compare(statement);
        for (int left = statement.isBound() && dice.percent(10) ? 7 : 0; left > 0; left--) {
            compare(statement.withText(Marks.withOtherParameters(dice, query.sql())));
        }
    }

    /// Reads one table by the conditions of an index, which the planner is made to prefer.
    private void indexScans() {
        var table = dice.pick(tables.all());
        var source = Source.of(table, "a");
        command("set enable_seqscan = off");
        for (int left = source.indexes().isEmpty() ? 0 : 8; left > 0; left--) {
            var condition =
                    Sources.indexCondition(
                            dice,
                            dice.pick(source.indexes()),
                            new Expressions(dice, source.columns()));
            compare(
                    new Statement(
                            "select a.id from " + source.sql() + " where " + condition,
                            Kind.QUERY,
                            dice.percent(50)));
        }
        command("reset enable_seqscan");
    }

    /// Calls a set-returning SQL function, which can be inlined, for each row of a table.
    private void setFunction() {
        var small = tables.all().stream().filter(table -> table.rows < 100).toList();
        var source = Source.of(dice.pick(small), "a");
        var argument = new Expressions(dice, source.columns()).any();
        var body =
                new Selects(dice, small, List.of())
                        .query(
                                List.of(new Column("f.p", argument.type())),
                                List.of(),
                                dice.below(2));
        var columns =
                IntStream.range(0, body.types().size())
                        .mapToObj(i -> "r" + i + " " + body.types().get(i).sql())
                        .toList();
        var definition =
                "f(p %s) returns table (%s) stable"
                        .formatted(argument.type().sql(), String.join(", ", columns));
        var query =
                "select a.id, r.* from %s %s join f(%s) r on true"
                        .formatted(source.sql(), dice.oneOf("inner", "left"), argument.sql());
        compare(throughFunction(definition, body.sql(), query));
    }

    private void scalarFunction() {
        var source = Source.of(dice.pick(tables.all()), "a");
        var arguments = dice.times(2, new Expressions(dice, source.columns())::any);
        var first = new Column("f.p", arguments.getFirst().type());
        var second = new Column("f.q", arguments.getLast().type());
        var definition =
                "f(p %s, q %s) returns bool %s"
                        .formatted(
                                first.type().sql(),
                                second.type().sql(),
                                dice.oneOf("", "stable", "strict"));
        var body = "select " + new Expressions(dice, List.of(first, second)).predicate(1);
        var call = "f(%s, %s)".formatted(arguments.getFirst().sql(), arguments.getLast().sql());
        var query =
                dice.oneOf("select a.id, %2$s from %1$s", "select a.id from %s where %s")
                        .formatted(source.sql(), call);
        compare(throughFunction(definition, body, query));
    }

    private static Statement throughFunction(String definition, String body, String query) {
        return new Statement(
                "create function %s language sql as $f$ %s $f$; %s; drop function f"
                        .formatted(definition, body, query),
                Kind.QUERY,
                false);
    }

    /// Compares one call, with constants or with columns as its arguments.
    private void call() {
        var constants = new Expressions(dice, List.of());
        if (dice.percent(50)) {
            compare(
                    new Statement(
                            "select " + constants.fallible() + " as o0",
                            Kind.CALL,
                            dice.percent(30)));
            return;
        }
        var values =
                SqlType.ALL.stream()
                        .map(type -> new Column(constants.constant(type), type))
                        .toList();
        var columns =
                IntStream.range(0, values.size())
                        .mapToObj(i -> new Column("s.o" + i + "_", values.get(i).type()))
                        .toList();
        var call = new Expressions(dice, columns).fallible();
        var used =
                IntStream.range(0, values.size())
                        .filter(i -> call.contains(columns.get(i).sql()))
                        .mapToObj(i -> values.get(i).sql() + " as o" + i + "_")
                        .toList();
        var row = "select " + String.join(", ", used);
        var sql =
                used.isEmpty() || dice.percent(80)
                        ? "select %s as o0 from (%s offset 0) s".formatted(call, row)
                        : ("create function f() returns text language plpgsql as $f$ declare s"
                               + " record; begin %s into s; return (%s)::text; end $f$; select f();"
                               + " drop function f")
                                .formatted(row, call);
        compare(new Statement(sql, Kind.CALL, false));
    }

    /// Mainstay stores a view as text, so a query through a view tests how that text is written.
    private void view() {
        var small = tables.all().stream().filter(table -> table.rows < 100).toList();
        var body = new Selects(dice, small, List.of()).query(List.of(), List.of(), dice.below(3));
        var view = new Query("v", body.types(), false);
        var query =
                dice.percent(70)
                        ? "select * from v"
                        : new Selects(dice, small, List.of(view))
                                .query(List.of(), List.of(), 0)
                                .sql();
        compare(throughView(body.sql(), query, Kind.QUERY));
    }

    private void callInView() {
        var call = new Expressions(dice, List.of()).fallible();
        compare(throughView("select (" + call + ")::text as o0", "select * from v", Kind.CALL));
    }

    private static Statement throughView(String body, String query, Kind kind) {
        return new Statement(
                "create view v as " + body + "; " + query + "; drop view v", kind, false);
    }

    private void migration() {
        var table = dice.pick(tables.all());
        tables.migrate(table);
        compareRows(table);
    }

    private void transaction() {
        boolean commits = dice.percent(75);
        command("begin");
        for (int left = dice.between(1, 6); left > 0; left--) {
            var table = dice.pick(tables.all());
            // The generator cannot take back what it knows of a migration.
            if (commits && dice.percent(15)) {
                tables.migrate(table);
            } else if (dice.percent(8)) {
                tables.reload(table);
            }
            var write = new Writes(dice, table, tables.all()).write();
            compare(
                    new Statement(
                            write,
                            dice.percent(15) ? Kind.UNDONE_WRITE : Kind.WRITE,
                            dice.percent(30)));
            compareRows(table);
            query();
        }
        command(commits ? "commit" : "rollback");
        tables.all().forEach(this::compareRows);
    }

    private void compareRows(Table table) {
        compare(new Statement("select * from " + table.name, Kind.QUERY, false));
    }

    private boolean command(String text) {
        return compare(Statement.command(text));
    }

    /// Returns whether the statement succeeded on both servers.
    private boolean compare(Statement statement) {
        if (hasEnded) {
            return false;
        }
        var outcome = servers.compare(statement);
        tally.add(statement, outcome);
        if (outcome.verdict() == Verdict.DIFFERENT) {
            finding = new Shrinker(servers, history, statement, outcome, shrinkTime);
            if (statement.isReadOnly()) {
                finding.shrinkQuery();
            }
        }
        hasEnded =
                finding != null
                        || (outcome.verdict() == Verdict.OPEN
                                && statement.kind() == Kind.COMMAND
                                && (outcome.expected().error().isEmpty()
                                        || outcome.actual().error().isEmpty()));
        boolean hasSucceeded = outcome.verdict() == Verdict.SAME_RESULT;
        if (hasSucceeded && !statement.isReadOnly()) {
            history.add(statement);
        }
        return hasSucceeded;
    }
}
