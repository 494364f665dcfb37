package dev.mainstay.server.cli;

import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.cli.local.ClusterCommand;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options with which a command reads an archive.
final class ArchiveOptions {
    @Option(
            names = "--archive",
            paramLabel = "URL",
            description = "The archive: file:///DIR or s3://BUCKET/PREFIX.")
    @Nullable String url;

    @Option(
            names = "--timeline",
            paramLabel = "NAME",
            description = "The start of a timeline's name. The default is the newest timeline.")
    @Nullable String timeline;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "A node setting, such as archive.key_file or archive.s3.endpoint. A new local"
                            + " cluster keeps it.")
    private @Nullable Map<String, String> settings;

    /// Returns the settings, with the archive's files named by absolute paths.
    Map<String, String> settings() throws CommandFailure, BadConfig {
        return ClusterCommand.checked(settings == null ? Map.of() : settings);
    }

    /// Opens the archive.
    ///
    /// @param config the node.conf whose settings apply; null for those of `--set`
    ArchiveFiles open(@Nullable Path config) throws CommandFailure, BadConfig, IOException {
        if (url == null) {
            throw new CommandFailure("name the archive with --archive URL");
        }
        if (config != null && settings != null) {
            throw new CommandFailure(
                    "--set cannot be combined with --config: put the settings into " + config);
        }
        return ArchiveFiles.open(url, access(config));
    }

    /// @param config see [#open]
    ArchiveAccess access(@Nullable Path config) throws CommandFailure, BadConfig, IOException {
        return config == null
                ? ConfigLoader.archiveAccess(settings())
                : ConfigLoader.load(config).archive();
    }
}
