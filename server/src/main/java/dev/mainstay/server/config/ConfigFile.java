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

    /// @throws ConfigException if a file is unreadable or malformed
    static Config parse(Path file) {
        return parse(file, 0);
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
        return name.matches("(file|https?|jar):.*")
                ? Objects.requireNonNull(standard).include(context, name)
                : includeFile(context, path.resolveSibling(name).toFile());
    }

    /// Reads the named file. As in HOCON, the name may leave out the extension.
    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File name) {
        Config found = null;
        var extensions = name.isFile() ? List.of("") : List.of(".conf", ".json", ".properties");
        for (var extension : extensions) {
            var file = Path.of(name + extension);
            if (Files.isRegularFile(file) && Files.isReadable(file)) {
                var included = parse(file, depth + 1);
                found = found == null ? included : found.withFallback(included);
            }
        }
        // The library knows whether the file was required.
        return (found == null ? ConfigFactory.parseFile(name, context.parseOptions()) : found)
                .root();
    }
}
