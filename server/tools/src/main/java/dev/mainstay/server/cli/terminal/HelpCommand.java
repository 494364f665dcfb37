package dev.mainstay.server.cli.terminal;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Explains a command of any depth: `help cluster start`.
@Command(
        name = "help",
        mixinStandardHelpOptions = true,
        helpCommand = true,
        description = "Explains a command.")
public final class HelpCommand implements Callable<Integer> {

    @Spec private @Nullable CommandSpec spec;

    @Parameters(
            paramLabel = "COMMAND",
            arity = "0..*",
            description = "The command to explain, such as: cluster start")
    private List<String> words = List.of();

    @Override
    public Integer call() {
        var own = Objects.requireNonNull(spec);
        var command = own.parent().commandLine();
        for (var word : words) {
            var next = command.getSubcommands().get(word);
            if (next == null) {
                throw new CommandLine.ParameterException(
                        command, UsageErrors.unknown(command, word));
            }
            command = next;
        }
        command.usage(own.commandLine().getOut());
        return CommandLine.ExitCode.OK;
    }
}
