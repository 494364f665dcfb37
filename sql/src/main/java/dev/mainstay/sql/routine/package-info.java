/// The code of functions and DO: PL/pgSQL, translated once and then run step by step, and the
/// statements of functions in SQL. What it needs of the session comes through [RoutineHost].
@NullMarked
package dev.mainstay.sql.routine;

import org.jspecify.annotations.NullMarked;
