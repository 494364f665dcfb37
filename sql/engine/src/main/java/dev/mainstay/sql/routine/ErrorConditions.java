package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.owner.LockLoss;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Matches errors with PL/pgSQL's condition names, such as `duplicate_object`, and with SQLSTATEs.
final class ErrorConditions {

    private static final String OTHERS = "others";
    private static final int CODE_LENGTH = 5;

    /// Condition names that [SqlState] does not have.
    private static final Map<String, String> OTHER_NAMES =
            Map.ofEntries(
                    Map.entry("INVALID_LOCATOR_SPECIFICATION", "0F001"),
                    Map.entry("ARRAY_SUBSCRIPT_ERROR", "2202E"),
                    Map.entry("INVALID_ARGUMENT_FOR_LOGARITHM", "2201E"),
                    Map.entry("INVALID_ARGUMENT_FOR_NTILE_FUNCTION", "22014"),
                    Map.entry("INVALID_ARGUMENT_FOR_NTH_VALUE_FUNCTION", "22016"),
                    Map.entry("EXTERNAL_ROUTINE_EXCEPTION", "38000"),
                    Map.entry("CONTAINING_SQL_NOT_PERMITTED", "38001"),
                    Map.entry("INVALID_SQLSTATE_RETURNED", "39001"),
                    Map.entry("SRF_PROTOCOL_VIOLATED", "39P02"),
                    Map.entry("EVENT_TRIGGER_PROTOCOL_VIOLATED", "39P03"),
                    Map.entry("INVALID_SAVEPOINT_SPECIFICATION", "3B001"),
                    Map.entry("TRANSACTION_INTEGRITY_CONSTRAINT_VIOLATION", "40002"),
                    Map.entry("DUPLICATE_PREPARED_STATEMENT", "42P05"),
                    Map.entry("INVALID_PREPARED_STATEMENT_DEFINITION", "42P14"),
                    Map.entry("FDW_ERROR", "HV000"));

    private ErrorConditions() {}

    /// Throws 42704 if the condition is unknown.
    static void check(String condition) {
        if (!condition.equalsIgnoreCase(OTHERS) && code(condition) == null) {
            throw SqlErrors.undefinedObject(
                    "unrecognized exception condition \"" + condition + "\"");
        }
    }

    /// Returns the SQLSTATE of a condition, or null.
    static @Nullable String code(String condition) {
        var name = condition.toUpperCase(Locale.ROOT);
        for (var state : SqlState.values()) {
            if (isCalled(state, name)) {
                return state.code();
            }
        }
        var other = OTHER_NAMES.get(name);
        if (other != null) {
            return other;
        }
        boolean isCode =
                condition.length() == CODE_LENGTH
                        && condition
                                .chars()
                                .allMatch(c -> (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z'));
        return isCode ? condition : null;
    }

    /// Returns true if the constant has this condition name, which lacks a class prefix such as
    /// `T_R_`.
    private static boolean isCalled(SqlState state, String name) {
        var whole = state.name();
        if (!whole.endsWith(name)) {
            return false;
        }
        return switch (whole.substring(0, whole.length() - name.length())) {
            case "", "T_R_", "S_E_", "S_R_E_", "E_R_E_", "E_R_I_E_" -> true;
            default -> false;
        };
    }

    /// Returns the constant for a SQLSTATE, or RAISE_EXCEPTION if there is none.
    static SqlState state(String code) {
        for (var state : SqlState.values()) {
            if (state.code().equals(code)) {
                return state;
            }
        }
        return SqlState.RAISE_EXCEPTION;
    }

    /// Returns true if one of the conditions catches the error. OTHERS catches neither a cancel nor
    /// a failed ASSERT. Nothing catches a loss of locks: the transaction cannot go on, and its
    /// client must learn to retry it.
    static boolean match(List<String> conditions, SqlException error) {
        if (LockLoss.isError(error)) {
            return false;
        }
        var code = error.code();
        for (var condition : conditions) {
            boolean isCaught;
            if (condition.equalsIgnoreCase(OTHERS)) {
                isCaught =
                        !code.equals(SqlState.QUERY_CANCELED.code())
                                && !code.equals(SqlState.ASSERT_FAILURE.code());
            } else {
                var wanted = String.valueOf(code(condition));
                isCaught =
                        wanted.endsWith("000")
                                ? code.startsWith(wanted.substring(0, 2))
                                : code.equals(wanted);
            }
            if (isCaught) {
                return true;
            }
        }
        return false;
    }
}
