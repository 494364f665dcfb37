package dev.mainstay.sql.session;

import dev.mainstay.sql.type.PgType;

/// A column of an answer, as clients are told of it.
///
/// @param type never a domain: those show as what they are made of
/// @param table,attribute where a plain column comes from, or 0
public record ResultColumn(String name, PgType type, int typmod, int table, int attribute) {

    public ResultColumn(String name, PgType type) {
        this(name, type, -1, 0, 0);
    }
}
