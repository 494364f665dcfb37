/// The command `jepsen/simulate`: it turns seeds into plans, runs them, and judges the results.
@NullMarked
package dev.mainstay.simulator.run;

import org.jspecify.annotations.NullMarked;
