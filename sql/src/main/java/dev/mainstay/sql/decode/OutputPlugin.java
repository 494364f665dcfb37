package dev.mainstay.sql.decode;

import java.util.List;

/// Writes decoded transactions as messages into a [MessageQueue]. Belongs to one thread.
sealed interface OutputPlugin permits PgOutput, TestDecoding {

    MessageQueue queue();

    /// Returns whether the messages are bytes, and not text.
    boolean isBinary();

    /// Returns whether any change of the table may be sent.
    boolean wants(DecodedTable table);

    /// Drops what the plugin has computed for each table, because the catalog has changed.
    void forgetTables();

    /// Begins a transaction, which may turn out to have no changes.
    void begin();

    void change(RowChange change);

    void truncate(List<DecodedTable> tables, boolean isCascade, boolean restartsIdentity);

    void commit();
}
