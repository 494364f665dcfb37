/// Logical decoding and the sender's side of PostgreSQL's replication protocol. Start at
/// [LogicalDecoder].
///
/// - From changed keys to changed rows: [TransactionDecoder], [TableDecoder], [UpdateOrder],
///   [ChangedKeys], [DecodedCatalog], [DecodedTable], [TableKeys], [RowChange].
/// - From rows to messages: [OutputPlugin], [PgOutput], [TestDecoding], [PluginOption],
///   [MessageBuilder], [MessageQueue]; as rows of SQL, [SlotChanges].
/// - The protocol: [ReplicationCommand], [ReplicationParser], [WalSender], [SlotFeedback],
///   [CopyBoth].
@NullMarked
package dev.mainstay.sql.decode;

import org.jspecify.annotations.NullMarked;
