/// Calendar arithmetic from 4713 BC on, and time zones. Start at [Julian] and [Zones]. `java.time`
/// supplies only the rules of time zones. The code may run on any thread.
@NullMarked
package dev.mainstay.sql.type.calendar;

import org.jspecify.annotations.NullMarked;
