package dev.mainstay.sql.function;

import dev.mainstay.sql.type.Inet;
import dev.mainstay.sql.type.InetText;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Texts;
import java.util.List;

/// The place from which a function is called: what a polymorphic or a session-dependent one needs
/// to know beyond its arguments. One object per expression and execution.
///
/// @param argumentTypes as resolved, never polymorphic or unknown
/// @param resultType as resolved
/// @param isVariadic whether the last argument is an array that stands for many: `VARIADIC array`
///   in the call of a function with `VARIADIC "any"`
/// @param columns of the rows that are wanted, if the query says them: `f() AS t(a int)`
public record CallSite(
        Env env,
        List<PgType> argumentTypes,
        PgType resultType,
        boolean isVariadic,
        List<RowColumn> columns) {

    public CallSite(Env env, List<PgType> argumentTypes, PgType resultType, boolean isVariadic) {
        this(env, argumentTypes, resultType, isVariadic, List.of());
    }

    public CallSite(Env env, List<PgType> argumentTypes, PgType resultType) {
        this(env, argumentTypes, resultType, false);
    }

    public PgType argumentType(int index) {
        return argumentTypes.get(index);
    }

    /// A value as output shows it.
    public String format(PgType type, Object value) {
        return type.codec().format(value, env.formats());
    }

    /// A value cast to text, which for bool, char(n) and inet differs from its output.
    public String toText(PgType type, Object value) {
        return switch (type.oid()) {
            case Oids.BOOL -> (boolean) value ? "true" : "false";
            case Oids.BPCHAR -> Texts.trimBlanks((String) value);
            case Oids.INET -> InetText.host((Inet) value) + "/" + ((Inet) value).bits();
            default -> format(type, value);
        };
    }
}
