/// The network between the nodes of one machine, whose links can be cut, delayed and made lossy.
///
/// [LinkTable] holds the impairment of each directed link. Two implementations of [Wiring] obey it:
/// TCP relays, which need no privileges, and an Ethernet switch, which needs root. The package
/// knows nothing of nodes or faults.
@NullMarked
package dev.mainstay.jepsen.cluster.link;

import org.jspecify.annotations.NullMarked;
