/// The built-in rows of PostgreSQL 15's catalog, one resource per table, and [Seed], which reads
/// them. `sql.type`, `sql.function` and `sql.catalog` interpret the rows.
@NullMarked
package dev.mainstay.sql.seed;

import org.jspecify.annotations.NullMarked;
