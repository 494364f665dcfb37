package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.catalog.Column;
import org.jspecify.annotations.Nullable;

/// The change of one row, as an [OutputPlugin] gets it. Rows have a value for each attribute
/// number. Valid only during the plugin's call.
public interface RowChange {

    enum Kind {
        INSERT,
        UPDATE,
        DELETE
    }

    DecodedTable table();

    Kind kind();

    /// Returns what was done to the row. The decoder of net changes may send an update as a DELETE
    /// and an INSERT.
    default Kind action() {
        return kind();
    }

    /// Returns the old row, of which only the replica identity may be used.
    @Nullable Object[] before();

    @Nullable Object[] after();

    /// Returns whether an UPDATE carries the old row's replica identity: if that is the whole row,
    /// or has changed.
    boolean needsOldIdentity();

    /// Returns whether an UPDATE has left a large value alone, which is then not sent.
    boolean isUnchangedLargeValue(Column column);
}
