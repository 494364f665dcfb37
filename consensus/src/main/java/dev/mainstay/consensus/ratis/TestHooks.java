package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// The points at which tests inject faults into a member's network and disk.
///
/// @param properties overrides of Ratis' settings
/// @param wires intercepts incoming messages
record TestHooks(Map<String, String> properties, RaftPort.NetworkFaults wires, Disk disk) {

    /// The disk operations that we perform outside Ratis.
    interface Disk {

        void syncDirectory(Path directory) throws IOException;

        default void sync(FileChannel file) throws IOException {
            file.force(false);
        }

        long freeBytes(Path directory) throws IOException;
    }

    static final TestHooks NONE =
            new TestHooks(Map.of(), RaftPort.NetworkFaults.WHOLE, new RealDisk());

    static final class RealDisk implements Disk {

        @Override
        public void syncDirectory(Path directory) throws IOException {
            DurableFiles.syncDirectory(directory);
        }

        @Override
        public long freeBytes(Path directory) throws IOException {
            // Finding the file store reads all mounts, but tells a failure from a full disk.
            long free = directory.toFile().getUsableSpace();
            return free > 0 ? free : Files.getFileStore(directory).getUsableSpace();
        }
    }
}
