package dev.mainstay.server.cli;

import dev.mainstay.server.cli.remote.OperatorLogin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Runs PostgreSQL's `psql` on a node of this machine, logged in by the node's operator key.
@Command(
        name = "psql",
        description = {
            "Runs psql on a node of this machine, as postgres, without a password.",
            "You must be able to read the node's data directory. Any node takes writes."
        })
final class PsqlCommand implements Callable<Integer> {

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "The node.conf of a node on this machine.")
    private Path file = Path.of("");

    @SuppressWarnings("UnusedVariable") // picocli reads it.
    @Option(names = "--help", usageHelp = true, description = "Show this help message and exit.")
    private boolean isHelp;

    @Parameters(paramLabel = "ARGUMENT", description = "psql's own options, such as -U NAME.")
    private List<String> arguments = new ArrayList<>();

    /// Returns the command, which leaves all options that it does not know to psql.
    static CommandLine create() {
        return new CommandLine(new PsqlCommand())
                .setUnmatchedOptionsArePositionalParams(true)
                .setExpandAtFiles(false);
    }

    @Override
    public Integer call() throws CommandFailure, BadConfig, InterruptedException {
        var command = new ArrayList<>(arguments);
        command.addFirst("psql");
        var builder = new ProcessBuilder(command).inheritIO();
        var environment = builder.environment();
        environment.keySet().removeAll(List.of("PGHOSTADDR", "PGSERVICE"));
        environment.putAll(OperatorLogin.of(ConfigLoader.load(file)).environment());
        environment.putIfAbsent("PGUSER", "postgres");
        environment.merge("PGOPTIONS", "-c ha.route=leader", (given, own) -> own + " " + given);
        Process psql;
        try {
            psql = builder.start();
        } catch (IOException e) {
            throw new CommandFailure("cannot run psql: install PostgreSQL's client programs");
        }
        // Ctrl-C cancels psql's statement, and also begins this JVM's exit, which must wait.
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> Runtime.getRuntime().halt(psql.onExit().join().exitValue())));
        return psql.waitFor();
    }
}
