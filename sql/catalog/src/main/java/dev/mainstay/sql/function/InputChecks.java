package dev.mainstay.sql.function;

import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.Types;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `pg_input_is_valid` and `pg_input_error_info`, which try a text as the input of a type.
public final class InputChecks {

    /// The classes of SQLSTATE that blame the text: bad data, a domain's constraint, and a name
    /// that is malformed or unknown. Other errors, such as a cancel, end the statement.
    private static final Set<String> INPUT_ERRORS = Set.of("22", "23", "3F", "42");

    private InputChecks() {}

    static void register(Builtins builtins) {
        builtins.two("pg_input_is_valid", (call, a, b) -> error(call, text(a), text(b)) == null)
                .two(
                        "pg_input_error_info",
                        (call, a, b) -> describe(error(call, text(a), text(b))));
    }

    private static @Nullable SqlException error(CallSite call, String input, String typeName) {
        var formats = call.env().formats();
        int oid = (int) formats.names().oid(Oids.REGTYPE, typeName);
        int typmod = formats.names().typmod(typeName);
        var type = Objects.requireNonNull(call.env().catalog().type(oid));
        try {
            type.codec().parse(input, typmod, formats);
            return null;
        } catch (SqlException e) {
            if (!blamesInput(e)) {
                throw e;
            }
            return e;
        }
    }

    public static boolean blamesInput(SqlException error) {
        return INPUT_ERRORS.contains(error.code().substring(0, 2))
                && error.state() != SqlState.INSUFFICIENT_PRIVILEGE;
    }

    private static PgRecord describe(@Nullable SqlException error) {
        @Nullable Object[] fields =
                error == null
                        ? new @Nullable Object[4]
                        : new @Nullable Object[] {
                            error.getMessage(),
                            error.fields().detail(),
                            error.fields().hint(),
                            error.code()
                        };
        return new PgRecord(
                Oids.RECORD, Collections.nCopies(fields.length, Types.get(Oids.TEXT)), fields);
    }
}
