package dev.mainstay.sql.decode;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.type.ValueIdentity;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The net change of one row, as an [OutputPlugin] gets it. Rows have a value for each attribute
/// number, and are read when they are first needed. Valid only during the plugin's call.
final class RowChange {

    /// An unchanged value of up to this size is sent, even if it lies outside its row.
    private static final int SENT_BYTES_MAX = 2_000;

    enum Kind {
        INSERT,
        UPDATE,
        DELETE
    }

    final DecodedTable table;
    final Kind kind;

    /// Whether the row was updated. [UpdateOrder] may send an update as a DELETE and an INSERT.
    final boolean isOfUpdate;

    private final boolean isMoved;
    private final Function<Boolean, @Nullable Object[]> versions;
    private @Nullable Object @Nullable [] before;
    private @Nullable Object @Nullable [] after;

    /// @param isMoved whether an update has changed the row's key in the store
    /// @param versions reads the old row for true, and the new row for false
    RowChange(
            DecodedTable table,
            Kind kind,
            boolean isOfUpdate,
            boolean isMoved,
            Function<Boolean, @Nullable Object[]> versions) {
        this.table = table;
        this.kind = kind;
        this.isOfUpdate = isOfUpdate;
        this.isMoved = isMoved;
        this.versions = versions;
    }

    @Nullable Object[] before() {
        if (before == null) {
            before = versions.apply(true);
        }
        return before;
    }

    @Nullable Object[] after() {
        if (after == null) {
            after = versions.apply(false);
        }
        return after;
    }

    /// Returns whether an UPDATE carries the old row's replica identity: if that is the whole row,
    /// or has changed.
    boolean needsOldIdentity() {
        if (table.isIdentityFull()) {
            return true;
        }
        if (table.isIdentityRowKey && !isMoved) {
            return false;
        }
        return table.identity.stream()
                .anyMatch(column ->
                        !ValueIdentity.isSame(
                                LargeValue.resolve(before()[column - 1]),
                                LargeValue.resolve(after()[column - 1])));
    }

    /// Returns whether an UPDATE has left a large value alone, which is then not sent. A subscriber
    /// needs the values of a key to find the row.
    boolean isUnchangedLargeValue(Column column) {
        int at = column.number() - 1;
        return after()[at] instanceof LargeValue now
                && now.reference().length() > SENT_BYTES_MAX
                && (table.isIdentityFull() || !table.isIdentity(column))
                && before()[at] instanceof LargeValue old
                && old.reference().equals(now.reference());
    }
}
