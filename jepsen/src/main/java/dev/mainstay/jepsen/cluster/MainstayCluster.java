package dev.mainstay.jepsen.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A cluster of Mainstay nodes on this machine, run through `bin/mainstay cluster`. Unless a
/// setting says otherwise it reports PostgreSQL 15, whose programs and answers the tests use.
///
/// Signals go straight to the processes that listen on the cluster's ports and were started with
/// its directory.
public final class MainstayCluster implements KvCluster {

    private static final Duration START = Duration.ofSeconds(90);
    // The first command builds the server if its sources are newer.
    private static final Duration COMMAND = Duration.ofMinutes(10);
    // Node k uses base + 10 k: SQL, then gRPC, Raft and HTTP.
    private static final int PORTS_PER_NODE = 10;
    private static final int GRPC = 1;
    private static final int RAFT = 2;
    private static final int HTTP = 3;
    private static final String JAVA_OPTIONS = "MAINSTAY_JAVA_OPTS";
    private static final String VERSION = "cluster.initial_postgres_version";
    private static final String TINY = "-Dmainstay.thresholds=tiny";

    private final Path program;
    private final Path home;
    private final int basePort;
    private final int nodes;
    private final Map<String, String> commonEnvironment = new TreeMap<>();
    private final Map<Integer, NodeProcess> running = new TreeMap<>();
    private final Map<Integer, Map<String, String>> environments = new TreeMap<>();
    private final Thread onExit = new Thread(this::cleanUp, "mainstay-clean-up");

    private MainstayCluster(Path program, Path home, int basePort, int nodes) {
        this.program = program;
        this.home = home;
        this.basePort = basePort;
        this.nodes = nodes;
    }

    /// Starts nodes in a directory of their own.
    ///
    /// @param settings `key=value`, as after `--set`
    public static MainstayCluster start(int nodes, String... settings) throws IOException {
        return start(home(), nodes, settings);
    }

    /// Starts nodes whose leader stays in office while a busy machine pauses for seconds. A killed
    /// leader is still replaced at once.
    public static MainstayCluster startCalm(int nodes) throws IOException {
        return start(nodes, calmSettings(nodes));
    }

    /// Like [#startCalm], but with tiny thresholds: a few rows take the paths of a large database.
    public static MainstayCluster startTiny(int nodes) throws IOException {
        var javaOptions = System.getenv().getOrDefault(JAVA_OPTIONS, "") + " " + TINY;
        var environment = Map.of(JAVA_OPTIONS, javaOptions.strip());
        var cluster = startWith(home(), nodes, setOptions(calmSettings(nodes)), environment);
        if (!cluster.journals().contains("runs with " + TINY)) {
            cluster.close();
            throw new IOException("the nodes have started without " + TINY);
        }
        return cluster;
    }

    private static String[] calmSettings(int nodes) {
        var patientDisk = "ha.disk_stall_timeout=20s";
        // A lone node cannot lose its majority, and a longer timeout would only delay its start.
        return nodes == 1
                ? new String[] {patientDisk}
                : new String[] {patientDisk, "ha.election_timeout=3s"};
    }

    /// Starts nodes of the build in another checkout, to compare two of them.
    static MainstayCluster start(Path checkout, int nodes, String... settings) throws IOException {
        return startWith(checkout, nodes, setOptions(settings), Map.of());
    }

    /// Starts three nodes with further variables in their environment.
    ///
    /// @param checkout null for this one
    public static MainstayCluster startWithEnvironment(
            @Nullable Path checkout, Map<String, String> environment, String... settings)
            throws IOException {
        return startWith(
                checkout == null ? home() : checkout, 3, setOptions(settings), environment);
    }

    private static List<String> setOptions(String... settings) {
        var options = new ArrayList<String>();
        for (var setting : settings) {
            options.addAll(List.of("--set", setting));
        }
        return options;
    }

    /// Like [#startCalm], but from a backup.
    public static MainstayCluster restore(Path backup, int nodes) throws IOException {
        var options = new ArrayList<>(List.of("--from", backup.toString()));
        options.addAll(setOptions(calmSettings(nodes)));
        return startWith(home(), nodes, options, Map.of());
    }

    private static MainstayCluster startWith(
            Path checkout, int nodes, List<String> options, Map<String, String> environment)
            throws IOException {
        var program = program(checkout);
        var all = new ArrayList<String>();
        // An earlier release lacks the setting, and reports 15 anyway.
        boolean hasSetting =
                checkout.equals(home())
                        || ExternalCommand.run(List.of(program.toString(), "settings"), COMMAND)
                                .out()
                                .contains(VERSION);
        if (hasSetting && options.stream().noneMatch(one -> one.startsWith(VERSION))) {
            all.addAll(setOptions(VERSION + "=15"));
        }
        all.addAll(options);
        int basePort = Ports.freeBlock(nodes * PORTS_PER_NODE);
        var cluster =
                new MainstayCluster(program, Directories.temporary("cluster"), basePort, nodes);
        cluster.commonEnvironment.putAll(environment);
        Runtime.getRuntime().addShutdownHook(cluster.onExit);
        try {
            cluster.startAll(all);
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    @Override
    public String product() {
        return "mainstay";
    }

    @Override
    public int size() {
        return nodes;
    }

    @Override
    public String endpoint(int node) {
        return "127.0.0.1:" + (sqlPort(node) + GRPC);
    }

    public int sqlPort(int node) {
        return basePort + PORTS_PER_NODE * node;
    }

    public int grpcPort(int node) {
        return sqlPort(node) + GRPC;
    }

    public int raftPort(int node) {
        return sqlPort(node) + RAFT;
    }

    public int httpPort(int node) {
        return sqlPort(node) + HTTP;
    }

    @Override
    public Path directory(int node) {
        return home.resolve("n" + node).resolve("data");
    }

    @Override
    public NodeProcess process(int node) {
        var process = running.get(node);
        if (process == null) {
            throw new IllegalStateException("node %d does not run".formatted(node));
        }
        return process;
    }

    @Override
    public void kill(int node) {
        process(node).kill();
        running.remove(node);
    }

    @Override
    public void restart(int node) throws IOException {
        var environment = environments.getOrDefault(node, Map.of());
        command(environment, "restart", Integer.toString(node)).orThrow();
        learnProcess(node);
    }

    /// Restarts a node with these environment variables, which also apply to later restarts.
    public void restartWith(int node, Map<String, String> environment) throws IOException {
        environments.put(node, Map.copyOf(environment));
        restart(node);
    }

    /// Restarts a killed node, and returns the command's result even if the node did not start.
    public ExternalCommand.Ran tryRestart(int node) throws IOException {
        return command("restart", Integer.toString(node)).ran();
    }

    /// Replaces a node whose directory is lost with a new member.
    public void replace(int node) throws IOException {
        command("replace", Integer.toString(node)).orThrow();
        learnProcess(node);
    }

    /// Writes a backup of the cluster, taken from one node, to a new file.
    public void backUp(int node, Path file) throws IOException {
        var line =
                List.of(
                        program.toString(),
                        "backup",
                        "--endpoints",
                        endpoint(node),
                        file.toString());
        new Answer(line, ExternalCommand.run(line, COMMAND)).orThrow();
    }

    /// Returns the output of `bin/mainstay status`: a header, and a line for each member.
    public List<String> status() throws IOException {
        var line =
                List.of(program.toString(), "status", "--endpoints", String.join(",", endpoints()));
        var answer = new Answer(line, ExternalCommand.run(line, COMMAND));
        // The exit code is 3 if a member is down.
        if (answer.ran().exit() != 3) {
            answer.orThrow();
        }
        return answer.ran().out().lines().toList();
    }

    @Override
    public void close() throws IOException {
        killAll();
        Runtime.getRuntime().removeShutdownHook(onExit);
        Directories.delete(home);
    }

    /// Returns all nodes' logs, for a test's failure message.
    public String journals() throws IOException {
        var text = new StringBuilder();
        for (var file : journalFiles()) {
            text.append("== ").append(file).append('\n').append(Files.readString(file));
        }
        return text.toString();
    }

    private List<Path> journalFiles() throws IOException {
        try (var files = Files.walk(home, 3)) {
            return files.filter(f -> f.endsWith("journal.log")).toList();
        }
    }

    private void startAll(List<String> options) throws IOException {
        var line = new ArrayList<String>();
        line.addAll(List.of("--nodes", Integer.toString(nodes)));
        line.addAll(List.of("--base-port", Integer.toString(basePort)));
        line.addAll(options);
        var answer = command("start", line.toArray(String[]::new));
        for (var node = 0; node < nodes; node++) {
            // Records the process before anything can throw, so that closing kills it.
            var pid = listeningOn(grpcPort(node));
            if (pid.isPresent()) {
                running.put(node, new NodeProcess(pid.getAsLong()));
            }
        }
        answer.orThrow();
        for (var node = 0; node < nodes; node++) {
            learnProcess(node);
        }
        awaitAllReady(START);
    }

    /// Returns the pid that listens on the port if it is a node of this cluster. Another program
    /// may have taken the port.
    private OptionalLong listeningOn(int port) {
        var pid = NodeProcess.listeningOn(port);
        return pid.isPresent() && new NodeProcess(pid.getAsLong()).isStartedWith(home.toString())
                ? pid
                : OptionalLong.empty();
    }

    private void learnProcess(int node) {
        Await.until(
                "node %d listens".formatted(node),
                START,
                () -> listeningOn(grpcPort(node)).isPresent());
        var pid = listeningOn(grpcPort(node)).orElseThrow();
        running.put(node, new NodeProcess(pid));
    }

    /// Runs as the shutdown hook.
    private void cleanUp() {
        // A running command could otherwise start a node after the cleanup.
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        killAll();
        try {
            Directories.delete(home);
        } catch (IOException _) {
            // The JVM is exiting, so the error cannot be reported.
        }
    }

    private void killAll() {
        // A node that is still starting can be found only by its ports.
        for (var node = 0; node < nodes; node++) {
            for (var port : new int[] {grpcPort(node), raftPort(node)}) {
                listeningOn(port).ifPresent(pid -> new NodeProcess(pid).killWithoutWaiting());
            }
        }
        for (var process : running.values()) {
            process.kill();
        }
        running.clear();
    }

    private Answer command(String verb, String... arguments) throws IOException {
        return command(Map.of(), verb, arguments);
    }

    private Answer command(Map<String, String> environment, String verb, String... arguments)
            throws IOException {
        var line = new ArrayList<>(List.of(program.toString(), "cluster", verb));
        line.addAll(Arrays.asList(arguments));
        line.addAll(List.of("--dir", home.toString()));
        var whole = new TreeMap<>(commonEnvironment);
        whole.putAll(environment);
        return new Answer(line, ExternalCommand.run(line, whole, "", COMMAND));
    }

    private record Answer(List<String> line, ExternalCommand.Ran ran) {

        void orThrow() throws IOException {
            if (!ran.succeeded()) {
                throw new IOException(
                        "%s: exit %d\n%s%s"
                                .formatted(
                                        String.join(" ", line), ran.exit(), ran.out(), ran.err()));
            }
        }
    }

    private static Path program(Path checkout) throws IOException {
        var program = checkout.resolve("bin/mainstay");
        if (!Files.isExecutable(program)) {
            throw new IOException(
                    "no bin/mainstay in %s (property mainstay.home)".formatted(checkout));
        }
        return program;
    }

    private static Path home() {
        return Path.of(System.getProperty("mainstay.home", "")).toAbsolutePath();
    }
}
