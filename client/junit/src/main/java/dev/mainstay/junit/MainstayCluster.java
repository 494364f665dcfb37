package dev.mainstay.junit;

import dev.mainstay.client.Database;
import dev.mainstay.client.Mainstay;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// A JUnit 5 and 6 extension that runs a cluster of real nodes on free ports of this machine.
///
/// ```java
/// @RegisterExtension static final MainstayCluster CLUSTER = new MainstayCluster();
/// ```
///
/// In a static field, or with `@ExtendWith` on a class, all tests of the class share one cluster.
/// Its data stays from test to test, and its faults are repaired. In an instance field, each test
/// gets a new cluster. The nodes and their files are removed even if the JVM is killed.
///
/// Thread-safe. A method whose `mainstay` command fails throws an [IllegalStateException].
public final class MainstayCluster
        implements BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                ParameterResolver,
                AutoCloseable {

    private static final int PORTS_PER_NODE = 10;

    private record Running(ClusterShell shell, PortBlock ports) {}

    private final String command;
    private final List<Node> nodes;
    private final Map<String, String> settings;

    /// Written under this object's lock. Addresses are read without it, while a command runs.
    private volatile @Nullable Running running;

    /// Written under this object's lock.
    private volatile @Nullable Database database;

    /// The id of the class or test with which the cluster ends.
    private @Nullable String owner;

    /// Keeps a thread that outlives its test from starting another cluster.
    private boolean isClosed;

    private boolean hasFaults;

    /// Describes a cluster of three nodes, which starts before the first test or at its first use.
    public MainstayCluster() {
        this(builder());
    }

    private MainstayCluster(Builder builder) {
        command = builder.command;
        nodes = IntStream.range(0, builder.nodes).mapToObj(Node::new).toList();
        settings = new TreeMap<>(builder.settings);
    }

    public static Builder builder() {
        return new Builder();
    }

    /// The options of a cluster.
    public static final class Builder {

        private String command =
                System.getProperty(
                        "mainstay.command", System.getenv().getOrDefault("MAINSTAY", "mainstay"));
        private int nodes = 3;
        private final Map<String, String> settings = new TreeMap<>();

        private Builder() {}

        /// Names the `mainstay` command. The default is the system property `mainstay.command`,
        /// else the variable `MAINSTAY`, else the command on the `PATH`.
        public Builder command(Path path) {
            command = path.toAbsolutePath().toString();
            return this;
        }

        /// Sets the number of nodes, from 1 to 9. The default is 3.
        public Builder nodes(int count) {
            if (count < 1 || count > 9) {
                throw new IllegalArgumentException("a cluster has 1 to 9 nodes, not " + count);
            }
            nodes = count;
            return this;
        }

        /// Gives all nodes one of the settings that `mainstay settings` lists.
        public Builder set(String key, String value) {
            settings.put(key, value);
            return this;
        }

        public MainstayCluster build() {
            return new MainstayCluster(this);
        }
    }

    /// One node of the cluster. Each method returns when it has taken effect.
    public final class Node {

        private final int number;

        private Node(int number) {
            this.number = number;
        }

        /// Returns `n0`, `n1`, and so on.
        public String name() {
            return "n" + number;
        }

        /// Returns the `host:port` for PostgreSQL's clients.
        public String sqlAddress() {
            return address(0);
        }

        /// Returns the `host:port` for the SDK and etcd's clients.
        public String grpcAddress() {
            return address(1);
        }

        private String address(int offset) {
            return PortBlock.HOST
                    + ":"
                    + (running().ports().first() + PORTS_PER_NODE * number + offset);
        }

        /// Ends the process with SIGKILL.
        public void kill() {
            inject(List.of("kill", name()));
        }

        /// Stops the process with SIGSTOP. Its connections stay open, and get no answers.
        public void freeze() {
            inject(List.of("pause", name()));
        }

        /// Lets the frozen process continue.
        public void resume() {
            run(List.of("resume", name()));
        }

        /// Shuts the node down cleanly if it runs, starts it, and waits until it answers.
        public void restart() {
            inject(List.of("restart", name()));
        }

        @Override
        public String toString() {
            return name();
        }
    }

    /// Returns a `jdbc:mainstay:` URL with all nodes, for the user and the database `postgres`.
    /// Append further options with `&`.
    public String jdbcUrl() {
        return nodes.stream()
                .map(Node::sqlAddress)
                .collect(Collectors.joining(",", "jdbc:mainstay://", "/postgres?user=postgres"));
    }

    /// Returns a client that all callers share. Do not close it: it is closed with the cluster.
    public Database database() {
        var connected = database;
        return connected != null ? connected : connect();
    }

    private synchronized Database connect() {
        if (database == null) {
            database =
                    Mainstay.connect(nodes.stream().map(Node::grpcAddress).toArray(String[]::new));
        }
        return database;
    }

    public List<Node> nodes() {
        return nodes;
    }

    /// Returns the leader, and first waits for an election if there is none.
    public Node leader() {
        return nodeAtEndOf(run(List.of("leader")));
    }

    /// Kills the leader, and returns it.
    public Node killLeader() {
        return nodeAtEndOf(inject(List.of("kill", "leader")));
    }

    /// Freezes the leader, and returns it.
    public Node freezeLeader() {
        return nodeAtEndOf(inject(List.of("pause", "leader")));
    }

    /// Cuts the leader off from the other nodes, and returns it.
    public Node partitionLeader() {
        var leader = leader();
        partition(leader);
        return leader;
    }

    /// Cuts these nodes off from the other nodes. Clients still reach all nodes.
    public void partition(Node... side) {
        var arguments = new ArrayList<>(List.of("partition"));
        Arrays.stream(side).map(Node::name).forEach(arguments::add);
        inject(arguments);
    }

    /// Ends all partitions.
    public void heal() {
        run(List.of("heal"));
    }

    /// Resumes frozen nodes, ends partitions, starts killed nodes, and waits for a leader.
    public synchronized void repair() {
        run(List.of("resume"));
        run(List.of("start"));
        hasFaults = false;
    }

    /// Returns the last lines of each node's journal, merged by time.
    public String logs(int lines) {
        return run(List.of("logs", "--lines=" + lines));
    }

    private Node nodeAtEndOf(String output) {
        return nodes.stream()
                .filter(node -> output.endsWith(node.name()))
                .findAny()
                .orElseThrow(() -> new IllegalStateException("no node is named in: " + output));
    }

    private synchronized String inject(List<String> arguments) {
        hasFaults = true;
        return run(arguments);
    }

    private synchronized String run(List<String> arguments) {
        return running().shell().run(arguments);
    }

    /// Starts the cluster if necessary: Spring may ask for the URL before JUnit's first callback.
    private Running running() {
        var started = running;
        return started != null ? started : start();
    }

    private synchronized Running start() {
        if (isClosed) {
            throw new IllegalStateException("the cluster is closed");
        }
        if (running != null) {
            return running;
        }
        var ports = PortBlock.reserve();
        var arguments =
                new ArrayList<>(
                        List.of(
                                "start",
                                "--nodes=" + nodes.size(),
                                "--base-port=" + ports.first()));
        settings.forEach((key, value) -> arguments.add("--set=" + key + "=" + value));
        var shell = new ClusterShell(command);
        try {
            shell.run(arguments);
        } catch (RuntimeException e) {
            try (ports;
                    shell) {
                throw e;
            }
        }
        running = new Running(shell, ports);
        return running;
    }

    /// Kills the nodes, and deletes their files. JUnit does this for a registered extension.
    @Override
    public synchronized void close() {
        var ending = running;
        var client = database;
        running = null;
        database = null;
        owner = null;
        hasFaults = false;
        isClosed = true;
        if (ending != null) {
            var ports = ending.ports();
            var shell = ending.shell();
            try (ports;
                    shell) {
                if (client != null) {
                    client.close();
                }
            }
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        beforeEach(context);
    }

    @Override
    public synchronized void beforeEach(ExtensionContext context) {
        if (owner == null) {
            owner = context.getUniqueId();
            isClosed = false;
            start();
        } else if (hasFaults) {
            repair();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        afterAll(context);
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        if (context.getUniqueId().equals(owner)) {
            close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == MainstayCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return this;
    }
}
