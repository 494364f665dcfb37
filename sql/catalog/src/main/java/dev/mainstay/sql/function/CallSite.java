package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Inet;
import dev.mainstay.sql.type.InetText;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Texts;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The context of a function call, like PostgreSQL's `FunctionCallInfo`: what a polymorphic or
/// session-dependent function needs besides its arguments. There is one object per expression and
/// execution.
///
/// @param argumentTypes the resolved types, never polymorphic or unknown
/// @param resultType the resolved type
/// @param isVariadic true if the call passes `VARIADIC array` to a function declared `VARIADIC
///   "any"`
/// @param columns the column definition list, if the query has one: `f() AS t(a int)`
/// @param collation the input collation, and `collator` its rules. Both are set only for a call
///   whose result they can change
/// @param checkedRole the role that needs EXECUTE on the function; 0 for the current user
public record CallSite(
        Env env,
        List<PgType> argumentTypes,
        PgType resultType,
        boolean isVariadic,
        List<RowColumn> columns,
        int collation,
        Collator collator,
        int checkedRole) {

    public CallSite(
            Env env,
            List<PgType> argumentTypes,
            PgType resultType,
            boolean isVariadic,
            List<RowColumn> columns) {
        this(env, argumentTypes, resultType, isVariadic, columns, Collation.DEFAULT, Collator.C, 0);
    }

    public CallSite withCollation(int oid, Collator rules) {
        return new CallSite(
                env, argumentTypes, resultType, isVariadic, columns, oid, rules, checkedRole);
    }

    public CallSite withCheckedRole(int role) {
        return new CallSite(
                env, argumentTypes, resultType, isVariadic, columns, collation, collator, role);
    }

    /// Returns this call with other definitions of its argument types.
    public CallSite withTypes(UnaryOperator<PgType> current) {
        var types = argumentTypes.stream().map(current).toList();
        return new CallSite(
                env, types, resultType, isVariadic, columns, collation, collator, checkedRole);
    }

    /// Returns whether only the characters of ASCII have a case and a class in this call.
    public boolean isAscii() {
        return collator.isAscii();
    }

    /// Returns the same as [#isAscii] for the database's default collation.
    public boolean isDefaultAscii() {
        return CollationCatalog.of(env.catalog()).isDefaultAscii();
    }

    /// Returns the type of the first argument under the call's collator.
    public PgType collatedType() {
        return collator.applyTo(argumentType(0));
    }

    public CallSite(Env env, List<PgType> argumentTypes, PgType resultType, boolean isVariadic) {
        this(env, argumentTypes, resultType, isVariadic, List.of());
    }

    public CallSite(Env env, List<PgType> argumentTypes, PgType resultType) {
        this(env, argumentTypes, resultType, false);
    }

    public PgType argumentType(int index) {
        return argumentTypes.get(index);
    }

    /// Formats a value as its type's output function does.
    public String format(PgType type, Object value) {
        return type.codec().format(value, env.formats());
    }

    /// Casts a value to text. For bool, char(n) and inet the result differs from [#format].
    public String toText(PgType type, Object value) {
        return switch (type.oid()) {
            case Oids.BOOL -> (boolean) value ? "true" : "false";
            case Oids.BPCHAR -> Texts.trimBlanks((String) value);
            case Oids.INET -> InetText.host((Inet) value) + "/" + ((Inet) value).bits();
            default -> format(type, value);
        };
    }

    /// Returns the base type of a domain, or any other type itself.
    public PgType baseType(PgType type) {
        var base = type.kind() == TypeKind.DOMAIN ? env().catalog().baseType(type.base()) : null;
        return base == null ? type : base;
    }

    /// Returns the value, after checking it against the constraints if its type is a domain.
    public <T extends @Nullable Object> T checked(PgType type, T value) {
        if (type.kind() == TypeKind.DOMAIN) {
            env().formats().names().checkDomain(type.oid(), value);
        }
        return value;
    }
}
