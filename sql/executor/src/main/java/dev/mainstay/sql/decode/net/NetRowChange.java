package dev.mainstay.sql.decode.net;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.decode.plugin.DecodedTable;
import dev.mainstay.sql.decode.plugin.RowChange;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.write.RowLogger;
import dev.mainstay.sql.type.ValueIdentity;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The net change of one row. Its versions are read when they are first needed.
final class NetRowChange implements RowChange {
    private final DecodedTable table;
    private final Kind kind;
    private final boolean isOfUpdate;
    private final boolean isMoved;
    private final Function<Boolean, @Nullable Object[]> versions;
    private @Nullable Object @Nullable [] before;
    private @Nullable Object @Nullable [] after;

    /// @param isMoved whether an update has changed the row's key in the store
    /// @param versions reads the old row for true, and the new row for false
    NetRowChange(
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

    @Override
    public DecodedTable table() {
        return table;
    }

    @Override
    public Kind kind() {
        return kind;
    }

    @Override
    public Kind action() {
        return isOfUpdate ? Kind.UPDATE : kind;
    }

    @Override
    public @Nullable Object[] before() {
        if (before == null) {
            before = versions.apply(true);
        }
        return before;
    }

    @Override
    public @Nullable Object[] after() {
        if (after == null) {
            after = versions.apply(false);
        }
        return after;
    }

    @Override
    public boolean needsOldIdentity() {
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

    /// A subscriber needs the values of a key to find the row.
    @Override
    public boolean isUnchangedLargeValue(Column column) {
        int at = column.number() - 1;
        return after()[at] instanceof LargeValue now
                && now.reference().length() > RowLogger.SENT_BYTES_MAX
                && (table.isIdentityFull() || !table.isIdentity(column))
                && before()[at] instanceof LargeValue old
                && old.reference().equals(now.reference());
    }
}
