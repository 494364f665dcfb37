/// Lets SQL sessions on a follower use the leader's locks, sequences and views, and lets any member
/// ask another about its progress and sessions.
///
/// [LeaderLink] is the client, [RemoteSessionService] the server, and [LinkProtocol] the format.
/// One stream carries all lock requests of a node; when it breaks, the leader frees that node's
/// locks.
@NullMarked
package dev.mainstay.server.sql.remote;

import org.jspecify.annotations.NullMarked;
