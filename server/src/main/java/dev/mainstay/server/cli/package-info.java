/// The command line: runs a node, and starts, stops and inspects clusters of local processes. Start
/// at [Cli].
///
/// - One node: [ServerCommand], [OwnCertificates], [DirectoryLock], [PortCheck], [JoinFiles].
/// - Operating a cluster: [StatusCommand], [BackupCommand], [RestoreCommand], [RecoverCommand],
///   [TokenCommand], [CertificateCommand], [SettingsCommand], [MoveInCommand].
/// - Reading an archive: [ArchiveCommand], [ArchiveOptions], [ProgressBar].
/// - A second site: [SiteCommand], [SiteTarget], [StandbySource].
/// - Talking to a node: [RemoteAdmin], [ConnectionOptions], [NodeReport].
/// - Local clusters: [ClusterCommand], [LocalCluster], [ClusterFolder], [ClusterNode],
///   [NewCluster], [StartOptions], [LocalJoin], [LocalRecovery], [LaunchCommand], [OsProcess].
/// - Error messages: [CommandFailure], [UsageErrors], [ConnectionErrors], [FileErrors].
/// - The build's training run: [WarmupCommand], [WarmupLoad], [WarmupSql]. Before it, [UnsignJars]
///   makes all libraries fit for the class cache.
///
/// Runs on the main thread. It never links the node's classes: a [NodeStarter] is passed in, and a
/// running node is reached only through its ports.
@NullMarked
package dev.mainstay.server.cli;

import org.jspecify.annotations.NullMarked;
