package dev.mainstay.sql.row;

import org.jspecify.annotations.Nullable;

/// Encodes and decodes the stored rows of a table. Columns are counted from 0. Immutable.
public interface RowFormat {

    int columns();

    /// @param row indexed by attribute number − 1; it may be longer than the table has columns
    byte[] encode(@Nullable Object[] row);

    /// Decodes one column of the row that begins at `offset`.
    @Nullable Object decode(byte[] key, byte[] bytes, int offset, int column);

    /// Decodes all columns into `row`.
    void decodeAll(byte[] key, byte[] bytes, int offset, @Nullable Object[] row);
}
