package dev.mainstay.sql.function;

import static dev.mainstay.sql.function.StrictArguments.float8;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.PgArray;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Functions that accept any type (`pg_typeof`, `num_nulls`), and the random functions.
final class GeneralFunctions {

    private GeneralFunctions() {}

    static void register(Builtins builtins) {
        builtins.one(
                ColumnSize.SOURCE,
                (call, a) -> ColumnSize.of(call, Objects.requireNonNull(a), false));
        builtins.one("pg_typeof", (call, _) -> (long) call.argumentType(0).oid())
                .many("pg_num_nulls", (call, a) -> count(call, a, true))
                .many("pg_num_nonnulls", (call, a) -> count(call, a, false))
                .two("any_value_transfn", (_, a, _) -> a)
                .two(
                        "record_larger",
                        (call, a, b) -> CollatedFunctions.compare(call, a, b) > 0 ? a : b)
                .two(
                        "record_smaller",
                        (call, a, b) -> CollatedFunctions.compare(call, a, b) < 0 ? a : b)
                .zero("drandom", call -> call.env().random())
                .one("setseed", GeneralFunctions::seed)
                .zero("gen_random_uuid", _ -> UUID.randomUUID());
    }

    private static String seed(CallSite call, @Nullable Object value) {
        double seed = float8(value);
        if (!(seed >= -1 && seed <= 1)) {
            throw SqlErrors.invalidParameter(
                    "setseed parameter %s is out of allowed range [-1,1]"
                            .formatted(call.format(call.argumentType(0), seed)));
        }
        call.env().seed(seed);
        return "";
    }

    private static @Nullable Object count(
            CallSite call, @Nullable Object[] values, boolean isNull) {
        @Nullable Object[] counted = values;
        if (call.isVariadic()) {
            var array = (PgArray) values[0];
            if (array == null) {
                return null;
            }
            counted = array.elements();
        }
        int count = 0;
        for (var value : counted) {
            count += (value == null) == isNull ? 1 : 0;
        }
        return count;
    }
}
