package dev.mainstay.sql.table.write;

import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Maintains one secondary index, or its exclusion constraint, for [TableWriter]. Each method is
/// called after the row has been stored or deleted.
interface IndexWriter {

    void insert(byte[] key, @Nullable Object[] row);

    void update(byte[] key, @Nullable Object[] before, byte[] newKey, @Nullable Object[] now);

    void delete(byte[] key, @Nullable Object[] row);

    /// Does for this index what [TableWriter#findConflict] does.
    byte @Nullable [] findConflict(
            @Nullable Object[] row, List<Integer> arbiters, @Nullable RowLockMode lock);
}
