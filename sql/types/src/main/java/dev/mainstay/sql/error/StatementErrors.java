package dev.mainstay.sql.error;

import java.util.function.Supplier;

/// The errors that several packages raise about a statement's options and parameters, and about
/// what ends a statement from outside.
public final class StatementErrors {

    private StatementErrors() {}

    public static SqlException conflictingOptions() {
        return SqlErrors.syntax("conflicting or redundant options");
    }

    public static SqlException needsBoolean(String option) {
        return SqlErrors.syntax(option + " requires a Boolean value");
    }

    public static SqlException needsParameter(String option) {
        return SqlErrors.syntax(option + " requires a parameter");
    }

    public static SqlException noParameter(int number) {
        return new SqlException(SqlState.UNDEFINED_PARAMETER, "there is no parameter $" + number);
    }

    public static SqlException tooDeep() {
        return new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded");
    }

    public static SqlException concurrentUpdate() {
        return SqlErrors.serializationFailure(
                "could not serialize access due to concurrent update");
    }

    public static SqlException leaderChanged() {
        return SqlErrors.serializationFailure(
                "could not serialize access because another node leads now");
    }

    public static SqlException noLeader() {
        return new SqlException(
                SqlState.CANNOT_CONNECT_NOW,
                "the database system has no leader that can be reached");
    }

    public static SqlException terminated() {
        return new SqlException(
                SqlState.ADMIN_SHUTDOWN, "terminating connection due to administrator command");
    }

    public static SqlException messageTooShort() {
        return SqlErrors.protocolViolation("insufficient data left in message");
    }

    /// Turns a stack overflow into SQLSTATE 54001. Only the thread's stack limits how deeply views
    /// and subqueries nest, and an aborted analysis leaves no shared state behind.
    public static <T> T guardDepth(Supplier<T> work) {
        try {
            return work.get();
        } catch (StackOverflowError e) {
            throw tooDeep();
        }
    }
}
