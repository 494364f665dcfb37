/// Parses, prints and computes dates, times and intervals as PostgreSQL does. Start at
/// [TimeCodecs]. The package uses no session: settings arrive as [dev.mainstay.sql.type.Formats].
/// The code may run on any thread.
@NullMarked
package dev.mainstay.sql.type.time;

import org.jspecify.annotations.NullMarked;
