package dev.mainstay.server.cli.local;

import dev.mainstay.server.backup.InitialState;
import dev.mainstay.server.cli.start.IntentOptions;
import dev.mainstay.server.cli.start.NodeStarter;
import dev.mainstay.server.cli.start.StandbySource;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.HelpCommand;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/// The subcommands of `mainstay cluster`.
@Command(
        name = "cluster",
        mixinStandardHelpOptions = true,
        subcommands = HelpCommand.class,
        synopsisSubcommandLabel = "VERB",
        description = "Runs a cluster on this machine, for development and tests.")
public final class ClusterCommand {

    private static final String NODE = "A name such as n2, its number, or leader.";
    private static final Duration FOLLOW_POLL = Duration.ofMillis(200);

    private final NodeStarter starter;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description =
                    "The cluster's folder (default: .cluster in the checkout or" + " archive).")
    private @Nullable Path directory;

    public ClusterCommand(NodeStarter starter) {
        this.starter = starter;
    }

    @Command(
            name = "start",
            mixinStandardHelpOptions = true,
            description =
                    "Creates the cluster if there is none, starts it, and waits for" + " a leader.")
    public int start(
            @Option(
                            names = "--nodes",
                            paramLabel = "N",
                            description = "Number of nodes (default: 3).")
                    @Nullable Integer nodes,
            @Option(
                            names = "--base-port",
                            paramLabel = "PORT",
                            description =
                                    "SQL port of node 0 (default: 7400). Its gRPC, Raft and HTTP"
                                            + " ports follow. Each further node adds 10.")
                    @Nullable Integer basePort,
            @Option(
                            names = "--set",
                            paramLabel = "KEY=VALUE",
                            description =
                                    "A setting for all nodes, except node.* and ports. See:"
                                            + " mainstay settings.")
                    @Nullable Map<String, String> settings,
            @Option(
                            names = "--from",
                            paramLabel = "FILE",
                            description = "A backup to restore into the new cluster.")
                    @Nullable Path backup,
            @Option(
                            names = "--standby-of",
                            paramLabel = "PRIMARY",
                            description = StandbySource.DESCRIPTION)
                    @Nullable String standbyOf)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        var checked = settings == null ? Map.<String, String>of() : checked(settings);
        if (backup != null && standbyOf != null) {
            throw new CommandFailure("a standby takes its data from its primary: leave out --from");
        }
        return cluster()
                .start(
                        backup == null
                                ? new StartOptions(nodes, basePort, checked, null, standbyOf)
                                : StartOptions.restoring(
                                        nodes, basePort, checked, InitialState.ofBackup(backup)));
    }

    /// Checks the settings of `--set`, and makes the paths of the archive's files absolute.
    public static Map<String, String> checked(Map<String, String> settings)
            throws CommandFailure, BadConfig {
        var checked = new TreeMap<>(ConfigLoader.check(settings));
        for (var key : settings.keySet()) {
            if (key.startsWith("node.") || key.endsWith("_port")) {
                throw new CommandFailure(
                        key + " differs from node to node and cannot be given for all");
            }
        }
        checked.replaceAll((key, value) ->
                key.matches("archive\\..*_file")
                        ? Path.of(value).toAbsolutePath().toString()
                        : value);
        return checked;
    }

    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description =
                    "Adds a node to the running cluster, with the next name and the next ports.")
    int add(
            @Option(names = "--replica", description = "The node gets no vote.") boolean isReplica,
            @Option(
                            names = "--upstream",
                            paramLabel = "NAME",
                            description =
                                    "The node is a replica that follows this node instead of the"
                                            + " leader.")
                    @Nullable String upstream)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        return cluster().add(upstream == null && isReplica ? "" : upstream);
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description =
                    "Prints one line per node, and the last journal line of each"
                            + " node that is down.")
    int status() throws CommandFailure, BadConfig, IOException {
        return cluster().status();
    }

    @Command(
            name = "stop",
            mixinStandardHelpOptions = true,
            description =
                    "Stops all nodes with SIGTERM, after 20 s with SIGKILL. Keeps" + " the data.")
    int stop() throws CommandFailure, BadConfig, IOException, InterruptedException {
        return cluster().stop();
    }

    @Command(
            name = "kill",
            mixinStandardHelpOptions = true,
            description = "Kills node N with SIGKILL.")
    int kill(@Parameters(paramLabel = "N", description = NODE) String name)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        return cluster().kill(node(name));
    }

    @Command(
            name = "restart",
            mixinStandardHelpOptions = true,
            description = "Stops node N if it runs, and starts it.")
    int restart(@Parameters(paramLabel = "N", description = NODE) String name)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        return cluster().restart(node(name));
    }

    @Command(
            name = "pause",
            mixinStandardHelpOptions = true,
            description = "Freezes node N with SIGSTOP.")
    int pause(@Parameters(paramLabel = "N", description = NODE) String name)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        node(name).signal("STOP");
        return 0;
    }

    @Command(
            name = "resume",
            mixinStandardHelpOptions = true,
            description = "Lets the paused node N continue; without N, all paused nodes.")
    int resume(
            @Parameters(paramLabel = "N", arity = "0..1", description = NODE) @Nullable String name)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        // After `pause leader` another node leads, so `resume leader` cannot mean that one.
        if (name != null && !name.equals(LocalCluster.LEADER)) {
            node(name).signal("CONT");
            return 0;
        }
        for (var node : cluster().nodes()) {
            if (node.isRunning()) {
                node.signal("CONT");
            }
        }
        return 0;
    }

    @Command(
            name = "partition",
            mixinStandardHelpOptions = true,
            description = "Cuts these nodes off from the other nodes. Clients still reach all.")
    int partition(
            @Parameters(paramLabel = "N", arity = "1..*", description = NODE) List<String> names)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        return cluster().partition(nodes(names));
    }

    @Command(name = "heal", mixinStandardHelpOptions = true, description = "Ends all partitions.")
    int heal() throws CommandFailure, IOException, InterruptedException {
        var _ = folder().read();
        Terminal.print(
                folder().partition().heal() ? "the partition is healed" : "there is no partition");
        return 0;
    }

    @Command(
            name = "leader",
            mixinStandardHelpOptions = true,
            description = "Waits for a leader, and prints its name.")
    int leader() throws CommandFailure, BadConfig, IOException, InterruptedException {
        Terminal.print(cluster().node(LocalCluster.LEADER).name());
        return 0;
    }

    @Command(
            name = "logs",
            mixinStandardHelpOptions = true,
            description = "Prints the end of the journals of these nodes, or of all, by time.")
    int logs(
            @Parameters(paramLabel = "N", arity = "0..*", description = NODE)
                    @Nullable List<String> names,
            @Option(
                            names = {"-n", "--lines"},
                            paramLabel = "COUNT",
                            defaultValue = "50",
                            description = "Lines of each journal (default: 50).")
                    int lines,
            @Option(
                            names = {"-f", "--follow"},
                            description = "Print new lines until Ctrl-C.")
                    boolean isFollowing)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        if (lines < 0) {
            throw new CommandFailure("--lines cannot be negative");
        }
        var tails = new ArrayList<JournalTail>();
        for (var node : names == null ? cluster().nodes() : nodes(names)) {
            tails.add(new JournalTail(node.name(), node.journal(), lines));
        }
        JournalTail.print(tails, Terminal::print);
        while (isFollowing && !Terminal.isClosed() && Files.exists(folder().path())) {
            Thread.sleep(FOLLOW_POLL);
            JournalTail.print(tails, Terminal::print);
        }
        return 0;
    }

    @Command(
            name = "replace",
            mixinStandardHelpOptions = true,
            description = "Erases node N's data and brings it back as a new member.")
    int replace(@Parameters(paramLabel = "N", description = NODE) String name)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        return cluster().replace(node(name));
    }

    @Command(
            name = "recover",
            mixinStandardHelpOptions = true,
            description = {
                "Creates a new cluster from node N's data, after a majority is" + " lost for good.",
                "The other nodes are erased and join it."
            })
    int recover(
            @Parameters(paramLabel = "N", description = NODE) String name,
            @Mixin IntentOptions intent,
            @Option(names = "--yes", description = "Do not ask for confirmation.") boolean isAgreed)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        return cluster().recover(node(name), intent, isAgreed);
    }

    @Command(
            name = "destroy",
            mixinStandardHelpOptions = true,
            description = "Kills all nodes and deletes the folder.")
    int destroy() throws CommandFailure, BadConfig, IOException, InterruptedException {
        return cluster().destroy();
    }

    private ClusterNode node(String name)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        var node = cluster().node(name);
        if (name.equals(LocalCluster.LEADER)) {
            Terminal.print("the leader is " + node.name());
        }
        return node;
    }

    private List<ClusterNode> nodes(List<String> names)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        var nodes = new TreeMap<String, ClusterNode>();
        for (var name : names) {
            var node = cluster().node(name);
            nodes.put(node.name(), node);
        }
        return List.copyOf(nodes.values());
    }

    private LocalCluster cluster() throws CommandFailure {
        return new LocalCluster(folder(), starter, LaunchCommand.ofThisProcess());
    }

    private ClusterFolder folder() {
        var home = Path.of(System.getProperty("mainstay.home", "."));
        var path = directory == null ? home.resolve(".cluster") : directory;
        return new ClusterFolder(path.toAbsolutePath().normalize());
    }
}
