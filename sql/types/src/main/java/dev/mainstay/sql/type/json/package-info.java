/// Parses JSON text, with PostgreSQL's errors, and writes it. A jsonb value is a
/// [dev.mainstay.sql.type.Json]. Start at [JsonParser]. The code may run on any thread.
@NullMarked
package dev.mainstay.sql.type.json;

import org.jspecify.annotations.NullMarked;
