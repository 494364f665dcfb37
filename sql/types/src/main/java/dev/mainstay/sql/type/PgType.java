package dev.mainstay.sql.type;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.kind.TypeKind;
import java.util.function.IntFunction;

/// A type as `pg_type` describes it. Oids that do not apply are 0.
///
/// @param length in bytes; -1 for variable length, -2 for a C string
/// @param relation the table of a composite type
/// @param base the base type of a domain, with `baseTypmod`
@Copyable
public record PgType(
        int oid,
        int namespace,
        String name,
        TypeKind kind,
        int length,
        TypeCategory category,
        boolean isPreferred,
        char delimiter,
        int element,
        int array,
        int relation,
        int base,
        int baseTypmod,
        boolean isNotNull,
        Codec codec)
        implements PgTypeBuilder.With {

    /// Whether its values are [PgArray]s: arrays, int2vector and oidvector.
    public boolean isArray() {
        return category == TypeCategory.ARRAY && length == -1 && element != 0;
    }

    /// Returns the same type under another qualified name.
    public PgType renamed(int newNamespace, String newName) {
        return withNamespace(newNamespace).withName(newName);
    }

    /// Returns the base type of a domain, through nested domains. Any other type is its own base.
    public PgType baseType(IntFunction<PgType> typeOf) {
        return kind == TypeKind.DOMAIN ? typeOf.apply(base).baseType(typeOf) : this;
    }

    /// Returns the typmod that goes with [#baseType]: the innermost domain's, or else `typmod`.
    public int baseTypmod(int typmod, IntFunction<PgType> typeOf) {
        return kind == TypeKind.DOMAIN ? typeOf.apply(base).baseTypmod(baseTypmod, typeOf) : typmod;
    }
}
