package dev.mainstay.server.cli;

import dev.mainstay.server.cli.remote.OperatorLogin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.movein.MoveIn;
import dev.mainstay.server.movein.MoveInFailure;
import dev.mainstay.server.movein.ServerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The command line of [MoveIn].
@Command(
        name = "move-in",
        mixinStandardHelpOptions = true,
        description = {
            "Moves a database in from a running PostgreSQL.",
            "It reports what cannot be moved, copies roles, schema and rows, and follows the"
                    + " changes. Writes pause only at the cut-over. You can interrupt it and run"
                    + " it again."
        })
final class MoveInCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Parameters(
            paramLabel = "SOURCE",
            description =
                    "postgresql://USER@HOST:PORT/DATABASE. The nodes connect to it too. The"
                            + " password comes from ~/.pgpass or a prompt.")
    private String source = "";

    @Option(
            names = "--to",
            paramLabel = "TARGET",
            description =
                    "The cluster, in the same form. The default is PGHOST, PGPORT and PGUSER or"
                            + " else the local cluster, and the source's database name.")
    private String target = "";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Move into the node with this node.conf, without a password. You must be able"
                            + " to read its data directory.")
    private @Nullable Path config;

    @Option(names = "--check", description = "Only report what cannot be moved.")
    private boolean isCheck;

    @Option(names = "--cut-over", description = "Cut over as soon as the target has caught up.")
    private boolean isCutOver;

    @Option(names = "--abort", description = "End the move, and clean up the source.")
    private boolean isAbort;

    @Option(
            names = "--leave-out",
            paramLabel = "NAME",
            description = "Do not move the object that the report calls NAME. May be repeated.")
    private List<String> leftOut = new ArrayList<>();

    @Option(
            names = "--max-pause",
            paramLabel = "SECONDS",
            description = "When to give up a cut-over and resume the writes. The default is 30.")
    private int pauseSecondsMax = 30;

    @Override
    public Integer call() throws CommandFailure, BadConfig {
        if ((isCheck && isAbort) || (isCutOver && (isCheck || isAbort))) {
            throw wrongUsage("give only one of --check, --cut-over and --abort");
        }
        if (pauseSecondsMax < 1) {
            throw wrongUsage("--max-pause must be at least 1");
        }
        try (var move = open()) {
            if (isCheck) {
                move.check();
            } else if (isAbort) {
                move.abort();
            } else {
                move.run(() -> isCutOver || isConfirmed());
            }
            return 0;
        } catch (MoveInFailure e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        }
    }

    private ParameterException wrongUsage(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }

    private MoveIn open() throws CommandFailure, BadConfig {
        var from = ServerAddress.ofSource(source);
        var environment = new HashMap<>(System.getenv());
        if (config != null) {
            environment.putAll(OperatorLogin.of(ConfigLoader.load(config)).environment());
        }
        var to = ServerAddress.ofTarget(target, environment, from);
        var options = new MoveIn.Options(Set.copyOf(leftOut), Duration.ofSeconds(pauseSecondsMax));
        return new MoveIn(withPassword(from), withPassword(to), options, Terminal::print);
    }

    private static ServerAddress withPassword(ServerAddress address) {
        var terminal = Terminal.console();
        return terminal == null
                ? address
                : address.askingForPassword(prompt ->
                        new String(
                                Objects.requireNonNullElse(
                                        terminal.readPassword("%s", prompt), new char[0])));
    }

    private static boolean isConfirmed() {
        var terminal = Terminal.console();
        var answer =
                terminal == null
                        ? null
                        : terminal.readLine(
                                "To stop the writes on the source and cut over, type yes: ");
        return answer != null && answer.strip().equalsIgnoreCase("yes");
    }
}
