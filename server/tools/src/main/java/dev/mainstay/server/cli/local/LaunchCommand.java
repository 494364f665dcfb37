package dev.mainstay.server.cli.local;

import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.MemoryPlan;
import dev.mainstay.server.telemetry.JournalRotation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The command that runs a node's process.
///
/// @param java the program and its default options
/// @param words what follows the node's memory sizes, up to the node's own arguments
public record LaunchCommand(List<String> java, List<String> words) {

    public LaunchCommand {
        java = List.copyOf(java);
        words = List.copyOf(words);
    }

    /// Returns the command for this process's Java, with the options of `bin/jvm.options` and then
    /// those of `MAINSTAY_JAVA_OPTS`, which therefore win.
    public static LaunchCommand ofThisProcess() throws CommandFailure {
        var home = System.getProperty("mainstay.home");
        if (home == null) {
            throw new CommandFailure("start it as bin/mainstay");
        }
        var java = new ArrayList<String>();
        // A new session, so that the terminal's hang-up and Ctrl-C do not reach the node. `setsid`
        // execs the command, so the process id stays the same.
        if (Files.isExecutable(Path.of("/usr/bin/setsid"))) {
            java.add("/usr/bin/setsid");
        }
        java.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        java.add("@" + Path.of(home, "bin", "jvm.options"));
        if (System.getProperty("os.name").equals("Linux")) {
            java.add("@" + Path.of(home, "bin", "jvm-linux.options"));
        }
        var cache = System.getProperty("mainstay.cache");
        if (cache != null && Files.exists(Path.of(cache))) {
            java.add("-XX:AOTCache=" + cache);
        }
        var words = new ArrayList<>(extraOptions());
        words.add("-cp");
        words.add(System.getProperty("java.class.path"));
        words.add("dev.mainstay.server.Main");
        return new LaunchCommand(java, words);
    }

    private static List<String> extraOptions() {
        var options = System.getenv("MAINSTAY_JAVA_OPTS");
        return options == null || options.isBlank()
                ? List.of()
                : List.of(options.strip().split("\\s+", -1));
    }

    LaunchCommand withProperty(String name, Object value) {
        var extended = new ArrayList<>(java);
        extended.add("-D" + name + "=" + value);
        return new LaunchCommand(extended, words);
    }

    /// Starts the process, which outlives this one. Its output is appended to the journal.
    Process run(MemoryPlan memory, Path journal, String... arguments) throws IOException {
        var command = new ArrayList<>(java);
        command.addAll(memory.jvmOptions());
        command.add("-D" + JournalRotation.FILE + "=" + journal.toAbsolutePath());
        command.addAll(words);
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(journal.toFile()))
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .start();
    }
}
