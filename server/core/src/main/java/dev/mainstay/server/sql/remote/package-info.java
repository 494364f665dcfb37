/// Lets SQL sessions on a follower use the leader's locks, sequences and views, and lets any member
/// ask another about its progress and sessions.
///
/// [LeaderLink] is the client, [RemoteSessionService] the server, and [LinkProtocol] the format.
/// One stream carries all lock requests of a node; when it ends, the leader revokes that node's
/// locks. [GrantedLease] decides when the leader ends it.
@NullMarked
package dev.mainstay.server.sql.remote;

import org.jspecify.annotations.NullMarked;
