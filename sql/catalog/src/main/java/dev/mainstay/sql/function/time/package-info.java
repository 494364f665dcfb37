/// The functions and operators of dates, times and intervals. Start at [TimeFunctions]. They may
/// run on any thread.
@NullMarked
package dev.mainstay.sql.function.time;

import org.jspecify.annotations.NullMarked;
