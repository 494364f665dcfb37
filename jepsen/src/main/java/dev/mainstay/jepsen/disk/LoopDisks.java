package dev.mainstay.jepsen.disk;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.arena.RunResources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/// Gives each node an ext4 image that the kernel can shut down at once, which leaves exactly what a
/// power loss would on a real file system. Needs root. Only one thread at a time may act on a
/// node's disk.
final class LoopDisks implements Power {

    private static final String SIZE = "1G";
    private static final Duration COMMAND = Duration.ofSeconds(30);
    // The mount options keep the kernel from syncing unasked: it commits the journal only every ten
    // minutes, and does not flush a file that replaces another.
    private static final String OPTIONS = "loop,commit=600,noauto_da_alloc";

    private final Path folder;
    private final int nodes;
    private final RunResources leftOvers;

    private LoopDisks(Path folder, int nodes, RunResources leftOvers) {
        this.folder = folder;
        this.nodes = nodes;
        this.leftOvers = leftOvers;
    }

    /// Returns the reason why loop disks are unavailable here, or empty if they work.
    static Optional<String> obstacle() throws IOException {
        if (Shim.obstacle().isPresent()) {
            return Shim.obstacle();
        }
        if (!ExternalCommand.run(List.of("id", "-u"), COMMAND).out().strip().equals("0")) {
            return Optional.of("disks of the kernel's own need root");
        }
        return Files.exists(Path.of("/dev/loop-control"))
                ? Optional.empty()
                : Optional.of("no loop devices (/dev/loop-control)");
    }

    static LoopDisks make(Path folder, int nodes, RunResources leftOvers) throws IOException {
        var disks = new LoopDisks(folder, nodes, leftOvers);
        for (var node = 0; node < nodes; node++) {
            run("truncate", "-s", SIZE, disks.image(node).toString());
            run("mkfs.ext4", "-q", disks.image(node).toString());
            disks.mount(node);
            Files.createDirectory(disks.directory(node));
            run("sync", "-f", disks.mounted(node).toString());
        }
        return disks;
    }

    /// Returns the node's data directory.
    Path directory(int node) {
        return mounted(node).resolve("data");
    }

    @Override
    public Map<String, String> beforeStart(int node) {
        assert node < nodes : "no disk for node " + node;
        return Map.of();
    }

    @Override
    public OptionalInt lose(int node, Runnable kill) throws IOException {
        run(Shim.cut().toString(), mounted(node).toString());
        kill.run();
        // A file system that was shut down still shows the names and sizes that the node saw.
        var before = sizes(directory(node));
        unmount(node);
        mount(node);
        var after = sizes(directory(node));
        var all = new HashMap<>(before);
        all.putAll(after);
        return OptionalInt.of(
                (int)
                        all.keySet().stream()
                                .filter(file ->
                                        !before.getOrDefault(file, -1L).equals(after.get(file)))
                                .count());
    }

    private void mount(int node) throws IOException {
        Files.createDirectories(mounted(node));
        leftOvers.note(RunResources.Kind.MOUNT, mounted(node).toString());
        run("mount", "-o", OPTIONS, image(node).toString(), mounted(node).toString());
    }

    private void unmount(int node) {
        // A killed process may hold its files for a moment after it is reported gone.
        Await.until(
                "the disk of node %d is free".formatted(node),
                COMMAND,
                () -> {
                    try {
                        var line = List.of("umount", mounted(node).toString());
                        return ExternalCommand.run(line, COMMAND).succeeded();
                    } catch (IOException e) {
                        return false;
                    }
                });
    }

    private static Map<Path, Long> sizes(Path root) {
        var sizes = new HashMap<Path, Long>();
        var open = new ArrayList<>(List.of(root));
        while (!open.isEmpty()) {
            var at = open.removeLast();
            try (var entries = Files.list(at)) {
                for (var entry : entries.toList()) {
                    if (Files.isDirectory(entry)) {
                        open.add(entry);
                    } else {
                        sizes.put(root.relativize(entry), Files.size(entry));
                    }
                }
            } catch (IOException e) {
                // The directory is unreadable, so its former content is unknown.
            }
        }
        return sizes;
    }

    private Path image(int node) {
        return folder.resolve("disk" + node + ".img");
    }

    private Path mounted(int node) {
        return folder.resolve("disk" + node);
    }

    private static void run(String... line) throws IOException {
        var ran = ExternalCommand.run(List.of(line), COMMAND);
        if (!ran.succeeded()) {
            throw new IOException(String.join(" ", line) + ": " + ran.err().strip());
        }
    }
}
