package dev.mainstay.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Parses a configuration file and the files that it includes. Each of them passes through
/// [TextFile] and [ConfigSyntax], which the HOCON library's own includer would skip.
///
/// @param path the file whose `include` lines this object follows
/// @param depth the number of includes that led to the file
/// @param standard the library's includer, for URLs
record ConfigFile(Path path, int depth, @Nullable ConfigIncluder standard)
        implements ConfigIncluder, ConfigIncluderFile {

    private static final int DEPTH_MAX = 50;
    private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");

    /// @throws ConfigException if a file is unreadable or malformed
    static Config parse(Path file) {
        return parse(file, 0);
    }

    /// Reads a file as versions up to 0.3 did, or returns null if they refused it. They skipped
    /// relative includes when the file's name had no folder, and a lone CR ended no comment.
    static @Nullable Config parsePlain(Path file) {
        try {
            // A pipe can be read only once.
            var plain =
                    Files.isRegularFile(file)
                            ? ConfigFactory.parseFile(file.toFile()).resolve()
                            : null;
            return plain != null
                            && plain.entrySet().stream()
                                    .allMatch(
                                            entry -> NodeSettings.all().containsKey(entry.getKey()))
                    ? plain
                    : null;
        } catch (ConfigException _) {
            return null;
        }
    }

    private static Config parse(Path file, int depth) {
        if (depth > DEPTH_MAX) {
            throw new ConfigException.Generic(file + " includes itself");
        }
        if (isOtherFormat(file) || !Files.exists(file)) {
            // Without this option a missing file is an empty configuration.
            var options = ConfigParseOptions.defaults().setAllowMissing(false);
            return ConfigFactory.parseFile(file.toFile(), options);
        }
        try {
            return ConfigFactory.parseString(
                    ConfigSyntax.toHocon(TextFile.read(file)),
                    ConfigParseOptions.defaults()
                            .setOriginDescription(file.toString())
                            .setIncluder(new ConfigFile(file, depth, null)));
        } catch (IOException e) {
            throw new ConfigException.Generic("cannot read %s: %s".formatted(file, e), e);
        }
    }

    private static boolean isOtherFormat(Path file) {
        return file.toString().matches(".*\\.(json|properties)");
    }

    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
        return new ConfigFile(path, depth, fallback);
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
        if (name.startsWith(WrittenValue.MARK)) {
            return merge(context, path.resolveSibling(name.substring(1)).toFile(), List.of(""));
        }
        return name.matches("(file|https?|jar):.*")
                ? Objects.requireNonNull(standard).include(context, name)
                : includeFile(context, path.resolveSibling(name).toFile());
    }

    /// Follows HOCON's `include`, which adds its extensions to a name that has none of them.
    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File name) {
        if (EXTENSIONS.stream().anyMatch(name.getName()::endsWith)) {
            return merge(context, name, List.of(""));
        }
        if (name.isFile() && context.parseOptions().getAllowMissing()) {
            throw new ConfigException.Generic(
                    "%s: the name of %s does not end in .conf, so write include '%2$s'"
                            .formatted(path, name));
        }
        return merge(context, name, EXTENSIONS);
    }

    /// Reads the files that have the name and one of the extensions. An earlier file wins.
    private ConfigObject merge(ConfigIncludeContext context, File name, List<String> extensions) {
        return extensions.stream()
                .map(extension -> Path.of(name + extension))
                .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
                .map(file -> parse(file, depth + 1))
                .reduce(Config::withFallback)
                // The library knows whether the file was required.
                .orElseGet(() -> ConfigFactory.parseFileAnySyntax(name, context.parseOptions()))
                .root();
    }
}
