package dev.mainstay.sql.row;

/// Stores the values that do not fit into their row.
public interface LargeValueSink {

    /// Keeps all values within the row.
    LargeValueSink INLINE =
            new LargeValueSink() {
                @Override
                public int rowBytesMax() {
                    return Integer.MAX_VALUE;
                }

                @Override
                public LargeValue.Reference store(byte[] value) {
                    throw new AssertionError("a value of " + value.length + " bytes");
                }
            };

    /// Returns how many bytes the variable-size values within one row may take.
    int rowBytesMax();

    /// Returns whether the row gets the forms of `Codec.storeSearchable`.
    default boolean allowsSearchable() {
        return false;
    }

    /// Stores a value as chunks.
    LargeValue.Reference store(byte[] value);
}
