package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Where tests reach in: everything between a member and its machine.
///
/// @param properties overrides of Ratis' settings
/// @param wires what may happen to messages that come in
record TestHooks(Map<String, String> properties, RaftPort.Wires wires, Disk disk) {

    /// The disk, as far as it is not Ratis that talks to it.
    interface Disk {

        void syncDirectory(Path directory) throws IOException;

        long freeBytes(Path directory) throws IOException;
    }

    static final TestHooks NONE = new TestHooks(Map.of(), RaftPort.Wires.WHOLE, new RealDisk());

    static long micros() {
        var now = Instant.now();
        return TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + now.getNano() / 1_000;
    }

    static final class RealDisk implements Disk {

        @Override
        public void syncDirectory(Path directory) throws IOException {
            DurableFiles.syncDirectory(directory);
        }

        @Override
        public long freeBytes(Path directory) throws IOException {
            return Files.getFileStore(directory).getUsableSpace();
        }
    }
}
