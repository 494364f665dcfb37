/// The history of a run: what clients did and saw, as a list of [Event]s in memory and as JSON
/// lines.
///
/// The package knows neither the cluster nor the workloads, so a history read from a file can be
/// checked like a freshly recorded one.
@NullMarked
package dev.mainstay.jepsen.history;

import org.jspecify.annotations.NullMarked;
