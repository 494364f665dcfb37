package dev.mainstay.sql.copy;

import dev.mainstay.sql.type.PgType;

/// A column of a COPY. `type` is never a domain, since the base type reads and writes the values.
public record CopyColumn(String name, PgType type, int typmod) {}
