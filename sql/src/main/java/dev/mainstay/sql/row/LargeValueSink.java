package dev.mainstay.sql.row;

/// Stores the values that do not fit into their row.
public interface LargeValueSink {

    /// Returns how many bytes the variable-size values within one row may take.
    int rowBytesMax();

    /// Stores a value as chunks.
    LargeValue.Reference store(byte[] value);
}
