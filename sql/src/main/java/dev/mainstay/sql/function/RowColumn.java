package dev.mainstay.sql.function;

import dev.mainstay.sql.type.PgType;

/// One column of a function call's column definition list: `AS t(a int, b varchar(3))`.
public record RowColumn(String name, PgType type, int typmod) {}
