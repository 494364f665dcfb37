package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;

/// The lines of an error's context, the innermost first.
final class ErrorContext {

    private ErrorContext() {}

    static SqlException add(SqlException error, String line) {
        var inner = error.fields().where();
        return error.withWhere(inner == null ? line : inner + "\n" + line);
    }

    /// With all that runs now: the error keeps it, also when it is raised again.
    static SqlException whole(SqlException error, CallStack calls) {
        return add(error, calls.context()).withWholeWhere();
    }

    /// A piece of SQL in which the error came up; not if the error points into it anyway.
    static SqlException within(SqlException error, String line) {
        return error.fields().query() != null && error.fields().where() == null
                ? error
                : add(error, line);
    }

    /// An error of a statement whose text is not the client's.
    static SqlException ofStatement(SqlException error, String text) {
        if (error.fields().position() > 0 && error.fields().query() == null) {
            return error.withQuery(text);
        }
        return within(error, "SQL statement \"" + text + "\"");
    }
}
