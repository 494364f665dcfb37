package dev.mainstay.sql.type;

import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.kind.TypeKind;

/// A type as `pg_type` describes it. Oids that do not apply are 0.
///
/// @param kind b base, c composite, d domain, e enum, p pseudo, r range, m multirange
/// @param length in bytes; -1 for a varying one, -2 for a C string
/// @param relation the table of a composite type
/// @param base what a domain is made of, with `baseTypmod`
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
}
