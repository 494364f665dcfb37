package dev.mainstay.jepsen.queries;

import static dev.mainstay.jepsen.queries.Servers.shown;
import static dev.mainstay.jepsen.queries.Servers.state;

import dev.mainstay.jepsen.compat.SqlClient.Answer;
import dev.mainstay.jepsen.queries.Servers.Outcome;
import dev.mainstay.jepsen.queries.Servers.Verdict;
import dev.mainstay.jepsen.queries.Statement.Kind;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Judges the two answers to one statement. It may ask the servers for evidence, but it never
/// repeats the statement on Mainstay: the first answer counts.
///
/// @param isInTransaction whether the statement has run after the savepoint `step`
record AnswerComparison(
        Function<Statement, Answer> postgres,
        Function<Statement, Answer> mainstay,
        boolean isPostgres18,
        boolean isInTransaction) {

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

    /// The parts of a write that can change rows without evaluating each of its constants.
    private static final Pattern CONDITIONAL =
            Pattern.compile("case |coalesce\\(|merge into | on conflict |^with ");

    Outcome judge(Statement statement, Answer expected, Answer actual) {
        var ours = state(actual);
        if (ours.startsWith("XX")) {
            return new Outcome(Verdict.DIFFERENT, expected, actual);
        }
        if (ours.isEmpty() && shown(statement, expected).equals(shown(statement, actual))) {
            return new Outcome(Verdict.SAME_RESULT, expected, actual);
        }
        if (!ours.isEmpty() && ours.equals(state(expected))) {
            return new Outcome(Verdict.BOTH_FAILED, expected, actual);
        }
        var accepted = explain(statement, expected, actual);
        return new Outcome(
                accepted == null ? Verdict.DIFFERENT : Verdict.OPEN, expected, actual, accepted);
    }

    private @Nullable AcceptedDifference explain(
            Statement statement, Answer expected, Answer actual) {
        var theirs = state(expected);
        var ours = state(actual);
        if (OWN_LIMITS_OF_POSTGRES.contains(theirs)
                && (ours.isEmpty() || ours.equals("57014") || isMistake(ours))) {
            return AcceptedDifference.LIMIT_OF_POSTGRES;
        }
        if (isOfOtherVersion(statement, expected, actual)) {
            return AcceptedDifference.OTHER_VERSION;
        }
        if (isFoldedExpression(statement, theirs, ours)) {
            return AcceptedDifference.FOLDED_EXPRESSION;
        }
        if (statement.kind() != Kind.CALL && isMistake(theirs) && isMistake(ours)) {
            return AcceptedDifference.OTHER_MISTAKE;
        }
        if (theirs.startsWith("22") && ours.isEmpty() && isUnusedConstant(statement, actual)) {
            return AcceptedDifference.UNUSED_CONSTANT;
        }
        if ((theirs + ours).equals("23505") && isOrderOfKeyChanges(statement, expected)) {
            return AcceptedDifference.ORDER_OF_KEY_CHANGES;
        }
        return isFaultOfPostgresPlan(statement, actual)
                ? AcceptedDifference.FAULT_OF_POSTGRES_PLAN
                : null;
    }

    /// Whether an SQLSTATE blames the statement or its values, and not the server.
    private static boolean isMistake(String state) {
        return state.matches("(21|22|23|42)...");
    }

    /// PostgreSQL folds a CASE or a boolean constant in an index otherwise than in ON CONFLICT, and
    /// so misses the index. It also accepts a stable function if constant folding removes the call.
    private static boolean isFoldedExpression(Statement statement, String theirs, String ours) {
        if (theirs.equals("42P10") && ours.isEmpty()) {
            return statement
                    .text()
                    .matches("(?s).* on conflict .*(case |'(true|false)'::bool).* do update .*");
        }
        return theirs.isEmpty()
                && ours.equals("42P17")
                && statement.text().matches("(?s).*( index | generated always as | exclude ).*");
    }

    /// Whether a statement frees keys and takes keys. If Mainstay has let it pass, PostgreSQL's
    /// unique indexes must accept the rows that it has left.
    private boolean isOrderOfKeyChanges(Statement statement, Answer expected) {
        if (statement.kind() == Kind.COMMAND
                || statement.text().contains("insert into")
                || !statement.text().matches("(?s).*(update |then delete).*")) {
            return false;
        }
        if (expected.error().isEmpty()) {
            return true;
        }
        var table = expected.error().get('t');
        var left = mainstay.apply(Statement.command("select x::text from only " + table + " x"));
        var rows = left.rows().stream().map(Marks::quoted).collect(Collectors.joining(", "));
        var copy =
                "insert into left_rows select * from unnest(array[%s]::%s[])"
                        .formatted(rows, table);
        return left.error().isEmpty()
                && tryOnPostgres(
                                "create table left_rows (like %s including indexes)"
                                        .formatted(table),
                                Statement.command(copy))
                        .error()
                        .isEmpty();
    }

    /// Runs a statement in the state before the judged one, and rolls it back.
    private Answer tryOnPostgres(String preparation, Statement statement) {
        var _ = postgres.apply(Statement.command(isInTransaction ? "rollback to step" : "begin"));
        var _ = postgres.apply(Statement.command(preparation));
        var answer = postgres.apply(statement);
        var _ =
                postgres.apply(
                        Statement.command(isInTransaction ? "rollback to step" : "rollback"));
        return answer;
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
        var second = tryOnPostgres(PLAIN_PLANS, statement);
        return shown(statement, second).equals(shown(statement, actual));
    }

    /// Whether PostgreSQL's error can come from a constant, which it evaluates even if no row needs
    /// it.
    private boolean isUnusedConstant(Statement statement, Answer actual) {
        return switch (statement.kind()) {
            case CALL -> false;
            case COMMAND -> addsGeneratedColumnToEmptyTable(statement);
            case QUERY, ORDERED_QUERY -> failsInPlanning(statement);
            case WRITE, UNDONE_WRITE ->
                    (actual.tag().endsWith(" 0") || CONDITIONAL.matcher(statement.text()).find())
                            && failsInPlanning(statement);
        };
    }

    private boolean failsInPlanning(Statement statement) {
        // The query follows the definition of its view or function, if it has one.
        var explain =
                statement
                        .text()
                        .replaceFirst(
                                "(?s)^(create function .*\\$f\\$; |create view .*?; )?",
                                "$0explain ");
        return state(tryOnPostgres("", statement.withText(explain))).startsWith("22");
    }

    private boolean addsGeneratedColumnToEmptyTable(Statement statement) {
        var added = GENERATED_COLUMN.matcher(statement.text());
        return added.matches()
                && mainstay.apply(Statement.command("select count(*) from " + added.group(1)))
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
}
