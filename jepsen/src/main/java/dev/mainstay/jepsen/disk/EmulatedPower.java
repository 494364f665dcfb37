package dev.mainstay.jepsen.disk;

import dev.mainstay.jepsen.disk.ShimControl.Slot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntFunction;

/// Emulates power loss with the shim. Only one thread at a time may act on a node.
///
/// @param folder holds the copies of synced data
/// @param directories each node's data directory
record EmulatedPower(
        Path folder,
        IntFunction<Path> directories,
        EmulatedDevices.Names names,
        List<ShimControl> controls)
        implements Power {

    @Override
    public Map<String, String> beforeStart(int node) throws IOException {
        try (var entries = Files.list(directories.apply(node))) {
            if (entries.findAny().isEmpty()) {
                platter(node).forget(); // A new disk.
            }
        }
        Files.createDirectories(platterFolder(node));
        return Map.of(
                "MAINSTAY_SHIM_PLATTER",
                platterFolder(node).toString(),
                "MAINSTAY_SHIM_NAMES",
                names == EmulatedDevices.Names.ORDERED ? "ordered" : "loose");
    }

    @Override
    public OptionalInt lose(int node, Runnable kill) throws IOException {
        kill.run();
        if (controls.get(node).get(Slot.MAPPED_WRITES) > 0) {
            throw new IOException(
                    "node %d wrote through mapped memory: nobody knows what of it was synced"
                            .formatted(node));
        }
        return platter(node).restore();
    }

    private DurableImage platter(int node) {
        return new DurableImage(platterFolder(node), directories.apply(node));
    }

    private Path platterFolder(int node) {
        return folder.resolve("platter" + node);
    }
}
