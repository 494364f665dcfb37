package dev.mainstay.jepsen.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Delays the syncs and reads of one host's servers, whatever their product and their user. Costs
/// nearly nothing while it delays nothing. Thread-safe.
public final class DiskLatency {

    private final Path library;
    private final ShimControl control;

    /// @param folder a new folder that the servers can reach, and that the caller removes
    public DiskLatency(Path folder) throws IOException {
        Files.createDirectories(folder);
        library = Files.copy(Shim.latency(), folder.resolve("latency.so"));
        control = ShimControl.create(folder.resolve("control"));
        for (var path : List.of(folder, library, control.file())) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    /// Returns the variables with which the host's servers must start.
    public Map<String, String> environment() {
        return control.environment(library);
    }

    public void delaySyncs(Duration each) {
        control.set(ShimControl.Slot.SYNC_DELAY_US, TimeUnit.MICROSECONDS.convert(each));
    }

    public void delayReads(Duration each) {
        control.set(ShimControl.Slot.READ_DELAY_US, TimeUnit.MICROSECONDS.convert(each));
    }
}
