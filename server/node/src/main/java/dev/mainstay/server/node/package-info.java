/// The wiring of one node. Start at [Node], which creates the parts, starts them in order and stops
/// them in reverse. [NodeReplication] holds the state, the log and the gateway. [NodeRunner]
/// restarts a node whose role changes.
@NullMarked
package dev.mainstay.server.node;

import org.jspecify.annotations.NullMarked;
