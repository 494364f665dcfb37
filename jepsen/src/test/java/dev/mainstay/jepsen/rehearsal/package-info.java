/// Rehearses production: runs the package with all its features at once, under an application,
/// maintenance and incidents. Start at [RehearsalTest].
@NullMarked
package dev.mainstay.jepsen.rehearsal;

import org.jspecify.annotations.NullMarked;
