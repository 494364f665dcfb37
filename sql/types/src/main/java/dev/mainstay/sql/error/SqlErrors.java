package dev.mainstay.sql.error;

/// Makes an error of one of the common conditions from its message. An error of a rarer condition
/// is made by the constructor of [SqlException].
public final class SqlErrors {

    private SqlErrors() {}

    public static SqlException arraySubscript(String message) {
        return new SqlException(SqlState.ARRAY_ELEMENT_ERROR, message);
    }

    public static SqlException typeMismatch(String message) {
        return new SqlException(SqlState.DATATYPE_MISMATCH, message);
    }

    public static SqlException datetimeOverflow(String message) {
        return new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, message);
    }

    public static SqlException stillDependedOn(String message) {
        return new SqlException(SqlState.DEPENDENT_OBJECTS_STILL_EXIST, message);
    }

    public static SqlException duplicateObject(String message) {
        return new SqlException(SqlState.DUPLICATE_OBJECT, message);
    }

    public static SqlException notSupported(String message) {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, message);
    }

    public static SqlException denied(String message) {
        return new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, message);
    }

    public static SqlException internal(String message) {
        return new SqlException(SqlState.INTERNAL_ERROR, message);
    }

    public static SqlException invalidColumnReference(String message) {
        return new SqlException(SqlState.INVALID_COLUMN_REFERENCE, message);
    }

    public static SqlException invalidFunction(String message) {
        return new SqlException(SqlState.INVALID_FUNCTION_DEFINITION, message);
    }

    public static SqlException invalidObject(String message) {
        return new SqlException(SqlState.INVALID_OBJECT_DEFINITION, message);
    }

    public static SqlException invalidParameter(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }

    public static SqlException invalidTable(String message) {
        return new SqlException(SqlState.INVALID_TABLE_DEFINITION, message);
    }

    public static SqlException invalidText(String message) {
        return new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, message);
    }

    public static SqlException nullNotAllowed(String message) {
        return new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, message);
    }

    public static SqlException numberOutOfRange(String message) {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, message);
    }

    public static SqlException wrongState(String message) {
        return new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, message);
    }

    public static SqlException limitExceeded(String message) {
        return new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, message);
    }

    public static SqlException protocolViolation(String message) {
        return new SqlException(SqlState.PROTOCOL_VIOLATION, message);
    }

    public static SqlException syntax(String message) {
        return new SqlException(SqlState.SYNTAX_ERROR, message);
    }

    public static SqlException serializationFailure(String message) {
        return new SqlException(SqlState.T_R_SERIALIZATION_FAILURE, message);
    }

    public static SqlException undefinedColumn(String message) {
        return new SqlException(SqlState.UNDEFINED_COLUMN, message);
    }

    public static SqlException undefinedFunction(String message) {
        return new SqlException(SqlState.UNDEFINED_FUNCTION, message);
    }

    public static SqlException undefinedObject(String message) {
        return new SqlException(SqlState.UNDEFINED_OBJECT, message);
    }

    public static SqlException undefinedTable(String message) {
        return new SqlException(SqlState.UNDEFINED_TABLE, message);
    }

    public static SqlException wrongObjectType(String message) {
        return new SqlException(SqlState.WRONG_OBJECT_TYPE, message);
    }
}
