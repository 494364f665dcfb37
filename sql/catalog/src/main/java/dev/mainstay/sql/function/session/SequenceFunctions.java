package dev.mainstay.sql.function.session;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.service.Sequences;
import org.jspecify.annotations.Nullable;

/// `nextval` and its relatives. All are strict.
public final class SequenceFunctions {

    private SequenceFunctions() {}

    public static void register(Builtins builtins) {
        builtins.one("nextval_oid", (call, oid) -> sequences(call).next(sequence(oid)))
                .one("currval_oid", (call, oid) -> sequences(call).current(sequence(oid)))
                .zero("lastval", call -> sequences(call).last())
                .two("setval_oid", (call, oid, value) -> set(call, oid, value, true))
                .many(
                        "setval3_oid",
                        (call, arguments) -> set(call, arguments[0], arguments[1], arguments[2]));
    }

    private static Sequences sequences(CallSite call) {
        return call.env().engine().sequences();
    }

    private static int sequence(@Nullable Object oid) {
        return oid instanceof Long number ? number.intValue() : 0;
    }

    private static @Nullable Object set(
            CallSite call,
            @Nullable Object oid,
            @Nullable Object value,
            @Nullable Object isCalled) {
        long number = value instanceof Long known ? known : 0;
        sequences(call).set(sequence(oid), number, Boolean.TRUE.equals(isCalled));
        return value;
    }
}
