package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.change.HistoryReader;

/// Passes the changes of one committed transaction to an [OutputPlugin]. Their order depends only
/// on the history, so it is the same on every node.
public interface TransactionDecoder extends HistoryReader.Visitor, AutoCloseable {

    /// Deletes the temporary files.
    @Override
    void close();
}
