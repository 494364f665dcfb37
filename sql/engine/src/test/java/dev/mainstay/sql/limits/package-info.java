/// Tests of large inputs, and of the limits of the engine.
@NullMarked
package dev.mainstay.sql.limits;

import org.jspecify.annotations.NullMarked;
