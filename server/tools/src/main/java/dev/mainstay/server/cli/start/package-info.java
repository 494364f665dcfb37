/// The start of one node, with what precedes its first start. Start at [ServerCommand].
///
/// - The node's code, as commands see it: [NodeStarter].
/// - Every start: [DirectoryLock], [PortCheck], [OwnCertificates]; [SettingsCommand] lists the
///   settings. For the container image, [ReadTextCommand] reads a secret, and
///   [CheckParametersCommand] judges `postgres -c`.
/// - The first start: [JoinFiles], [PeerJoin], [DiscoverCommand], [StandbySource].
/// - The first start after a lost majority: [RecoverCommand].
@NullMarked
package dev.mainstay.server.cli.start;

import org.jspecify.annotations.NullMarked;
