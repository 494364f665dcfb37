/// Caches plans for all sessions: [PlanCache] by their text, and [RoutinePlans] for the statements
/// of routines. Statements that differ only in constants have one [StatementTemplate], whose
/// [SharedPlan] is in [SharedPlans].
@NullMarked
package dev.mainstay.sql.engine.cache;

import org.jspecify.annotations.NullMarked;
