/// Logical decoding and the sender's side of PostgreSQL's replication protocol. Start at
/// [LogicalDecoder].
///
/// - From a transaction to its changes: [ChangeLogDecoder], and `net` for the history from before
///   change logs. The output plugins are in `plugin`.
/// - The messages as rows of SQL: [SlotChanges].
/// - The protocol: [ReplicationCommand], [ReplicationParser], [WalSender], [SlotFeedback],
///   [CopyBoth].
@NullMarked
package dev.mainstay.sql.decode;

import org.jspecify.annotations.NullMarked;
