/// A cluster of processes on this machine: `mainstay cluster`. Start at [ClusterCommand].
///
/// - Operations: [LocalCluster], [NewCluster], [StartOptions], [LocalJoin], [LocalRecovery],
///   [NodeTable].
/// - Files and processes: [ClusterFolder], [ClusterNode], [LaunchCommand], [OsProcess].
@NullMarked
package dev.mainstay.server.cli.local;

import org.jspecify.annotations.NullMarked;
