/// `to_char`, `to_date`, `to_timestamp` and `to_number`, which format and parse values by a
/// template such as `YYYY-MM-DD` or `FM999.00`. Start at [FormatFunctions]. They may run on any
/// thread.
@NullMarked
package dev.mainstay.sql.function.format;

import org.jspecify.annotations.NullMarked;
