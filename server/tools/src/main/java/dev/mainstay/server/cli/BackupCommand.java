package dev.mainstay.server.cli;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.backup.BackupFile;
import dev.mainstay.server.cli.remote.ConnectionOptions;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.security.PrivateFiles;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Writes everything that a running cluster holds into one file.
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        description = {
            "Writes all data of a running cluster, SQL tables and keys, into one file.",
            "The file is a consistent snapshot. Restore it with: mainstay" + " restore."
        })
final class BackupCommand implements Callable<Integer> {

    private static final Duration PROGRESS_EVERY = Duration.ofSeconds(2);

    @Option(
            names = "--endpoints",
            split = ",",
            paramLabel = "HOST:PORT",
            defaultValue = StatusCommand.ENDPOINTS,
            showDefaultValue = picocli.CommandLine.Help.Visibility.ALWAYS,
            description = "gRPC addresses of nodes. The first that answers is used.")
    private List<String> endpoints = List.of();

    @Mixin private ConnectionOptions access = new ConnectionOptions();

    @Option(
            names = "--local",
            description =
                    "Save what the node has, even without a leader. The newest commits may be"
                            + " missing.")
    private boolean isLocal;

    @Parameters(paramLabel = "FILE", description = "The file to write; it must not exist.")
    private Path file = Path.of("");

    @Override
    public Integer call() throws CommandFailure, BadConfig, IOException {
        if (Files.exists(file)) {
            throw new CommandFailure(file + " exists already");
        }
        var part = file.resolveSibling(file.getFileName() + ".part");
        try {
            fetch(part);
            // Verify the file on the disk, not the bytes that were sent to it.
            var header = BackupFile.check(part);
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(file.toAbsolutePath().resolveSibling("."));
            Terminal.print("%s: %s, %s".formatted(file, size(Files.size(file)), header.describe()));
        } finally {
            Files.deleteIfExists(part);
        }
        return 0;
    }

    private void fetch(Path part) throws CommandFailure, BadConfig, IOException {
        var failures = new ArrayList<String>();
        for (var endpoint : access.endpoints(endpoints)) {
            Files.deleteIfExists(part);
            try (var remote = new RemoteAdmin(endpoint, access);
                    var out = PrivateFiles.create(part)) {
                remote.backup(isLocal, new Progress(out)::take);
                out.force(true);
                return;
            } catch (CommandFailure e) {
                failures.add(e.getMessage());
            }
        }
        throw new CommandFailure("no node gives a backup: " + String.join("; ", failures));
    }

    /// Writes the received bytes, and prints the progress every two seconds.
    private static final class Progress {
        private final FileChannel out;
        private Deadline nextProgress = Deadline.in(PROGRESS_EVERY);

        Progress(FileChannel out) {
            this.out = out;
        }

        void take(ByteBuffer bytes, long remaining) throws IOException {
            DurableFiles.writeSteadily(out, bytes, out.size());
            if (nextProgress.hasPassed()) {
                nextProgress = Deadline.in(PROGRESS_EVERY);
                System.err.printf("%s of %s%n", size(out.size()), size(out.size() + remaining));
            }
        }
    }

    static String size(long bytes) {
        return bytes < 10_000_000
                ? "%.1f kB".formatted(bytes / 1e3)
                : "%.1f MB".formatted(bytes / 1e6);
    }
}
