package dev.mainstay.sql.session;

import dev.mainstay.sql.type.PgType;

/// A result column, as RowDescription describes it.
///
/// @param type never a domain; a domain is reported as its base type
/// @param table,attribute the origin of a plain column reference, or 0
public record ResultColumn(String name, PgType type, int typmod, int table, int attribute) {

    public ResultColumn(String name, PgType type) {
        this(name, type, -1, 0, 0);
    }
}
