/// The start of one node, with what precedes its first start. Start at [ServerCommand].
///
/// - The node's code, as commands see it: [NodeStarter], [BootstrapOptions], [StartRefused],
///   [NoNodes].
/// - Every start: [DirectoryLock], [PortCheck], [OwnCertificates]; [SettingsCommand] lists the
///   settings, and [ReadTextCommand] reads a secret for the container image.
/// - The first start: [JoinFiles], [PeerJoin], [DiscoverCommand], [StandbySource].
/// - The first start after a lost majority: [RecoverCommand].
@NullMarked
package dev.mainstay.server.cli.start;

import org.jspecify.annotations.NullMarked;
