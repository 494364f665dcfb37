package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.index.TokenBytes;
import dev.mainstay.sql.index.TokenQuery;
import dev.mainstay.sql.index.TokenSearch;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.Transaction;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The keys of the rows that a token query finds, in ascending order. A query that the index cannot
/// narrow reads the whole table. Belongs to one thread.
public final class FoundRows implements AutoCloseable {

    private final byte[] rowPrefix;
    private final TokenSearch.@Nullable RowKeys found;
    private final @Nullable KeyCursor all;
    private byte[] target = {};

    /// @param scan opens a cursor over the keys from one key up to another
    /// @param isTracked whether the scanned ranges join the read set
    public FoundRows(
            TableLayout layout,
            Index index,
            TokenQuery query,
            BiFunction<byte[], byte[], KeyCursor> scan,
            boolean isTracked,
            Transaction transaction) {
        rowPrefix = layout.rowPrefix();
        all = query.isAll() ? scan.apply(rowPrefix, IndexKeys.endOfPrefix(rowPrefix)) : null;
        found =
                query.isAll()
                        ? null
                        : new TokenSearch(
                                        new StoredEntries(scan, isTracked),
                                        transaction.collectionLimit())
                                .open(query.behind(TableLayout.prefix(index.storage())));
    }

    private record StoredEntries(BiFunction<byte[], byte[], KeyCursor> cursors, boolean isTracked)
            implements TokenSearch.Entries {
        @Override
        public KeyCursor scan(byte[] from, byte[] to) {
            return cursors.apply(from, to);
        }

        @Override
        public int tokenEnd(KeyCursor entry) {
            return entry.key().length - IndexKeys.rowKeyLength(entry.value(), entry.valueOffset());
        }
    }

    /// Returns the next row's key, or null after the last.
    public byte @Nullable [] next() {
        if (all != null) {
            return all.next() ? all.key() : null;
        }
        var suffix = Objects.requireNonNull(found).seek(target);
        if (suffix == null) {
            return null;
        }
        target = TokenSearch.after(suffix);
        return TokenBytes.concat(rowPrefix, suffix);
    }

    /// Returns the cursor at the last row if the whole table is read, else null.
    @Nullable KeyCursor row() {
        return all;
    }

    @Override
    public void close() {
        if (all != null) {
            all.close();
        }
        if (found != null) {
            found.close();
        }
    }
}
