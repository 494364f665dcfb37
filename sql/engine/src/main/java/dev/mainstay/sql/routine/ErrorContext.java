package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;

/// Adds lines to the CONTEXT of an error, innermost first.
final class ErrorContext {

    private ErrorContext() {}

    static SqlException add(SqlException error, String line) {
        var inner = error.fields().where();
        return error.withWhere(inner == null ? line : inner + "\n" + line);
    }

    /// Adds the whole call stack, and marks the context as complete, so that raising the error
    /// again keeps it.
    static SqlException whole(SqlException error, CallStack calls) {
        return add(error, calls.context()).withWholeWhere();
    }

    /// Adds a line for the SQL in which the error arose, unless the error's position already points
    /// into that SQL.
    static SqlException within(SqlException error, String line) {
        return error.fields().query() != null && error.fields().where() == null
                ? error
                : add(error, line);
    }

    /// Attributes an error to a statement inside a routine, whose text the client has not sent.
    static SqlException ofStatement(SqlException error, String text) {
        if (error.fields().position() > 0 && error.fields().query() == null) {
            return error.withQuery(text);
        }
        return within(error, "SQL statement \"" + text + "\"");
    }
}
