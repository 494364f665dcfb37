/// Logical decoding and the sender's side of PostgreSQL's replication protocol. Start at
/// [LogicalDecoder].
///
/// - From a transaction to its changes ([RowChange]): [TransactionDecoder], [ChangeLogDecoder],
///   [DecodedCatalogs], [DecodedCatalog], [DecodedTable].
/// - The same for the history from before change logs: [NetChangeDecoder], [TableDecoder],
///   [UpdateOrder], [ChangedKeys], [TableKeys], [NetRowChange].
/// - From rows to messages: [OutputPlugin], [PgOutput], [TestDecoding], [PluginOption],
///   [MessageBuilder], [MessageQueue]; as rows of SQL, [SlotChanges].
/// - The protocol: [ReplicationCommand], [ReplicationParser], [WalSender], [SlotFeedback],
///   [CopyBoth].
@NullMarked
package dev.mainstay.sql.decode;

import org.jspecify.annotations.NullMarked;
