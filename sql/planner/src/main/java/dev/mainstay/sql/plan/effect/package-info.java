/// Finds what a statement does besides computing values, and so which shortcuts it may take. Start
/// at [PlanEffects]. [Effect] has the rules, and [BuiltInEffects] the lists of functions.
@NullMarked
package dev.mainstay.sql.plan.effect;

import org.jspecify.annotations.NullMarked;
