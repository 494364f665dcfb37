package dev.mainstay.jepsen.queries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.compat.SqlClient;
import dev.mainstay.jepsen.compat.SqlClient.Answer;
import dev.mainstay.jepsen.queries.Statement.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A session on PostgreSQL and one on Mainstay. Runs each statement in both and judges the answers.
final class Servers implements AutoCloseable {

    enum Verdict {
        SAME_RESULT,
        BOTH_FAILED,
        /// The answers have an [AcceptedDifference].
        OPEN,

        DIFFERENT
    }

    record Outcome(
            Verdict verdict,
            Answer expected,
            Answer actual,
            @Nullable AcceptedDifference accepted) {
        Outcome(Verdict verdict, Answer expected, Answer actual) {
            this(verdict, expected, actual, null);
        }
    }

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "TimeZone", "UTC",
                    "DateStyle", "ISO, MDY",
                    "IntervalStyle", "postgres",
                    "search_path", "random_queries",
                    "synchronous_commit", "off",
                    "statement_timeout", "20s");

    private final SqlClient postgres;
    private final SqlClient mainstay;
    private final boolean isPostgres18;
    private boolean isInTransaction;

    Servers(int postgresPort, String postgresDatabase, int mainstayPort) throws IOException {
        postgres = new SqlClient(postgresPort, postgresDatabase, SETTINGS);
        var routed = new HashMap<>(SETTINGS);
        routed.put("ha.route", "leader");
        // A timeout is a finding, so Mainstay must not lose a close race with PostgreSQL.
        routed.put("statement_timeout", "50s");
        mainstay = new SqlClient(mainstayPort, "postgres", routed);
        // A seed must lead to the same plans in every run.
        run(mainstay, Statement.command("alter system set autovacuum = off"));
        var version = run(postgres, Statement.command("show server_version_num")).rows();
        isPostgres18 = Integer.parseInt(version.getFirst()) >= 180_000;
    }

    boolean isPostgres18() {
        return isPostgres18;
    }

    /// Gives both sessions an empty schema and their first settings.
    void reset() {
        both("rollback");
        isInTransaction = false;
        both("reset all");
        run(postgres, Statement.command("set jit = off; set max_parallel_workers_per_gather = 0"));
        // A timeout here would look like a finding in the round's first statement.
        both("set statement_timeout = 0");
        both("drop schema if exists random_queries cascade");
        both("create schema random_queries");
        both("reset statement_timeout");
    }

    Outcome compare(Statement statement) {
        boolean needsSavepoint = isInTransaction;
        if (List.of("begin", "commit", "rollback").contains(statement.text())) {
            isInTransaction = statement.text().equals("begin");
            needsSavepoint = false;
        }
        if (needsSavepoint) {
            both("savepoint step");
        }
        var expected = run(postgres, statement);
        var actual = run(mainstay, statement);
        var outcome =
                new AnswerComparison(
                                again -> run(postgres, again),
                                again -> run(mainstay, again),
                                isPostgres18,
                                isInTransaction)
                        .judge(statement, expected, actual);
        if (needsSavepoint) {
            boolean isKept =
                    outcome.verdict() == Verdict.SAME_RESULT
                            && statement.kind() != Kind.UNDONE_WRITE;
            both(isKept ? "release step" : "rollback to step; release step");
        }
        return outcome;
    }

    /// Runs a statement under EXPLAIN ANALYZE in both servers. Only PostgreSQL gets a short
    /// timeout: a timeout counts as much work, and a cold node needs seconds on a busy machine.
    Outcome explain(String sql) {
        var explain = "explain (analyze, costs off, timing off, summary off) " + sql;
        return new Outcome(
                Verdict.OPEN,
                run(postgres, Statement.command("set local statement_timeout = '2s'; " + explain)),
                run(mainstay, Statement.command(explain)));
    }

    /// PostgreSQL 15 keeps a plan's policies after a role's memberships or attributes have changed.
    void discardPlansOfPostgres() {
        run(postgres, Statement.command("discard plans"));
    }

    /// Runs a statement that only Mainstay understands.
    Answer askMainstay(String sql) {
        return run(mainstay, Statement.command(sql));
    }

    static String state(Answer answer) {
        return answer.error().getOrDefault('C', "");
    }

    /// Returns the lines of an answer that must be the same on both servers.
    static List<String> shown(Statement statement, Answer answer) {
        if (!answer.error().isEmpty()) {
            return List.of(state(answer) + " " + answer.error().get('M'));
        }
        var lines = new ArrayList<>(answer.rows());
        if (statement.kind() != Kind.ORDERED_QUERY) {
            lines.sort(null);
        }
        // PostgreSQL reports the type modifier of an expression as its planner has simplified it.
        // For EXCEPT and INTERSECT, version 18 takes that of one input, though the view has none.
        boolean hasModifiers =
                statement.text().matches("(?s)(.*; )?select \\* from .*")
                        && !statement
                                .text()
                                .matches(
                                        "(?s)create view .*(coalesce\\(|case | except | intersect"
                                                + " ).*");
        var columns =
                answer.columns().stream()
                        .map(column ->
                                hasModifiers
                                        ? column
                                        : column.substring(0, column.lastIndexOf(':')))
                        .toList();
        lines.addFirst(answer.tag() + " " + columns);
        return lines;
    }

    private void both(String command) {
        var expected = run(postgres, Statement.command(command));
        var actual = run(mainstay, Statement.command(command));
        assertThat(state(actual)).as("%s: %s", command, actual).isEqualTo(state(expected));
    }

    private static Answer run(SqlClient client, Statement statement) {
        try {
            if (!statement.isBound()) {
                return client.run(Marks.literal(statement.text()));
            }
            var parameters = new ArrayList<String>();
            return client.run(Marks.bound(statement.text(), parameters), parameters);
        } catch (IOException e) {
            throw new UncheckedIOException("no answer to " + statement.script(), e);
        }
    }

    @Override
    public void close() throws IOException {
        try (postgres;
                mainstay) {
            both("rollback");
            both("drop schema if exists random_queries cascade");
        }
    }
}
