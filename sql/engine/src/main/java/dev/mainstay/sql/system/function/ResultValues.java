package dev.mainstay.sql.system.function;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the rows and arrays that catalog functions return, and reads their arguments.
final class ResultValues {

    private ResultValues() {}

    /// Builds the result of a function with several OUT parameters.
    static PgRecord row(int[] types, @Nullable Object... values) {
        var found = new CheckedList<PgType>();
        for (int type : types) {
            found.add(Types.get(type));
        }
        return new PgRecord(Oids.RECORD, found, values);
    }

    static PgArray texts(int type, Collection<String> texts) {
        @Nullable Object[] values = texts.toArray(new @Nullable Object[0]);
        return PgArray.of(Types.get(type), values);
    }

    static int oid(@Nullable Object argument) {
        return argument instanceof Long value ? value.intValue() : 0;
    }

    /// Resolves an object's name to its oid, or returns null if there is no such object.
    static @Nullable Object lookUp(CallSite call, int type, @Nullable Object name) {
        try {
            return call.env().formats().names().oid(type, String.valueOf(name));
        } catch (SqlException e) {
            return switch (e.state()) {
                case UNDEFINED_TABLE,
                        UNDEFINED_OBJECT,
                        UNDEFINED_FUNCTION,
                        INVALID_SCHEMA_NAME,
                        AMBIGUOUS_FUNCTION ->
                        null;
                default -> throw e;
            };
        }
    }

    static List<String> strings(PgArray array) {
        var strings = new CheckedList<String>();
        for (var element : array.elements()) {
            strings.add(String.valueOf(element));
        }
        return strings;
    }
}
