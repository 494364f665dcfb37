package dev.mainstay.server.cli;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.recovery.ArchiveVerification;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.ProgressBar;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Inspects an archive, without its cluster.
@Command(
        name = "archive",
        mixinStandardHelpOptions = true,
        description = "Lists or verifies an archive. The cluster need not run.")
final class ArchiveCommand {
    private static final String CONFIG = "A node.conf with the settings archive.*.";

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Prints what each timeline can restore.")
    void list(
            @Mixin ArchiveOptions archive,
            @Option(names = "--config", paramLabel = "CONF", description = CONFIG)
                    @Nullable Path config)
            throws CommandFailure, BadConfig, IOException {
        try (var files = archive.open(config)) {
            var tree = TimelineTree.read(files);
            tree.describe(tree.candidates(Objects.requireNonNullElse(archive.timeline, "")))
                    .lines()
                    .skip(1)
                    .forEach(line -> Terminal.print(line.strip()));
        }
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description =
                    "Restores every base backup and replays the whole log, and compares the results"
                            + " with the digests that the cluster had.")
    void verify(
            @Mixin ArchiveOptions archive,
            @Option(names = "--config", paramLabel = "CONF", description = CONFIG)
                    @Nullable Path config,
            @Option(
                            names = "--scratch",
                            paramLabel = "DIR",
                            description =
                                    "A folder with room for one copy of the data (default: the"
                                            + " temporary folder).")
                    @Nullable Path scratch)
            throws CommandFailure, BadConfig, IOException {
        try (var files = archive.open(config)) {
            var folder =
                    scratch == null
                            ? Files.createTempDirectory("mainstay-verify")
                            : Files.createTempDirectory(scratch, "mainstay-verify");
            try {
                ArchiveVerification.runAll(
                        files, archive.timeline, folder.resolve("state"), new ProgressBar());
            } finally {
                DurableFiles.deleteTree(folder);
            }
            Terminal.print("the archive %s restores".formatted(files.url()));
        }
    }
}
