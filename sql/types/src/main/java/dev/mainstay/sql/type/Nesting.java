package dev.mainstay.sql.type;

import dev.mainstay.sql.error.StatementErrors;

/// The limits on how deeply values and definitions nest.
///
/// A limit is counted where a value is made, so that it does not depend on how far the JVM has
/// compiled the code. Everything within the limits fits the stack of `SqlThreads` in the
/// interpreter. Reading from storage applies no limit, because older releases stored deeper values.
public enum Nesting {
    JSON("A JSON value", 1_000),
    JSON_PATH("A jsonpath", 5_000),

    /// A list of words that are joined by `&`, or by `|`, is one level.
    TS_QUERY("A tsquery", 10_000),

    /// Rows in rows, also by way of arrays.
    ROW("A row", 1_000),

    /// Rows and arrays in one column. Each level doubles the quotes in the text of a dump.
    STORED_ROW("A stored value of rows and arrays", 20),

    /// Composite types, arrays and domains.
    TYPE("A type", 1_000),

    /// The recursive rules of the grammar. A level of a [#DEFINITION] is dumped with up to three.
    SYNTAX("A statement", 10_000),

    EXPRESSION("An expression", 5_000),

    /// The expressions, joins, set operations and subqueries that the catalog stores as SQL.
    DEFINITION("A stored definition", 3_000);

    private final String subject;
    private final int limit;

    Nesting(String subject, int limit) {
        this.subject = subject;
        this.limit = limit;
    }

    public int limit() {
        return limit;
    }

    /// Returns `depth`, or throws 54001 if it exceeds the limit.
    public int check(int depth) {
        if (depth > limit) {
            throw StatementErrors.tooDeep()
                    .withDetail(subject + " can nest " + limit + " levels deep.");
        }
        return depth;
    }
}
