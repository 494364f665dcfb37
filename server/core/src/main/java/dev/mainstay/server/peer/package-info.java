/// The gRPC calls between members: terms, read indexes, forwarded commands, leases and checkpoints.
/// [PeerLinks] is the client, and [PeerService] the server.
@NullMarked
package dev.mainstay.server.peer;

import org.jspecify.annotations.NullMarked;
