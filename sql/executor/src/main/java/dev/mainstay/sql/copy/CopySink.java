package dev.mainstay.sql.copy;

import java.util.List;

/// Receives the data of COPY TO, one row at a time.
public interface CopySink {

    void write(byte[] bytes, int from, int length);

    /// Writes one row that has large values.
    default void write(List<ByteSlices> row) {
        for (var part : row) {
            part.slices().get().forEach(slice -> write(slice, 0, slice.length));
        }
    }

    void end();
}
