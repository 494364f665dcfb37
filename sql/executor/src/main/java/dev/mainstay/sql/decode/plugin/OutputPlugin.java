package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.txn.ChangeRecord;
import java.util.List;

/// Writes decoded transactions as messages into a [MessageQueue]. Belongs to one thread.
public sealed interface OutputPlugin permits PgOutput, TestDecoding {

    MessageQueue queue();

    /// Returns whether the messages are bytes, and not text.
    boolean isBinary();

    /// Returns whether the consumer does not want what subscriptions have applied.
    boolean isLocalOnly();

    /// Returns whether any change of the table may be sent.
    boolean wants(DecodedTable table);

    /// Drops what the plugin has computed for each table, because the catalog has changed.
    void forgetTables();

    /// Begins a transaction, which may turn out to have no changes.
    void begin();

    void change(RowChange change);

    /// @param tables all truncated tables, also partitioned ones and those that are not wanted
    void truncate(List<DecodedTable> tables, boolean isCascade, boolean restartsIdentity);

    /// Sends a message. One that is not transactional comes outside any transaction.
    void message(ChangeRecord.Message message);

    void commit();
}
