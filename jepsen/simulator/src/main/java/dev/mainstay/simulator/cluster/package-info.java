/// Mainstay's nodes on simulated hosts, and the faults that they meet. Start at `SimulatedCluster`.
@NullMarked
package dev.mainstay.simulator.cluster;

import org.jspecify.annotations.NullMarked;
