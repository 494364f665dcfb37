package dev.mainstay.jepsen.queries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.queries.Servers.Verdict;
import dev.mainstay.jepsen.queries.Statement.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One round that compares the work of plans: four tables of some thousand rows, with random
/// partitions, indexes and policies, and queries over them. The other rounds' tables are too small
/// for a wrong plan to show. The answers are compared too.
final class PlanRound {
    private static final int STEPS = 150;
    private static final String ROLE = "rq_tenant";
    private static final Pattern NUMBER = Pattern.compile("‹(\\d+)›");
    private static final Pattern RULE = Pattern.compile("\\$([a-z]+)(?:\\((\\w+)\\))?");

    private final long seed;
    private final Dice dice;
    private final Servers servers;
    private final PlanTally tally;
    private final List<String> script = new ArrayList<>();

    PlanRound(long seed, Servers servers, PlanTally tally) {
        this.seed = seed;
        this.servers = servers;
        this.tally = tally;
        dice = new Dice(seed);
    }

    void run() {
        servers.reset();
        command("create extension pg_trgm; set app.tenant = 7");
        command("drop role if exists %1$s; create role %1$s".formatted(ROLE));
        command(expand("create table small ($columns, primary key (id))", ""));
        fill("small", 30);
        for (int number = 1; number <= 4; number++) {
            create("t" + number, number > 1 && dice.percent(30));
        }
        command("analyze small, t1, t2, t3, t4");
        command("grant usage on schema random_queries to " + ROLE);
        command("grant all on all tables in schema random_queries to " + ROLE);
        command("set role " + ROLE);
        for (int step = 0; step < STEPS; step++) {
            if (dice.percent(4)) {
                command("begin");
                compareWork(expand("$write", ""));
                command("rollback");
            } else if (dice.percent(10)) {
                var prepare = expand("$prepare", "");
                command(prepare);
                query(expand("execute p(‹1999›) /* ", "") + prepare + " */");
                command("deallocate p");
            } else {
                query(expand("$query", ""));
            }
        }
        tally.endRound(seed, script);
        command("reset role; drop owned by %1$s; drop role %1$s".formatted(ROLE));
    }

    private void create(String table, boolean hasPolicy) {
        command(expand("$layout(‹›)", table));
        fill(table, dice.percent(30) ? 3000 : 6000);
        for (var index : Grammar.section("plan index")) {
            if (dice.percent(45)) {
                command("create index on " + table + " " + expand(index, table));
            }
        }
        if (hasPolicy) {
            command(
                    expand(
                            "alter table ‹› enable row level security; create policy own on ‹›"
                                    + " using ($policy(‹›))",
                            table));
        }
    }

    private void fill(String table, int rows) {
        command(
                expand(
                        "insert into ‹› select $values from generate_series(1, " + rows + ") i",
                        table));
    }

    private void query(String sql) {
        if (compareWork(sql)) {
            var query = new Statement(sql, Kind.QUERY, false);
            var outcome = servers.compare(query);
            if (outcome.verdict() == Verdict.DIFFERENT
                    || outcome.verdict() == Verdict.BOTH_FAILED) {
                tally.addWrongAnswer(seed, query, outcome);
            }
        }
    }

    /// Returns whether both plans were cheap enough to run the statement again.
    private boolean compareWork(String sql) {
        return tally.add(seed, sql, servers.explain(sql));
    }

    private void command(String sql) {
        var outcome = servers.compare(Statement.command(sql));
        assertThat(outcome.verdict())
                .as("seed %d: %s: %s", seed, sql, outcome)
                .isEqualTo(Verdict.SAME_RESULT);
        if (!sql.matches("begin|rollback|deallocate p|prepare .*")) {
            script.add(sql);
        }
    }

    /// @param name the table or alias for which `‹›` stands
    private String expand(String line, String name) {
        var chosen =
                NUMBER.matcher(Grammar.resolve(dice, line.replace("‹›", name)))
                        .replaceAll(most ->
                                Integer.toString(dice.between(1, Integer.parseInt(most.group(1)))));
        return RULE.matcher(chosen)
                .replaceAll(rule ->
                        Matcher.quoteReplacement(
                                expand(
                                        dice.pick(Grammar.section("plan " + rule.group(1))),
                                        Objects.requireNonNullElse(rule.group(2), ""))));
    }
}
