package dev.mainstay.jepsen.disk;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The shared file through which the suite controls one node's shim and reads its counters.
/// Thread-safe.
///
/// The file outlives the node's process, so its settings also apply to the next process.
final class ShimControl {

    /// The environment variable that names the file.
    static final String VARIABLE = "MAINSTAY_SHIM_CONTROL";

    private static final VarHandle LONG =
            MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int SLOTS = 64;

    /// The slots of the file, numbered as in `shim.h`.
    enum Slot {
        SYNC_DELAY_US(0),
        IS_FULL(1),
        FAIL_SYNCS(2),
        CLOCK_OFFSET_NS(3),
        CLOCK_RATE_PPM(4),
        CLOCK_EPOCH_NS(5),
        SLOWNESS_PERCENT(6),
        READ_DELAY_US(7),
        SYNCS(16),
        WRITES(17),
        SLOWED(18),
        REFUSED(19),
        SYNC_ERRORS(20),
        MAPPED_WRITES(21),
        CLOCK_READS(22),
        CLOCK_SEEN_NS(23),
        SHOWN_FULL(24),
        SLOWED_READS(25);

        private final int place;

        Slot(int place) {
            this.place = place;
        }
    }

    private final Path file;
    private final MappedByteBuffer slots;

    private ShimControl(Path file, MappedByteBuffer slots) {
        this.file = file;
        this.slots = slots;
    }

    static ShimControl create(Path file) throws IOException {
        Files.write(file, new byte[SLOTS * Long.BYTES]);
        try (var channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return new ShimControl(
                    file,
                    channel.map(FileChannel.MapMode.READ_WRITE, 0, SLOTS * (long) Long.BYTES));
        }
    }

    /// Creates a control file for each node.
    static List<ShimControl> createAll(Path folder, int nodes) throws IOException {
        Files.createDirectories(folder);
        var controls = new ArrayList<ShimControl>();
        for (var node = 0; node < nodes; node++) {
            controls.add(create(folder.resolve("control" + node).toAbsolutePath()));
        }
        return List.copyOf(controls);
    }

    Path file() {
        return file;
    }

    /// Returns the environment that preloads the shim and points it to this file.
    Map<String, String> environment(Path library) {
        return Map.of("LD_PRELOAD", library.toString(), VARIABLE, file.toString());
    }

    long get(Slot slot) {
        return (long) LONG.getVolatile(slots, slot.place * Long.BYTES);
    }

    void set(Slot slot, long value) {
        LONG.setVolatile(slots, slot.place * Long.BYTES, value);
    }
}
