package dev.mainstay.sql.type;

import org.jspecify.annotations.Nullable;

/// A large value that lies outside its row, and is read only as far as it is needed, like
/// PostgreSQL's TOAST pointer. It stands in a row in place of the value, and no function sees it.
/// Belongs to one statement's thread.
///
/// This is a class because every read of a column tests for it, and a test for a class is cheaper
/// than one for an interface.
public abstract class UnreadValue {

    /// Returns the value of a column, whether or not it lies outside its row.
    public static @Nullable Object resolve(@Nullable Object column) {
        return column instanceof UnreadValue unread ? unread.value() : column;
    }

    /// Returns a row without references: a copy, if the row has any. The row keeps no value.
    public static @Nullable Object[] readAll(@Nullable Object[] row) {
        @Nullable Object[] values = row;
        boolean isCopy = false;
        for (int i = 0; i < row.length; i++) {
            if (row[i] instanceof UnreadValue unread) {
                values = isCopy ? values : row.clone();
                isCopy = true;
                values[i] = unread.read();
            }
        }
        return values;
    }

    /// Returns the value, which is read at the first call and then kept.
    public abstract Object value();

    /// Returns the value without keeping it.
    public abstract Object read();

    /// Returns another reference to the value, which does not keep what this one reads.
    public abstract UnreadValue copy();

    /// Returns the size in bytes of a text or a `bytea`, or -1 for any other type.
    public abstract int octetLength();

    /// Returns some bytes of a value that has an [#octetLength].
    public abstract byte[] slice(int from, int to);

    /// Returns the first bytes of an array. Returns null for any other type, and unless the value
    /// [#prefersSlices].
    public abstract @Nullable StoredArray array(int bytesMax);

    /// Returns whether a [#slice] is likely to cost less than using [#value].
    public abstract boolean prefersSlices();
}
