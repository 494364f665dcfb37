package dev.mainstay.sql.function;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.Types;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Functions that convert between object names and oids, such as `format_type` and `to_regclass`.
/// They use the session's [dev.mainstay.sql.type.ObjectNames].
public final class NameFunctions {

    private NameFunctions() {}

    static void register(Builtins builtins) {
        builtins.two(
                        "format_type",
                        (call, a, b) -> a == null ? null : formatType(call.env(), int8(a), b))
                .one("oidvectortypes", (call, a) -> types(call, array(a)))
                .one("text_regclass", (call, a) -> read(call, Oids.REGCLASS, text(a)))
                .two("parse_ident", (_, a, b) -> new IdentifierSplitter(text(a), bool(b)).read());
        builtins.one("to_regtypemod", (call, a) -> typmod(call, text(a)))
                .one("pg_basetype", (call, a) -> baseType(call, int8(a)));
        find(builtins, "to_regclass", Oids.REGCLASS);
        find(builtins, "to_regtype", Oids.REGTYPE);
        find(builtins, "to_regproc", Oids.REGPROC);
        find(builtins, "to_regprocedure", Oids.REGPROCEDURE);
        find(builtins, "to_regoper", Oids.REGOPER);
        find(builtins, "to_regoperator", Oids.REGOPERATOR);
        find(builtins, "to_regrole", Oids.REGROLE);
        find(builtins, "to_regnamespace", Oids.REGNAMESPACE);
        find(builtins, "to_regcollation", Oids.REGCOLLATION);
    }

    /// Implements `format_type`.
    public static String formatType(Env env, long oid, @Nullable Object typmod) {
        if (oid == 0) {
            return "-";
        }
        var builtIn = Types.of((int) oid);
        if (builtIn != null && oid < Oids.FIRST_USER_OID) {
            var name =
                    typmod == null
                            ? TypeNames.format(builtIn)
                            : TypeNames.format(builtIn, int4(typmod));
            return env.quotesAllIdentifiers() ? TypeNames.quoteAll(builtIn, name) : name;
        }
        if (builtIn != null
                && builtIn.isArray()
                && typmod != null
                && builtIn.element() >= Oids.CITEXT) {
            return formatType(env, builtIn.element(), typmod) + "[]";
        }
        var modifier =
                builtIn == null || typmod == null
                        ? ""
                        : TypeNames.dimensions(builtIn, int4(typmod));
        return env.catalog().type((int) oid) == null
                ? "???"
                : env.formats().names().name(Oids.REGTYPE, oid) + modifier;
    }

    private static @Nullable Integer typmod(CallSite call, String name) {
        return find(call, Oids.REGTYPE, name) == null
                ? null
                : call.env().formats().names().typmod(name);
    }

    private static @Nullable Long baseType(CallSite call, long oid) {
        var catalog = call.env().catalog();
        return catalog.type((int) oid) == null
                ? null
                : Integer.toUnsignedLong(catalog.baseOid((int) oid));
    }

    private static String types(CallSite call, PgArray oids) {
        var names = new StringJoiner(", ");
        for (var oid : oids.elements()) {
            names.add(formatType(call.env(), int8(oid), null));
        }
        return names.toString();
    }

    private static Object read(CallSite call, int type, String name) {
        return Types.get(type).codec().parse(name, -1, call.env().formats());
    }

    private static void find(Builtins builtins, String source, int type) {
        builtins.one(source, (call, a) -> find(call, type, text(a)));
    }

    /// Returns the object's oid, or null if the object does not exist or the name is ambiguous.
    private static @Nullable Object find(CallSite call, int type, String name) {
        // Unlike a cast, these functions do not read a number as an oid.
        boolean isNumber = !name.isEmpty() && name.chars().allMatch(c -> c >= '0' && c <= '9');
        try {
            return read(call, type, isNumber ? '"' + name + '"' : name);
        } catch (SqlException e) {
            if (isMissing(e.state())) {
                return null;
            }
            throw e;
        }
    }

    private static boolean isMissing(SqlState state) {
        return switch (state) {
            case UNDEFINED_TABLE,
                    UNDEFINED_OBJECT,
                    UNDEFINED_FUNCTION,
                    INVALID_SCHEMA_NAME,
                    AMBIGUOUS_FUNCTION ->
                    true;
            default -> false;
        };
    }
}
