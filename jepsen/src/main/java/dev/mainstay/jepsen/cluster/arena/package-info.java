/// A disposable local cluster into which faults can be injected, with or without root. Start at
/// [LocalArena].
///
/// Every process and resource is recorded as it is created, so the next start can clean up after a
/// crash of the suite. The package knows the product only through `bin/mainstay`, its settings and
/// its protocols.
@NullMarked
package dev.mainstay.jepsen.cluster.arena;

import org.jspecify.annotations.NullMarked;
