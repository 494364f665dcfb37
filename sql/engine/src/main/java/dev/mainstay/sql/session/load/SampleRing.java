package dev.mainstay.sql.session.load;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The samples of one member at one resolution, in memory and in a file with the same bytes. Not
/// thread-safe.
///
/// A sample's time chooses its slot, so a new sample overwrites one that has expired. A slot holds
/// the time, room for 14 figures, and a checksum. A slot that a crash has torn counts as empty.
final class SampleRing {

    private static final int FIGURES_MAX = 14;
    private static final int CHECKED_BYTES = Long.BYTES + FIGURES_MAX * Double.BYTES;
    private static final int SLOT_BYTES = CHECKED_BYTES + Long.BYTES;

    private final LoadHistory.Resolution resolution;
    private final ByteBuffer slots;
    private final @Nullable Path file;

    /// @param file null keeps the samples only in memory
    SampleRing(LoadHistory.Resolution resolution, @Nullable Path file) {
        this.resolution = resolution;
        this.file = file;
        slots = ByteBuffer.allocate(resolution.steps * SLOT_BYTES);
        if (file != null) {
            load(file);
        }
    }

    private void load(Path from) {
        try (var in = Files.newInputStream(from)) {
            var _ = in.readNBytes(slots.array(), 0, slots.capacity());
        } catch (IOException _) {
            // The file does not exist yet, or the slots that were not read stay empty.
        }
        for (int start = 0; start < slots.capacity(); start += SLOT_BYTES) {
            if (slots.getLong(start + CHECKED_BYTES) != checksum(start)) {
                slots.putLong(start, 0);
            }
        }
    }

    private long checksum(int start) {
        var sum = new CRC32C();
        sum.update(slots.array(), start, CHECKED_BYTES);
        return sum.getValue();
    }

    private int startOf(long micros) {
        return Math.floorMod(micros / resolution.stepMicros, resolution.steps) * SLOT_BYTES;
    }

    /// Stores a sample, and replaces an earlier one of the same time.
    ///
    /// @param figures numbers by the names of their columns; a missing one stays unknown
    void put(long micros, Map<String, @Nullable Object> figures) {
        int start = startOf(micros);
        slots.position(start).putLong(micros);
        for (var figure : LoadFigure.values()) {
            var value = figures.get(figure.column);
            slots.putDouble(value instanceof Number number ? number.doubleValue() : Double.NaN);
        }
        while (slots.position() < start + CHECKED_BYTES) {
            slots.putDouble(Double.NaN);
        }
        slots.putLong(checksum(start));
        if (file != null) {
            try (var out = new RandomAccessFile(file.toFile(), "rw")) {
                out.seek(start);
                out.write(slots.array(), start, SLOT_BYTES);
            } catch (IOException _) {
                // The sample stays in memory. The log's own writes report a full or failing disk.
            }
        }
    }

    /// Returns the times of the samples that have not expired, in ascending order. A time may lie
    /// ahead of `now`, because the members' clocks differ.
    long[] times(long now) {
        return LongStream.range(0, resolution.steps)
                .map(slot -> slots.getLong((int) slot * SLOT_BYTES))
                .filter(at -> at != 0 && Math.abs(at - now) < resolution.spanMicros())
                .sorted()
                .toArray();
    }

    /// Returns the sample in the slot of this time, by the names of its columns.
    Map<String, @Nullable Object> row(long micros) {
        var row = new HashMap<String, @Nullable Object>();
        row.put(LoadHistory.AT, slots.position(startOf(micros)).getLong());
        for (var figure : LoadFigure.values()) {
            double value = slots.getDouble();
            if (!Double.isNaN(value)) {
                row.put(figure.column, figure.boxed(value));
            }
        }
        return row;
    }

    /// Deletes the file. The caller drops the ring.
    void delete() {
        if (file != null) {
            var _ = file.toFile().delete();
        }
    }
}
