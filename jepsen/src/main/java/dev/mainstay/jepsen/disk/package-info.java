/// Injects disk and wall clock faults into nodes. Start at [EmulatedDevices].
///
/// A preloaded library (`shim.h` and the C files beside it, compiled at first use) intercepts the
/// nodes' calls to the C library. It needs no privileges, and knows nothing of what a node writes.
@NullMarked
package dev.mainstay.jepsen.disk;

import org.jspecify.annotations.NullMarked;
