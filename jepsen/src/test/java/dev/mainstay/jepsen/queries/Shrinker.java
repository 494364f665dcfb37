package dev.mainstay.jepsen.queries;

import dev.mainstay.jepsen.queries.Servers.Outcome;
import dev.mainstay.jepsen.queries.Servers.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Makes a finding small: it simplifies the statement, and leaves out earlier statements, as long
/// as the servers still differ in the same way.
final class Shrinker {

    private static final int SHOWN_LINES = 8;
    private static final Pattern RELATION = Pattern.compile("\\bt\\d+\\b");

    private final Servers servers;
    private final long deadline;
    private List<Statement> setup;
    private Statement statement;
    private Outcome outcome;

    /// @param setup the statements that led to the servers' present state
    Shrinker(
            Servers servers,
            List<Statement> setup,
            Statement statement,
            Outcome outcome,
            Duration limit) {
        this.servers = servers;
        this.setup = List.copyOf(setup);
        this.statement = statement;
        this.outcome = outcome;
        deadline = System.nanoTime() + limit.toNanos();
    }

    /// Shrinks a query without changing the servers' state.
    void shrinkQuery() {
        simplify(servers::compare);
    }

    /// Shrinks the whole script. This replaces the servers' state.
    void shrinkScript() {
        var related = setup.stream().filter(this::isRelated).toList();
        if (hasTime() && accepts(replay(related, statement))) {
            setup = related;
        }
        for (int size = Math.max(1, setup.size() / 2); size > 0 && hasTime(); size /= 2) {
            for (int end = setup.size(); end > 0 && hasTime(); end -= size) {
                var shorter = new ArrayList<>(setup);
                shorter.subList(Math.max(0, end - size), end).clear();
                if (accepts(replay(shorter, statement))) {
                    setup = shorter;
                }
            }
        }
        simplify(simpler -> replay(setup, simpler));
    }

    /// Whether a step names only tables that the statement names too.
    private boolean isRelated(Statement step) {
        var sql = Marks.literal(statement.text());
        return RELATION.matcher(step.text()).results().allMatch(name -> sql.contains(name.group()));
    }

    private void simplify(Function<Statement, Outcome> comparison) {
        var literal = new Statement(statement.text(), statement.kind(), false);
        if (statement.isBound() && hasTime() && accepts(comparison.apply(literal))) {
            statement = literal;
        }
        for (var part : Marks.reducibleParts(statement.text())) {
            var simpler = statement.withText(Marks.reduce(statement.text(), part));
            if (!simpler.equals(statement) && hasTime() && accepts(comparison.apply(simpler))) {
                statement = simpler;
            }
        }
    }

    private Outcome replay(List<Statement> steps, Statement last) {
        servers.reset();
        steps.forEach(servers::compare);
        return servers.compare(last);
    }

    private boolean accepts(Outcome other) {
        boolean isAlike =
                other.verdict() == Verdict.DIFFERENT
                        && Servers.state(other.expected()).equals(Servers.state(outcome.expected()))
                        && Servers.state(other.actual()).equals(Servers.state(outcome.actual()));
        if (isAlike) {
            outcome = other;
        }
        return isAlike;
    }

    private boolean hasTime() {
        return System.nanoTime() - deadline < 0;
    }

    /// Returns a script for psql that shows the difference in an empty schema.
    String report(long seed) {
        var lines =
                new ArrayList<>(
                        List.of(
                                "-- seed " + seed,
                                "\\set ON_ERROR_ROLLBACK on",
                                "set timezone = 'UTC';"));
        setup.forEach(step -> lines.add(step.script()));
        lines.add("-- The answers to this statement differ:");
        lines.add(statement.script());
        var expected = Servers.shown(statement, outcome.expected());
        var actual = Servers.shown(statement, outcome.actual());
        lines.addAll(excerpt("PostgreSQL", expected, actual));
        lines.addAll(excerpt("Mainstay", actual, expected));
        return String.join("\n", lines) + "\n";
    }

    /// Shows the lines that the other answer lacks, or the first lines if only the order differs.
    private static List<String> excerpt(String server, List<String> lines, List<String> other) {
        var own = new ArrayList<>(lines);
        other.forEach(own::remove);
        return (own.isEmpty() ? lines : own)
                .stream()
                        .limit(SHOWN_LINES)
                        .map(line -> "-- " + server + ": " + line.replace("\n", "\\n"))
                        .toList();
    }
}
