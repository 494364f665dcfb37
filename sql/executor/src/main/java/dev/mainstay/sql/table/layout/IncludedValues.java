package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.row.LargeValueSink;
import dev.mainstay.sql.row.RowCodec;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Encodes the values that the entries of a btree with INCLUDE hold beside their keys, as a row of
/// [Index#storedColumns]. Part of the disk format. Immutable.
///
/// **An entry has the present values of its row, or none.** A scan fetches the row of an entry
/// without values. So wide values stay out of the index, and code that does not have the row at
/// hand can still write a correct entry.
public final class IncludedValues {
    static final byte[] NONE = {};

    private static final int BYTES_MAX = Thresholds.of(2048, 24);

    private final List<Integer> columns;
    private final RowCodec codec;

    IncludedValues(Relation table, Index index, IntFunction<PgType> typeOf) {
        columns = index.storedColumns();
        codec =
                new RowCodec(
                        columns.stream()
                                .map(column -> typeOf.apply(table.column(column).type()))
                                .toList(),
                        new @Nullable Object[columns.size()]);
    }

    /// Returns the attribute numbers of the values.
    public List<Integer> columns() {
        return columns;
    }

    /// Returns the values of a table's row, or [#NONE] if they are too wide.
    public byte[] encode(@Nullable Object[] row) {
        @Nullable Object[] values = new @Nullable Object[columns.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = row[columns.get(i) - 1];
            if (values[i] instanceof LargeValue
                    || (values[i] instanceof String text && text.length() > BYTES_MAX)
                    || (values[i] instanceof Bytes bytes && bytes.length() > BYTES_MAX)) {
                return NONE;
            }
        }
        var encoded = codec.encode(values, LargeValueSink.INLINE);
        return encoded.length > BYTES_MAX ? NONE : encoded;
    }

    /// Decodes the value at a position of [#columns].
    ///
    /// @param offset see [IndexKeys#includedOffset]
    public @Nullable Object decode(byte[] value, int offset, int position) {
        return codec.decode(NONE, value, offset, position, _ -> null);
    }
}
