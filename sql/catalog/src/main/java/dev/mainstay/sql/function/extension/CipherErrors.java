package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The errors of pgcrypto's ciphers, which all have one SQLSTATE.
final class CipherErrors {

    private CipherErrors() {}

    static SqlException of(String message) {
        return new SqlException(SqlState.EXTERNAL_ROUTINE_INVOCATION_EXCEPTION, message);
    }

    static SqlException corrupt() {
        return of("Wrong key or corrupt data");
    }

    static SqlException illegalArgument() {
        return of("Illegal argument to function");
    }
}
