package dev.mainstay.server.cli;

import dev.mainstay.server.cli.local.ClusterCommand;
import dev.mainstay.server.cli.start.CheckParametersCommand;
import dev.mainstay.server.cli.start.DiscoverCommand;
import dev.mainstay.server.cli.start.NodeStarter;
import dev.mainstay.server.cli.start.ReadTextCommand;
import dev.mainstay.server.cli.start.RecoverCommand;
import dev.mainstay.server.cli.start.ServerCommand;
import dev.mainstay.server.cli.start.SettingsCommand;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.HelpCommand;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.cli.terminal.UsageErrors;
import dev.mainstay.server.cli.upgrade.UpgradeCheckCommand;
import dev.mainstay.server.cli.warmup.WarmupCommand;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.FileErrors;
import dev.mainstay.server.release.Build;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The command `mainstay`.
@Command(
        name = "mainstay",
        mixinStandardHelpOptions = true,
        description = "A replicated database that speaks PostgreSQL's SQL and etcd's API.",
        footer =
                "%nTo try it on this machine:       mainstay cluster start%nTo"
                        + " test a cluster under faults:  mainstay torture --help%nThe"
                        + " manual begins at docs/README.md.",
        subcommands = HelpCommand.class)
public final class Cli {

    @Spec private @Nullable CommandSpec spec;

    private Cli() {}

    /// Runs one command and returns the exit code. A node's command returns only when it failed.
    public static int run(String[] args, NodeStarter starter) {
        if (args.length == 3
                && args[0].equals("server")
                && args[1].equals("--config")
                && !args[2].startsWith("-")) {
            return restart(Path.of(args[2]), starter);
        }
        return commands(starter).execute(args);
    }

    /// Runs a node without picocli, whose classes are too old for the class cache. Loading them
    /// would take a sixth of a restart.
    private static int restart(Path config, NodeStarter starter) {
        var err = new PrintWriter(System.err, false, System.err.charset());
        try {
            return new ServerCommand(starter, config).call();
        } catch (CommandFailure | BadConfig e) {
            return say(err, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return say(err, FileErrors.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return say(err, "interrupted");
        }
    }

    static CommandLine commands(NodeStarter starter) {
        var commands =
                new CommandLine(new Cli())
                        .addSubcommand(new ServerCommand(starter))
                        .addSubcommand(new ClusterCommand(starter))
                        .addSubcommand(new StatusCommand())
                        .addSubcommand(PsqlCommand.create())
                        .addSubcommand(new SiteCommand())
                        .addSubcommand(new TokenCommand())
                        .addSubcommand(new CertificateCommand())
                        .addSubcommand(new BackupCommand())
                        .addSubcommand(new ArchiveCommand())
                        .addSubcommand(new RestoreCommand(starter))
                        .addSubcommand(new RecoverCommand(starter))
                        .addSubcommand(new MoveInCommand())
                        .addSubcommand(new UpgradeCheckCommand())
                        .addSubcommand(new SettingsCommand())
                        .addSubcommand(new DiscoverCommand())
                        .addSubcommand(new ReadTextCommand())
                        .addSubcommand(new CheckParametersCommand())
                        .addSubcommand(new WarmupCommand(starter));
        commands.getCommandSpec()
                .version(
                        "mainstay " + Build.CURRENT.version(),
                        "Java " + Runtime.version(),
                        "commit " + Build.CURRENT.commitText());
        return commands.setExecutionExceptionHandler(Cli::explain)
                .setParameterExceptionHandler(Cli::explain);
    }

    @Command(
            name = "completion",
            mixinStandardHelpOptions = true,
            description = "Prints a completion script for bash and zsh.")
    void completion() {
        Terminal.print(AutoComplete.bash("mainstay", Objects.requireNonNull(spec).commandLine()));
    }

    private static int explain(Exception e, CommandLine command, CommandLine.ParseResult parsed)
            throws Exception {
        return switch (e) {
            case CommandFailure _, BadConfig _ ->
                    say(command.getErr(), String.valueOf(e.getMessage()));
            case IOException io -> say(command.getErr(), FileErrors.of(io));
            default -> throw e;
        };
    }

    private static int explain(CommandLine.ParameterException e, String[] args) {
        var command = e.getCommandLine();
        say(command.getErr(), UsageErrors.of(e));
        command.getErr().println("see: " + command.getCommandSpec().qualifiedName() + " --help");
        return CommandLine.ExitCode.USAGE;
    }

    private static int say(PrintWriter err, String message) {
        err.println("mainstay: " + message);
        err.flush();
        return CommandLine.ExitCode.SOFTWARE;
    }
}
