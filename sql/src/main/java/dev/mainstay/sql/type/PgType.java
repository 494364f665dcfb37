package dev.mainstay.sql.type;

import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.kind.TypeKind;

/// A type as `pg_type` describes it. Oids that do not apply are 0.
///
/// @param length in bytes; -1 for variable length, -2 for a C string
/// @param relation the table of a composite type
/// @param base the base type of a domain, with `baseTypmod`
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
        Codec codec) {

    /// Whether its values are [PgArray]s: arrays, int2vector and oidvector.
    public boolean isArray() {
        return category == TypeCategory.ARRAY && length == -1 && element != 0;
    }

    /// Returns the same type under another qualified name.
    public PgType renamed(int newNamespace, String newName) {
        return new PgType(
                oid,
                newNamespace,
                newName,
                kind,
                length,
                category,
                isPreferred,
                delimiter,
                element,
                array,
                relation,
                base,
                baseTypmod,
                isNotNull,
                codec);
    }

    PgType with(Codec other) {
        return new PgType(
                oid,
                namespace,
                name,
                kind,
                length,
                category,
                isPreferred,
                delimiter,
                element,
                array,
                relation,
                base,
                baseTypmod,
                isNotNull,
                other);
    }

    public PgType withCodec(Codec other) {
        return new PgType(
                oid,
                namespace,
                name,
                kind,
                length,
                category,
                isPreferred,
                delimiter,
                element,
                array,
                relation,
                base,
                baseTypmod,
                isNotNull,
                other);
    }
}
