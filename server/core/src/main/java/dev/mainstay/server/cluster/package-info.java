/// The cluster as operators see it in SQL and over HTTP: members and their progress, the event log,
/// digest checks and switchovers. Start at [NodeCluster]; [NodeStatuses] describes the nodes.
@NullMarked
package dev.mainstay.server.cluster;

import org.jspecify.annotations.NullMarked;
