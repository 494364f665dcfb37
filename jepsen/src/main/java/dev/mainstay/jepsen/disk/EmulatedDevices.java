package dev.mainstay.jepsen.disk;

import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.arena.ArenaBuilder;
import dev.mainstay.jepsen.cluster.arena.LocalArena;
import dev.mainstay.jepsen.cluster.arena.RunResources;
import dev.mainstay.jepsen.nemesis.Disks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// The emulated disks and clocks of one cluster's nodes. Thread-safe.
///
/// Pass a fresh [#environment] to each process that starts a node. [#disks] and [#clocks] then
/// control the running process.
public final class EmulatedDevices {

    private final Path library;
    private final IntFunction<Path> directories;
    private final List<ShimControl> controls;
    private final Power power;
    private final NodeDisks disks;
    private final NodeClocks clocks;

    /// The rule for when created, renamed and removed directory entries become durable.
    public enum Names {
        /// An entry becomes durable when its directory is synced, or its file is. This is the
        /// weakest behaviour that Linux file systems may have.
        LOOSE,
        /// An entry becomes durable with any later sync, as ext4 and XFS do by default.
        ORDERED
    }

    /// Creates the [Power] of an arena.
    private interface Powers {
        Power over(Path folder, LocalArena arena, List<ShimControl> controls) throws IOException;
    }

    private EmulatedDevices(
            Path library, IntFunction<Path> directories, List<ShimControl> controls, Power power) {
        this.library = library;
        this.directories = directories;
        this.controls = controls;
        this.power = power;
        this.disks = new NodeDisks(controls, power);
        this.clocks = new NodeClocks(controls);
    }

    /// Returns a one-line reason why emulation is impossible on this machine, or empty if it works.
    public static Optional<String> obstacle() {
        return Shim.obstacle();
    }

    /// Returns the reason why [#onKernelDisks] is impossible on this machine, or empty if it works.
    public static Optional<String> obstacleToKernelDisks() throws IOException {
        return LoopDisks.obstacle();
    }

    /// @param folder holds the emulation's state
    /// @param of returns a node's data directory; called when the node starts or loses power
    public static EmulatedDevices in(Path folder, int nodes, IntFunction<Path> of, Names names)
            throws IOException {
        var controls = ShimControl.createAll(folder, nodes);
        var platters = new EmulatedPower(folder.toAbsolutePath(), of, names, controls);
        return new EmulatedDevices(Shim.library(), of, controls, platters);
    }

    /// Configures an arena, before it starts, to use emulated disks and clocks.
    public static void under(ArenaBuilder plan, Names names) {
        under(plan, names, _ -> {});
    }

    /// @param setClocks runs before the first node starts
    public static void under(ArenaBuilder plan, Names names, Consumer<NodeClocks> setClocks) {
        under(
                plan,
                setClocks,
                (folder, arena, controls) ->
                        new EmulatedPower(folder, arena::directory, names, controls));
    }

    /// Works like [#under], but simulates power loss on a real file system for each node. Needs
    /// root.
    public static void onKernelDisks(ArenaBuilder plan) {
        var disks = new AtomicReference<LoopDisks>();
        under(
                plan,
                _ -> {},
                (folder, arena, _) -> {
                    disks.set(LoopDisks.make(folder, arena.size(), arena.resources()));
                    return disks.get();
                });
        plan.dataDirectory(node -> disks.get().directory(node));
    }

    private static void under(ArenaBuilder plan, Consumer<NodeClocks> setClocks, Powers powers) {
        var emulation = new AtomicReference<EmulatedDevices>();
        plan.disks(arena -> {
            emulation.set(of(arena, powers));
            setClocks.accept(emulation.get().clocks());
            return Optional.of(emulation.get().disks());
        });
        plan.clocks(_ -> Optional.of(emulation.get().clocks()));
        plan.nodeEnvironment(node -> emulation.get().environment(node));
    }

    private static EmulatedDevices of(LocalArena arena, Powers powers) {
        try {
            var folder = Directories.temporary("disks");
            arena.resources().note(RunResources.Kind.DIRECTORY, folder.toString());
            var controls = ShimControl.createAll(folder, arena.size());
            var power = powers.over(folder, arena, controls);
            return new EmulatedDevices(Shim.library(), arena::directory, controls, power);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Disks disks() {
        return disks;
    }

    public NodeClocks clocks() {
        return clocks;
    }

    /// Returns the environment for the node's next process. The data directory must exist, and
    /// counts as a new disk if it is empty.
    public Map<String, String> environment(int node) {
        try {
            var environment = new HashMap<>(power.beforeStart(node));
            environment.putAll(controls.get(node).environment(library));
            environment.put("MAINSTAY_SHIM_DIR", directories.apply(node).toRealPath().toString());
            return environment;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
