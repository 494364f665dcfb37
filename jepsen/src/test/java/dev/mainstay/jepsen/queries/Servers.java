package dev.mainstay.jepsen.queries;

import dev.mainstay.jepsen.compat.SqlClient;
import dev.mainstay.jepsen.compat.SqlClient.Answer;
import dev.mainstay.jepsen.queries.Statement.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// A session on PostgreSQL and one on Mainstay. Runs each statement in both and judges the answers.
final class Servers implements AutoCloseable {

    enum Verdict {
        SAME_RESULT,
        BOTH_FAILED,
        /// The answers differ in a way that SQL leaves open, or a server ran out of time.
        OPEN,

        DIFFERENT
    }

    record Outcome(Verdict verdict, Answer expected, Answer actual) {}

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "TimeZone", "UTC",
                    "DateStyle", "ISO, MDY",
                    "IntervalStyle", "postgres",
                    "search_path", "random_queries",
                    "synchronous_commit", "off",
                    "statement_timeout", "20s");

    /// A timeout, a missing feature, an internal error, and a collation that PostgreSQL 15 loses
    /// track of in generated columns.
    private static final List<String> OWN_LIMITS_OF_POSTGRES =
            List.of("57014", "0A000", "XX000", "42P22");

    private static final String PLAIN_PLANS =
            "set local enable_seqscan = on; set local enable_indexscan = off;"
                    + " set local enable_bitmapscan = off; set local enable_memoize = off";

    private static final Pattern GENERATED_COLUMN =
            Pattern.compile("(?s)alter table (\\w+) add .* generated always as .*");

    /// PostgreSQL 15's errors where later versions return an infinite interval.
    private static final Pattern NO_INFINITE_INTERVAL =
            Pattern.compile(
                    "(?i)cannot subtract infinite timestamps|interval out of range"
                            + "|invalid input syntax for type interval: \"-?infinity\"");

    private final SqlClient postgres;
    private final SqlClient mainstay;
    private final boolean isPostgres18;
    private boolean isInTransaction;

    Servers(int postgresPort, String postgresDatabase, int mainstayPort) throws IOException {
        postgres = new SqlClient(postgresPort, postgresDatabase, SETTINGS);
        var routed = new HashMap<>(SETTINGS);
        routed.put("ha.route", "leader");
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
        var verdict = judge(statement, expected, actual);
        if (verdict == Verdict.DIFFERENT
                && (isOfOtherVersion(statement, expected, actual)
                        || isFaultOfPostgresPlan(statement, actual)
                        || isUnusedConstant(statement, expected, actual))) {
            verdict = Verdict.OPEN;
        }
        if (needsSavepoint) {
            boolean isKept =
                    verdict == Verdict.SAME_RESULT && statement.kind() != Kind.UNDONE_WRITE;
            both(isKept ? "release step" : "rollback to step; release step");
        }
        return new Outcome(verdict, expected, actual);
    }

    /// Whether PostgreSQL contradicts itself, and gives Mainstay's rows by a plan without indexes
    /// and Memoize. PostgreSQL 15 has these faults:
    ///
    /// - An index on a local time misses a `timestamptz` near a change of the clocks.
    /// - `min` and `max` by an index fail with 21000 under WITH TIES.
    /// - Memoize ignores a lateral reference in the output of an outer join's nullable side.
    private boolean isFaultOfPostgresPlan(Statement statement, Answer actual) {
        if (statement.kind() == Kind.COMMAND || !actual.error().isEmpty()) {
            return false;
        }
        run(postgres, Statement.command(isInTransaction ? "rollback to step" : "begin"));
        run(postgres, Statement.command(PLAIN_PLANS));
        var second = run(postgres, statement);
        run(postgres, Statement.command(isInTransaction ? "rollback to step" : "rollback"));
        return shown(statement, second).equals(shown(statement, actual));
    }

    /// Whether only PostgreSQL has refused a generated column for an empty table. It evaluates the
    /// constants of the expression although no row needs them.
    private boolean isUnusedConstant(Statement statement, Answer expected, Answer actual) {
        var added = GENERATED_COLUMN.matcher(statement.text());
        return state(expected).startsWith("22")
                && actual.error().isEmpty()
                && added.matches()
                && run(mainstay, Statement.command("select count(*) from " + added.group(1)))
                        .rows()
                        .equals(List.of("0"));
    }

    /// Whether the servers differ only as PostgreSQL 15 and 18 differ from each other. The run
    /// against the other version checks Mainstay's answer.
    private boolean isOfOtherVersion(Statement statement, Answer expected, Answer actual) {
        var theirs = expected.error().getOrDefault('M', "");
        var ours = actual.error().getOrDefault('M', "");
        if (isPostgres18) {
            return theirs.equals("null value not allowed for object key")
                    && ours.matches("field name must not be null|argument \\d+ cannot be null");
        }
        // PostgreSQL 15 lets the difference of distant timestamps wrap around.
        if (theirs.isEmpty() && ours.equals("interval out of range")) {
            return statement.text().contains("'294276-12-30 23:59'::timestamp - ");
        }
        boolean isInfinite = actual.rows().toString().contains("infinity");
        return ours.isEmpty()
                && (theirs.startsWith("cannot cast jsonb null")
                        || (isInfinite && NO_INFINITE_INTERVAL.matcher(theirs).matches()));
    }

    private static Verdict judge(Statement statement, Answer expected, Answer actual) {
        var theirs = state(expected);
        var ours = state(actual);
        if (theirs.isEmpty() && ours.isEmpty()) {
            return shown(statement, expected).equals(shown(statement, actual))
                    ? Verdict.SAME_RESULT
                    : Verdict.DIFFERENT;
        }
        if (ours.equals("XX000")) {
            return Verdict.DIFFERENT;
        }
        if (theirs.equals(ours)) {
            return Verdict.BOTH_FAILED;
        }

        // PostgreSQL folds a CASE or a boolean constant in an index otherwise than in ON CONFLICT,
        // and so misses the index.
        if (theirs.equals("42P10")
                && statement
                        .text()
                        .matches(
                                "(?s).* on conflict .*(case |'(true|false)'::bool).* do update"
                                        + " .*")) {
            return Verdict.OPEN;
        }
        if (ours.equals("57014") || OWN_LIMITS_OF_POSTGRES.contains(theirs)) {
            return Verdict.OPEN;
        }
        if (statement.kind() != Kind.CALL && !theirs.isEmpty() && !ours.isEmpty()) {
            // A statement with two mistakes may report either.
            return Verdict.BOTH_FAILED;
        }
        boolean isOpen =
                switch (statement.kind()) {
                    case CALL -> false;
                    // PostgreSQL accepts a stable function in an index if constant folding removes
                    // the call.
                    case COMMAND -> ours.equals("42P17");
                    // PostgreSQL evaluates constants while it plans, even if no row needs them.
                    case QUERY, ORDERED_QUERY -> theirs.startsWith("22");
                    // Whether new keys collide with old keys depends on the order in which rows
                    // change.
                    case WRITE, UNDONE_WRITE ->
                            theirs.startsWith("22")
                                    || (!statement.text().contains("insert into")
                                            && (theirs + ours).equals("23505"));
                };
        return isOpen ? Verdict.OPEN : Verdict.DIFFERENT;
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
        run(postgres, Statement.command(command));
        run(mainstay, Statement.command(command));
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
