package dev.mainstay.sql.row;

import org.jspecify.annotations.Nullable;

/// Encodes and decodes the stored rows of a table. Columns are counted from 0. Immutable.
public interface RowFormat {

    int columns();

    /// Returns whether the row that begins at `offset` has a [LargeValue].
    default boolean hasLargeValues(byte[] bytes, int offset) {
        return false;
    }

    /// Makes a row refer to the copies of its large values under another storage number.
    default void moveLargeValues(byte[] row, int storage) {}

    /// @param row indexed by attribute number − 1; it may be longer than the table has columns
    byte[] encode(@Nullable Object[] row, LargeValueSink sink);

    /// Decodes one column of the row that begins at `offset`. A value that lies outside the row is
    /// returned as a [LargeValue], which reads from `chunks`.
    @Nullable Object decode(
            byte[] key, byte[] bytes, int offset, int column, LargeValue.Chunks chunks);

    /// Decodes all columns into `row`, as [#decode] does.
    void decodeAll(
            byte[] key, byte[] bytes, int offset, @Nullable Object[] row, LargeValue.Chunks chunks);
}
