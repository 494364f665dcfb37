package dev.mainstay.sql.function;

import dev.mainstay.sql.type.PgType;

/// One column of a function call's column definition list: `AS t(a int, b varchar(3))`.
///
/// @param collation 0 for that of the type
public record RowColumn(String name, PgType type, int typmod, int collation) {

    public RowColumn(String name, PgType type, int typmod) {
        this(name, type, typmod, 0);
    }
}
