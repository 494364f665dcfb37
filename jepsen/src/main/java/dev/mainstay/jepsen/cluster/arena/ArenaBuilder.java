package dev.mainstay.jepsen.cluster.arena;

import dev.mainstay.jepsen.cluster.ArchiveFolder;
import dev.mainstay.jepsen.nemesis.Clocks;
import dev.mainstay.jepsen.nemesis.Disks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Configures a [LocalArena]. The hooks that take a node's number are called again at each start of
/// the node.
public final class ArenaBuilder {

    private int nodes = 3;
    private int cascading;
    private Optional<ArchiveFolder> archive = Optional.empty();
    private List<String> restoring = List.of();
    private Wires wires = Wires.RELAYS;
    private Duration latency = Duration.ZERO;
    private Path product = NodeLaunch.defaultHome();
    private Optional<Path> classes = Optional.empty();
    private @Nullable Path home;
    private IntFunction<Map<String, String>> environment = _ -> Map.of();
    // Nodes live only for seconds, so the optimizing compiler would never pay off, and would use
    // half of a small machine. MAINSTAY_JAVA_OPTS replaces this choice, even if it is empty.
    private IntFunction<List<String>> jvmOptions =
            _ ->
                    Pattern.compile(" +")
                            .splitAsStream(
                                    System.getenv()
                                            .getOrDefault(
                                                    "MAINSTAY_JAVA_OPTS",
                                                    "-XX:TieredStopAtLevel=1"))
                            .filter(option -> !option.isEmpty())
                            .toList();
    private @Nullable IntFunction<Path> dataDirectory;
    private Function<? super LocalArena, Optional<Disks>> disks = _ -> Optional.empty();
    private Function<? super LocalArena, Optional<Clocks>> clocks = _ -> Optional.empty();
    private Inspection lastLook = _ -> {};
    private final Map<String, String> settings = new TreeMap<>(RESTLESS);
    private int uncachedNode = -1;

    public static final String BYPASS_CACHES = "memory.bypass_caches";

    /// Settings that make rare events frequent: checkpoints and purges every few hundred entries,
    /// and elections after a fraction of a second.
    public static final Map<String, String> RESTLESS =
            Map.of(
                    "ha.election_timeout", "600ms",
                    "log.segment_bytes", "64KiB",
                    "log.kept_entries", "50",
                    "log.checkpoint_bytes", "128KiB",
                    "memory.block_cache", "8MiB",
                    "memory.write_buffer", "8MiB",
                    "disk.reserve", "64MiB");

    /// How nodes are connected.
    public enum Wires {
        /// TCP relays on loopback: no privileges needed.
        RELAYS,
        /// Network namespaces: root needed.
        NAMESPACES
    }

    /// Inspects a cluster just before it is removed.
    public interface Inspection {
        void at(LocalArena arena) throws IOException;
    }

    ArenaBuilder() {}

    public ArenaBuilder nodes(int count) {
        if (count < 1 || count > 9) {
            throw new IllegalArgumentException("1 to 9 nodes, not " + count);
        }
        nodes = count;
        return this;
    }

    /// Adds a chain of cascading replicas behind the last of the [#nodes].
    public ArenaBuilder cascading(int count) {
        cascading = count;
        return this;
    }

    /// Sets the folder that the cluster will be told to archive to.
    public ArenaBuilder archive(ArchiveFolder folder) {
        archive = Optional.of(folder);
        return this;
    }

    /// Makes the cluster a trial that begins with restored data.
    ///
    /// @param arguments the arguments of `mainstay restore` that name the source and the target
    public ArenaBuilder restoring(List<String> arguments) {
        restoring = List.copyOf(arguments);
        return setting("archive.trial", "true");
    }

    /// Runs a command of the product that needs no cluster, and returns its output.
    ///
    /// @throws IOException if the command fails
    public String command(List<String> arguments) throws IOException {
        return launch().run(jvmOptions(0), arguments);
    }

    public ArenaBuilder wires(Wires kind) {
        wires = kind;
        return this;
    }

    /// Sets the time that traffic takes from one node to another, without any fault.
    public ArenaBuilder latency(Duration oneWay) {
        latency = oneWay;
        return this;
    }

    /// Sets the folder that contains `bin/mainstay`. The default is the property `mainstay.home`.
    public ArenaBuilder product(Path folder) {
        product = folder;
        return this;
    }

    /// Sets the folder for configurations, logs and data, which is kept afterwards. The default is
    /// a temporary directory, which is removed.
    public ArenaBuilder home(Path folder) {
        home = folder.toAbsolutePath();
        return this;
    }

    /// Makes the nodes run as in production, for measurements: without the settings made so far,
    /// [#RESTLESS] among them, and with both compilers.
    public ArenaBuilder asInProduction() {
        settings.clear();
        return nodeJvmOptions(_ -> List.of());
    }

    public ArenaBuilder setting(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /// Makes one node bypass its caches of rows, unless a [#setting] decides that for all nodes.
    public ArenaBuilder uncachedNode(int node) {
        uncachedNode = node;
        return this;
    }

    /// Adds environment variables, such as `LD_PRELOAD`, to a node's process.
    public ArenaBuilder nodeEnvironment(IntFunction<Map<String, String>> ofNode) {
        environment = ofNode;
        return this;
    }

    /// Sets a node's JVM options, which must not contain spaces.
    public ArenaBuilder nodeJvmOptions(IntFunction<List<String>> ofNode) {
        jvmOptions = ofNode;
        return this;
    }

    /// Sets a folder of classes that override the product's own.
    public ArenaBuilder classPathPrefix(Path folder) {
        classes = Optional.of(folder.toAbsolutePath());
        return this;
    }

    /// Sets a node's data directory, for example on a separate disk. The directory is emptied when
    /// the node is replaced, but never removed.
    public ArenaBuilder dataDirectory(IntFunction<Path> ofNode) {
        dataDirectory = ofNode;
        return this;
    }

    /// @param ofArena called once, before the first node starts
    public ArenaBuilder disks(Function<? super LocalArena, Optional<Disks>> ofArena) {
        disks = ofArena;
        return this;
    }

    /// @param ofArena called once, before the first node starts
    public ArenaBuilder clocks(Function<? super LocalArena, Optional<Clocks>> ofArena) {
        clocks = ofArena;
        return this;
    }

    /// Sets a hook that runs after a failed start, while the nodes' logs still exist.
    public ArenaBuilder ifItCannotStart(Inspection look) {
        lastLook = look;
        return this;
    }

    /// Cleans up after crashed runs, starts the nodes, and returns when all of them serve.
    public LocalArena start() throws IOException, InterruptedException {
        return LocalArena.start(this);
    }

    Inspection lastLook() {
        return lastLook;
    }

    /// Returns the number of all nodes, cascading replicas included.
    int nodes() {
        return nodes + cascading;
    }

    int voters() {
        return nodes;
    }

    Optional<ArchiveFolder> archive() {
        return archive;
    }

    List<String> restoring() {
        return restoring;
    }

    Duration latency() {
        return latency;
    }

    Wires wires() {
        return wires;
    }

    Optional<Path> home() {
        return Optional.ofNullable(home);
    }

    Map<String, String> settings(int node) {
        var all = new TreeMap<>(settings);
        if (node == uncachedNode) {
            all.putIfAbsent(BYPASS_CACHES, "true");
        }
        return all;
    }

    NodeLaunch launch() {
        return new NodeLaunch(product, classes);
    }

    Map<String, String> environment(int node) {
        return environment.apply(node);
    }

    List<String> jvmOptions(int node) {
        return jvmOptions.apply(node);
    }

    Path dataDirectory(int node, Path otherwise) {
        return dataDirectory == null ? otherwise : dataDirectory.apply(node);
    }

    Optional<Disks> disks(LocalArena arena) {
        return disks.apply(arena);
    }

    Optional<Clocks> clocks(LocalArena arena) {
        return clocks.apply(arena);
    }
}
