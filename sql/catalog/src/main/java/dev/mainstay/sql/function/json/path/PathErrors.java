package dev.mainstay.sql.function.json.path;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The errors for a value that does not match a path. They are suppressed inside filters, and if
/// the caller asks for silence.
final class PathErrors {

    private PathErrors() {}

    static SqlException noMember(String key) {
        return new SqlException(
                SqlState.SQL_JSON_MEMBER_NOT_FOUND,
                "JSON object does not contain key \"" + key + "\"");
    }

    static SqlException notAnObject() {
        return new SqlException(
                SqlState.SQL_JSON_MEMBER_NOT_FOUND,
                "jsonpath member accessor can only be applied to an object");
    }

    static SqlException wildcardOnNoObject() {
        return new SqlException(
                SqlState.SQL_JSON_OBJECT_NOT_FOUND,
                "jsonpath wildcard member accessor can only be applied to an object");
    }

    static SqlException notAnArray(boolean isWildcard) {
        return new SqlException(
                SqlState.SQL_JSON_ARRAY_NOT_FOUND,
                "jsonpath "
                        + (isWildcard ? "wildcard " : "")
                        + "array accessor can only be applied to an array");
    }

    static SqlException subscript(String problem) {
        return new SqlException(
                SqlState.INVALID_SQL_JSON_SUBSCRIPT, "jsonpath array subscript is " + problem);
    }

    static SqlException method(SqlState state, String method, String kind) {
        return new SqlException(
                state, "jsonpath item method ." + method + "() can only be applied to " + kind);
    }

    static SqlException operand(boolean isLeft, String operator) {
        return new SqlException(
                SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED,
                (isLeft ? "left" : "right")
                        + " operand of jsonpath operator "
                        + operator
                        + " is not a single numeric value");
    }

    static SqlException sign(boolean isMinus) {
        return new SqlException(
                SqlState.SQL_JSON_NUMBER_NOT_FOUND,
                "operand of unary jsonpath operator "
                        + (isMinus ? '-' : '+')
                        + " is not a numeric value");
    }
}
