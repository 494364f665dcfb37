package dev.mainstay.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A shell that runs the `mainstay cluster` commands for one temporary folder, one at a time.
///
/// The shell destroys the cluster when its input ends, which also happens when this JVM is killed.
/// A shutdown hook would not run then, and a separate watchdog could run before a `start` has
/// started its last node. Each command limits its own time. Not thread-safe.
final class ClusterShell implements AutoCloseable {

    /// The trap has an action, because the nodes would inherit signals that are ignored. `destroy`
    /// fails if an aborted build has deleted the command or the working directory. The shell then
    /// kills the nodes itself, but no other process that has got the id of a node.
    private static final String SCRIPT =
            """
            mainstay=$1 folder=$2
            trap : HUP INT PIPE TERM
            cluster() {
              "$mainstay" cluster "$@" --dir "$folder/cluster" </dev/null >"$folder/output" 2>&1
            }
            kill_nodes() {
              for file in "$folder"/cluster/n*/pid; do
                read -r pid rest <"$file" || continue
                { cat "/proc/$pid/cmdline" || ps -ww -o args= -p "$pid"; } |
                  grep -qF "${folder##*/}" && kill -9 "$pid"
              done
            }
            while read -r words; do
              eval "cluster $words"
              echo $?
            done
            [ ! -f "$folder/cluster/cluster.json" ] || cluster destroy || kill_nodes
            rm -r "$folder" || { sleep 1 && rm -r "$folder"; }
            """;

    private static final String SETSID = "/usr/bin/setsid";
    private static final String NOT_FOUND = "127";

    private final Path folder;
    private final Process shell;

    ClusterShell(String command) {
        try {
            folder = Files.createTempDirectory("mainstay-junit");
            var line =
                    new ArrayList<>(
                            List.of("/bin/sh", "-c", SCRIPT, "sh", command, folder.toString()));
            // A session of its own lets the shell outlive a kill of the build's process group.
            if (Files.isExecutable(Path.of(SETSID))) {
                line.add(0, SETSID);
            }
            shell = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Runs `mainstay cluster` with these arguments, and returns its output.
    ///
    /// @throws IllegalStateException with the output, if the command fails
    String run(List<String> arguments) {
        var words = arguments.stream().map(ClusterShell::quote).collect(Collectors.joining(" "));
        try {
            shell.outputWriter(UTF_8).append(words).append('\n').flush();
            var exitCode = shell.inputReader(UTF_8).readLine();
            if (NOT_FOUND.equals(exitCode)) {
                throw new IllegalStateException(
                        output()
                                + "\n"
                                + "Put mainstay on the PATH, or name it with -Dmainstay.command or"
                                + " the variable MAINSTAY.");
            }
            if (!"0".equals(exitCode)) {
                throw new IllegalStateException(
                        "mainstay cluster " + arguments.get(0) + " failed:\n" + output());
            }
            return output();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String quote(String word) {
        if (word.contains("\n")) {
            throw new IllegalArgumentException("an argument has a line break: " + word);
        }
        return "'" + word.replace("'", "'\\''") + "'";
    }

    private String output() throws IOException {
        return new String(Files.readAllBytes(folder.resolve("output")), UTF_8).strip();
    }

    /// Returns when the nodes have ended and the folder is deleted, even after an interrupt.
    @Override
    public void close() {
        try {
            shell.getOutputStream().close();
            if (shell.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("cannot delete " + folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
