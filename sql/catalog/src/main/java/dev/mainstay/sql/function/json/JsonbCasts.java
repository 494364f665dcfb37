package dev.mainstay.sql.function.json;

import static dev.mainstay.sql.function.json.JsonbFunctions.json;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.type.Json;
import org.jspecify.annotations.Nullable;

/// Casts of jsonb to numbers and bool.
final class JsonbCasts {

    private JsonbCasts() {}

    static void register(Builtins builtins) {
        builtins.one(
                        "jsonb_bool",
                        (_, a) -> {
                            if (json(a) instanceof Json.Bool b) {
                                return b.value();
                            }
                            if (isNull(a)) {
                                return null;
                            }
                            throw cannotCast(json(a), "boolean");
                        })
                .one(
                        "jsonb_numeric",
                        (_, a) -> isNull(a) ? null : number(json(a), "numeric").value())
                .one("jsonb_int2", (call, a) -> convert(call, a, "numeric_int2", "smallint"))
                .one("jsonb_int4", (call, a) -> convert(call, a, "numeric_int4", "integer"))
                .one("jsonb_int8", (call, a) -> convert(call, a, "numeric_int8", "bigint"))
                .one("jsonb_float4", (call, a) -> convert(call, a, "numeric_float4", "real"))
                .one(
                        "jsonb_float8",
                        (call, a) -> convert(call, a, "numeric_float8", "double precision"));
    }

    private static boolean isNull(@Nullable Object value) {
        return json(value) instanceof Json.Null;
    }

    private static Json.Numeral number(Json value, String type) {
        if (value instanceof Json.Numeral number) {
            return number;
        }
        throw cannotCast(value, type);
    }

    private static @Nullable Object convert(
            CallSite call, @Nullable Object value, String function, String type) {
        if (isNull(value)) {
            return null;
        }
        var number = number(json(value), type).value();
        if (Builtins.function(function) instanceof Fn.One cast) {
            return cast.call(call, number);
        }
        throw SqlException.unsupported("a cast of jsonb to " + type);
    }

    private static SqlException cannotCast(Json value, String type) {
        var kind = value instanceof Json.Numeral ? "numeric" : value.typeName();
        return SqlErrors.invalidParameter("cannot cast jsonb " + kind + " to type " + type);
    }
}
