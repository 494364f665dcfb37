package dev.mainstay.jepsen.queries;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A generated statement, with what SQL promises about its answer.
///
/// @param text SQL with [Marks]
/// @param isBound whether values are sent as parameters
record Statement(String text, Kind kind, boolean isBound) {

    enum Kind {
        /// DDL, a setting, or the INSERT of one row: both servers succeed, or both fail.
        COMMAND,
        /// A call that every plan evaluates: both servers give the same value or the same SQLSTATE.
        CALL,
        /// A query whose rows come in any order.
        QUERY,
        /// A query whose ORDER BY decides the place of every row.
        ORDERED_QUERY,
        /// A write inside a transaction. It is rolled back on both servers if it fails on either.
        WRITE,
        /// A write that is always rolled back to its savepoint.
        UNDONE_WRITE
    }

    static Statement command(String text) {
        return new Statement(text, Kind.COMMAND, false);
    }

    boolean isReadOnly() {
        return kind != Kind.COMMAND && kind != Kind.WRITE && kind != Kind.UNDONE_WRITE;
    }

    Statement withText(String other) {
        return new Statement(other, kind, isBound);
    }

    /// Returns the statement as psql can run it.
    String script() {
        return kind == Kind.UNDONE_WRITE
                ? "savepoint step;\n" + execution() + "\nrollback to step;"
                : execution();
    }

    private String execution() {
        List<String> parameters = new ArrayList<>();
        var sql = isBound ? Marks.bound(text, parameters) : Marks.literal(text);
        if (parameters.isEmpty()) {
            return sql + ";";
        }
        var values = parameters.stream().map(Marks::quoted).collect(Collectors.joining(", "));
        return "prepare p as %s;\nexecute p(%s);\ndeallocate p;".formatted(sql, values);
    }
}
