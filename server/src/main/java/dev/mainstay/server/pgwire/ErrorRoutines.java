package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The name of the C function in which PostgreSQL raises an error, for the errors that clients
/// recognise by that name.
///
/// pgjdbc, asyncpg and Rails prepare a statement again only if 0A000 comes from
/// `RevalidateCachedQuery`; postgres.js also does so for `FetchPreparedStatement` and
/// `transformAssignedExpr`. Applications on node-postgres test for the others.
final class ErrorRoutines {

    private record Rule(SqlState state, Pattern message, String routine) {}

    private static final List<Rule> RULES =
            List.of(
                    rule(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cached plan must not",
                            "RevalidateCachedQuery"),
                    rule(
                            SqlState.INVALID_SQL_STATEMENT_NAME,
                            "prepared statement",
                            "FetchPreparedStatement"),
                    rule(
                            SqlState.DATATYPE_MISMATCH,
                            "column .* but expression is of",
                            "transformAssignedExpr"),
                    rule(SqlState.UNIQUE_VIOLATION, "duplicate key value", "_bt_check_unique"),
                    rule(SqlState.NOT_NULL_VIOLATION, "null value in column", "ExecConstraints"),
                    rule(SqlState.CHECK_VIOLATION, "new row for relation", "ExecConstraints"),
                    rule(
                            SqlState.FOREIGN_KEY_VIOLATION,
                            ".* violates foreign key",
                            "ri_ReportViolation"),
                    rule(
                            SqlState.UNDEFINED_COLUMN,
                            "column \\S+ does not exist",
                            "errorMissingColumn"),
                    rule(
                            SqlState.INVALID_TEXT_REPRESENTATION,
                            "invalid input syntax for type uuid",
                            "string_to_uuid"),
                    rule(
                            SqlState.INVALID_TEXT_REPRESENTATION,
                            "invalid input value for enum",
                            "enum_in"),
                    rule(
                            SqlState.INVALID_PASSWORD,
                            "password authentication failed",
                            "auth_failed"));

    private ErrorRoutines() {}

    /// @param start a pattern for the start of the message
    private static Rule rule(SqlState state, String start, String routine) {
        return new Rule(state, Pattern.compile(start), routine);
    }

    /// Returns null for an error that no client is known to recognise by its routine.
    static @Nullable String of(SqlException error) {
        for (var rule : RULES) {
            if (rule.state == error.state()
                    && rule.message.matcher(String.valueOf(error.getMessage())).lookingAt()) {
                return rule.routine;
            }
        }
        return null;
    }
}
