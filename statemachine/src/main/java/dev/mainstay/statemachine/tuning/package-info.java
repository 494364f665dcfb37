/// Chooses the sizes at which one implementation takes over from another.
@NullMarked
package dev.mainstay.statemachine.tuning;

import org.jspecify.annotations.NullMarked;
