package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The errors for invalid patterns, with PostgreSQL's messages.
final class RegexErrors {

    private RegexErrors() {}

    private static SqlException invalid(String what) {
        return new SqlException(
                SqlState.INVALID_REGULAR_EXPRESSION, "invalid regular expression: " + what);
    }

    static SqlException parentheses() {
        return invalid("parentheses () not balanced");
    }

    static SqlException brackets() {
        return invalid("brackets [] not balanced");
    }

    static SqlException braces() {
        return invalid("braces {} not balanced");
    }

    static SqlException quantifier() {
        return invalid("quantifier operand invalid");
    }

    static SqlException repetition() {
        return invalid("invalid repetition count(s)");
    }

    static SqlException escape() {
        return invalid("invalid escape \\ sequence");
    }

    static SqlException backReference() {
        return invalid("invalid backreference number");
    }

    static SqlException characterClass() {
        return invalid("invalid character class");
    }

    static SqlException collation() {
        return invalid("invalid collating element");
    }

    static SqlException range() {
        return invalid("invalid character range");
    }

    static SqlException option() {
        return invalid("invalid embedded option");
    }

    static SqlException tooComplex() {
        return invalid("regular expression is too complex");
    }
}
