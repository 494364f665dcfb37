/// The command line. Start at [Cli]. This package has the commands that operate a cluster; the
/// packages below it have what they share, and what starts nodes.
///
/// - A running cluster: [StatusCommand], [BackupCommand], [TokenCommand], [CertificateCommand],
///   [MoveInCommand].
/// - Backups and archives: [RestoreCommand], [ArchiveCommand], [ArchiveOptions].
/// - A second site: [SiteCommand], [SiteTarget].
///
/// Runs on the main thread. It never links the node's classes: a `NodeStarter` is passed in, and a
/// running node is reached only through its ports.
@NullMarked
package dev.mainstay.server.cli;

import org.jspecify.annotations.NullMarked;
