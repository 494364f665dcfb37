package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The C function and file in which PostgreSQL raises an error, for the errors that clients
/// recognise by those names.
///
/// pgjdbc, asyncpg and Rails prepare a statement again only if 0A000 comes from
/// `RevalidateCachedQuery`; postgres.js also does so for `FetchPreparedStatement` and
/// `transformAssignedExpr`. Applications on node-postgres test for the others.
final class ErrorRoutines {

    record Routine(String name, String file) {}

    private record Rule(SqlState state, Pattern message, Routine routine) {}

    private static final Routine RAISE = new Routine("exec_stmt_raise", "pl_exec.c");

    private static final List<Rule> RULES =
            List.of(
                    rule(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cached plan must not",
                            "RevalidateCachedQuery",
                            "plancache.c"),
                    rule(
                            SqlState.INVALID_SQL_STATEMENT_NAME,
                            "prepared statement",
                            "FetchPreparedStatement",
                            "prepare.c"),
                    rule(
                            SqlState.DATATYPE_MISMATCH,
                            "column .* but expression is of",
                            "transformAssignedExpr",
                            "parse_target.c"),
                    rule(
                            SqlState.UNIQUE_VIOLATION,
                            "duplicate key value",
                            "_bt_check_unique",
                            "nbtinsert.c"),
                    rule(
                            SqlState.NOT_NULL_VIOLATION,
                            "null value in column",
                            "ExecConstraints",
                            "execMain.c"),
                    rule(
                            SqlState.CHECK_VIOLATION,
                            "new row for relation",
                            "ExecConstraints",
                            "execMain.c"),
                    rule(
                            SqlState.FOREIGN_KEY_VIOLATION,
                            ".* violates foreign key",
                            "ri_ReportViolation",
                            "ri_triggers.c"),
                    rule(
                            SqlState.UNDEFINED_COLUMN,
                            "column \\S+ does not exist",
                            "errorMissingColumn",
                            "parse_relation.c"),
                    rule(
                            SqlState.INVALID_TEXT_REPRESENTATION,
                            "invalid input syntax for type uuid",
                            "string_to_uuid",
                            "uuid.c"),
                    rule(
                            SqlState.INVALID_TEXT_REPRESENTATION,
                            "invalid input syntax for type smallint",
                            "pg_strtoint16",
                            "numutils.c"),
                    rule(
                            SqlState.INVALID_TEXT_REPRESENTATION,
                            "invalid input syntax for type integer",
                            "pg_strtoint32",
                            "numutils.c"),
                    rule(
                            SqlState.INVALID_TEXT_REPRESENTATION,
                            "invalid input syntax for type bigint",
                            "pg_strtoint64",
                            "numutils.c"),
                    rule(
                            SqlState.INVALID_TEXT_REPRESENTATION,
                            "invalid input value for enum",
                            "enum_in",
                            "enum.c"),
                    rule(
                            SqlState.INVALID_PASSWORD,
                            "password authentication failed",
                            "auth_failed",
                            "auth.c"));

    private ErrorRoutines() {}

    /// @param start a pattern for the start of the message
    private static Rule rule(SqlState state, String start, String routine, String file) {
        return new Rule(state, Pattern.compile(start), new Routine(routine, file));
    }

    /// Returns null for an error that no client is known to recognise by its routine.
    static @Nullable Routine of(SqlException error) {
        if (error.isRaised()) {
            return RAISE;
        }
        for (var rule : RULES) {
            if (rule.state == error.state()
                    && rule.message.matcher(String.valueOf(error.getMessage())).lookingAt()) {
                return rule.routine;
            }
        }
        return null;
    }
}
