/// Starts, kills, pauses and inspects clusters of real processes. Start at [KvCluster] and
/// [Clusters]. [Capacity] decides under which load, and whether, a test judges waits.
///
/// The black-box tests and the load tools use this package. It blocks its caller, uses no server
/// class, and ends only processes that it started.
@NullMarked
package dev.mainstay.jepsen.cluster;

import org.jspecify.annotations.NullMarked;
