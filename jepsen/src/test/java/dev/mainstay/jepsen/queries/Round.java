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
/// round ends early if the servers' states may differ: after a finding, or a command that timed
/// out.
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
        dice = new Dice(seed);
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
        for (int step = 0; step < STEPS && !hasEnded; step++) {
            int choice = dice.below(100);
            if (choice < 4) {
                transaction();
            } else if (choice < 6) {
                migration();
            } else if (choice < 8) {
                command("set " + Grammar.pick(dice, "setting"));
            } else if (choice < 11) {
                view();
            } else if (choice < 16) {
                callInView();
            } else if (choice < 45) {
                call();
            } else {
                query(List.of());
            }
        }
        if (finding == null) {
            return Optional.empty();
        }
        finding.shrinkScript();
        return Optional.of(finding.report(seed));
    }

    private void query(List<Query> views) {
        var query =
                new Selects(dice, tables.all(), views).query(List.of(), List.of(), dice.below(3));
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
        compare(
                new Statement(
                        "select %s as o0 from (select %s offset 0) s"
                                .formatted(call, String.join(", ", used)),
                        Kind.CALL,
                        false));
    }

    private void view() {
        var small = tables.all().stream().filter(table -> table.rows < 100).toList();
        var query = new Selects(dice, small, List.of()).query(List.of(), List.of(), dice.below(2));
        var name = dice.name("v");
        if (command("create view " + name + " as " + query.sql())) {
            compare(new Statement("select * from " + name, Kind.QUERY, false));
            query(List.of(new Query(name, query.types(), false)));
            command("drop view " + name);
        }
    }

    /// A view stores its query as text, so this compares what is read back from that text.
    private void callInView() {
        var name = dice.name("v");
        var call = new Expressions(dice, List.of()).fallible();
        if (command("create view %s as select (%s)::text as o0".formatted(name, call))) {
            compare(new Statement("select * from " + name, Kind.CALL, false));
        }
    }

    private void migration() {
        var table = dice.pick(tables.all());
        tables.migrate(table);
        compareRows(table);
    }

    private void transaction() {
        command("begin");
        for (int left = dice.between(1, 5); left > 0; left--) {
            var table = dice.pick(tables.all());
            compare(
                    new Statement(
                            new Writes(dice, table, tables.all()).write(),
                            Kind.WRITE,
                            dice.percent(30)));
            compareRows(table);
            query(List.of());
        }
        command(dice.percent(75) ? "commit" : "rollback");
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
                        || (outcome.verdict() == Verdict.OPEN && statement.kind() == Kind.COMMAND);
        boolean hasSucceeded = outcome.verdict() == Verdict.SAME_RESULT;
        if (hasSucceeded && !statement.isReadOnly()) {
            history.add(statement);
        }
        return hasSucceeded;
    }
}
