package dev.mainstay.sql.table.write;

import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.KeyEncoder;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.PrivateRanges;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Oids;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Chooses the keys of new rows in a table without a primary key. Such a key means nothing to
/// readers: it only has to be unique, and to ascend in the order of the inserts. Belongs to one
/// statement's thread.
///
/// A dump loads a table first and adds its primary key afterwards, which would move every row. So
/// while new storage is loaded, a row gets the *presumed key*, which it would have if the first
/// column were the primary key, as long as these keys ascend. Every other row gets a number from
/// [RowNumbers], which sorts behind all presumed keys. ALTER TABLE relies on none of this: it
/// checks the key of every row.
final class HiddenKeys {
    /// The byte with which `IndexKeys` begins a value that is not null.
    private static final int NOT_NULL = 1;

    private static final long BEHIND_PRESUMED = (NOT_NULL + 1L) << 56;
    private static final Set<Integer> TYPES = Set.of(Oids.INT2, Oids.INT4, Oids.INT8, Oids.UUID);

    private final int storage;
    private final PrivateRanges ranges;
    private final LongSupplier numbers;
    private final KeyBuilder sink = new KeyBuilder();

    /// Encodes the first column; null once rows are numbered.
    private @Nullable KeyEncoder presumed;

    HiddenKeys(TableLayout layout, Transaction transaction, RowNumbers rowNumbers) {
        var table = layout.table();
        storage = table.storage();
        ranges = transaction.privateRanges();
        boolean isNew = TableLayout.isPrivate(table, transaction);
        numbers = rowNumbers.forStatement(table, transaction, isNew);
        if (isNew && !table.columns().isEmpty() && !table.column(1).isDropped()) {
            var type = layout.types().getFirst();
            presumed = TYPES.contains(type.oid()) ? KeyEncoder.of(type, 1) : null;
        }
    }

    /// Returns the key of a row, which the caller writes before it asks for another.
    byte[] next(@Nullable Object[] row) {
        var first = presumed == null ? null : row[0];
        if (presumed != null && first != null) {
            sink.truncate(0);
            presumed.write(TableLayout.begin(sink, storage).int1(NOT_NULL), first);
            var key = sink.toByteArray();
            if (ranges.isAboveAll(key)) {
                return key;
            }
        }
        presumed = null;
        return TableLayout.numbered(storage, BEHIND_PRESUMED + numbers.getAsLong());
    }
}
