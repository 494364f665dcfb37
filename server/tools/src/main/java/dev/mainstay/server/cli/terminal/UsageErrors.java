package dev.mainstay.server.cli.terminal;

import dev.mainstay.server.config.EditDistance;
import java.util.Collection;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Explains a wrong command line, with suggestions.
public final class UsageErrors {

    private UsageErrors() {}

    public static String of(ParameterException e) {
        var command = e.getCommandLine();
        if (e instanceof UnmatchedArgumentException unmatched) {
            return unknown(command, unmatched.getUnmatched().getFirst());
        }
        var text = String.valueOf(e.getMessage());
        return text.equals("Missing required subcommand")
                ? "say what to do: " + String.join(", ", names(command))
                : text.replaceFirst("^Error: ", "");
    }

    /// @param word the argument that `command` does not know
    static String unknown(CommandLine command, String word) {
        if (word.startsWith("-")) {
            var options = command.getCommandSpec().optionsMap().keySet();
            return "there is no option " + word + guess(word, options);
        }
        var names = names(command);
        return names.isEmpty()
                ? "%s does not take '%s'".formatted(command.getCommandName(), word)
                : "there is no command '%s'%s".formatted(word, guess(word, names));
    }

    private static Collection<String> names(CommandLine command) {
        return command.getSubcommands().entrySet().stream()
                .filter(known -> !known.getValue().getCommandSpec().usageMessage().hidden())
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String guess(String word, Collection<String> known) {
        return EditDistance.hint(word, known).orElse("");
    }
}
