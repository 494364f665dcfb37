package dev.mainstay.sql.copy;

import java.util.function.Supplier;
import java.util.stream.Stream;

/// Bytes that are too many to be held at once, and are computed slice by slice as they are sent.
///
/// @param slices returns the same slices at each call
public record ByteSlices(long length, Supplier<Stream<byte[]>> slices) {

    /// Computes the slices once to learn their length. So any error comes before a byte is sent.
    public static ByteSlices of(Supplier<Stream<byte[]>> slices) {
        return new ByteSlices(slices.get().mapToLong(slice -> slice.length).sum(), slices);
    }

    /// Wraps an array, which must not be changed afterwards.
    public static ByteSlices of(byte[] bytes) {
        return new ByteSlices(bytes.length, () -> Stream.of(bytes));
    }
}
