package dev.mainstay.sql.function.json;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A user's cast of a scalar type to `json`, which `to_json` and its relatives use. As in
/// PostgreSQL, the casts of built-in types and those to `jsonb` do not count.
final class JsonCast {

    private JsonCast() {}

    /// Returns the oid of the cast's function, or 0 if there is none.
    static int function(PgType type, CallSite call) {
        var cast =
                type.oid() < Oids.FIRST_USER_OID
                        ? null
                        : UserCast.find(call.env().catalog(), type.oid(), Oids.JSON);
        return cast == null ? 0 : cast.function();
    }

    /// Returns the JSON text of a value, or null if its type has no cast.
    static @Nullable String apply(Object value, PgType type, CallSite call) {
        int oid = function(type, call);
        if (oid == 0) {
            return null;
        }
        var catalog = call.env().catalog();
        var function = ProcedureCatalog.get(catalog, oid);
        // A cast's function may also take a type modifier, and whether the cast is explicit.
        int count = function.argumentTypes().size();
        var types = List.of(type, catalog.requireType(Oids.INT4), catalog.requireType(Oids.BOOL));
        @Nullable Object[] arguments = Arrays.copyOf(new Object[] {value, -1, false}, count);
        // PostgreSQL asks for no EXECUTE privilege here.
        var site =
                new CallSite(call.env(), types.subList(0, count), catalog.requireType(Oids.JSON))
                        .withCheckedRole(BuiltInObjects.SUPERUSER);
        return Fn.call(Objects.requireNonNull(function.implementation()), site, arguments)
                        instanceof String json
                ? json
                : "null";
    }
}
