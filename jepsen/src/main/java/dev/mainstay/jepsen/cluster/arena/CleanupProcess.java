package dev.mainstay.jepsen.cluster.arena;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A watchdog process that removes the suite's resources if the suite is killed. It blocks on its
/// standard input, which the kernel closes when the suite ends.
public final class CleanupProcess {

    private final Process process;

    private CleanupProcess(Process process) {
        this.process = process;
    }

    public static CleanupProcess start() throws IOException {
        // A separate session shields the watchdog from the terminal's signals.
        var line =
                List.of(
                        "setsid",
                        "sh",
                        "-c",
                        "read -r word; [ \"$word\" = done ] || exec \"$@\"",
                        "watchdog",
                        ProcessHandle.current().info().command().orElse("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx64m",
                        "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        CleanupProcess.class.getName());
        return new CleanupProcess(
                new ProcessBuilder(line)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start());
    }

    public static void main(String[] args) throws IOException {
        var _ = RunResources.sweep();
    }

    /// Tells the watchdog to exit without cleaning up.
    public void dismiss() throws IOException {
        try (var word = process.getOutputStream()) {
            word.write("done\n".getBytes(StandardCharsets.US_ASCII));
        }
    }
}
