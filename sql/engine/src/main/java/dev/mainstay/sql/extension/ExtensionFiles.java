package dev.mainstay.sql.extension;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Extensions;
import dev.mainstay.sql.type.Encoding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The control files and scripts of one extension.
public final class ExtensionFiles {

    private static final String SCRIPT = ".sql";

    private final String name;
    private final ControlFile primary;

    /// The folder of the scripts and of the secondary control files, by their names.
    private final Map<String, Path> files;

    private final VersionGraph versions = new VersionGraph();

    /// A script, with the parameters of the version that it leads to.
    public record Script(
            String extension,
            String fileName,
            String text,
            ControlFile control,
            boolean isUpdate) {}

    ExtensionFiles(String name, Path controlFile) {
        this.name = name;
        primary = parse(controlFile, null);
        files = isBundled() ? bundledScript() : ExtensionFolders.list(scriptFolder(controlFile));
        var prefix = name + "--";
        for (var file : files.keySet()) {
            if (file.startsWith(prefix) && file.endsWith(SCRIPT)) {
                var parts =
                        file.substring(prefix.length(), file.length() - SCRIPT.length())
                                .split("--", -1);
                if (parts.length == 1) {
                    versions.addInstallScript(parts[0]);
                } else if (parts.length == 2) {
                    versions.addUpdateScript(parts[0], parts[1]);
                }
            }
        }
    }

    /// Returns whether the paths name resources beside this class, and not files.
    private boolean isBundled() {
        return Extensions.BUNDLED.containsKey(name);
    }

    private Map<String, Path> bundledScript() {
        var file = name + "--" + Extensions.BUNDLED.get(name) + SCRIPT;
        return Map.of(file, Path.of(file));
    }

    /// As in PostgreSQL, a relative `directory` begins above a folder named `extension`.
    private Path scriptFolder(Path controlFile) {
        var folder = Objects.requireNonNull(controlFile.getParent());
        var directory = primary.directory();
        if (directory == null) {
            return folder;
        }
        return folder.endsWith(ExtensionFolders.SUBFOLDER)
                ? folder.resolveSibling(directory)
                : folder.resolve(directory);
    }

    public String name() {
        return name;
    }

    public VersionGraph versions() {
        return versions;
    }

    public ControlFile control() {
        return primary;
    }

    /// Returns the parameters of a version, which may have a secondary control file.
    public ControlFile control(String version) {
        var file = files.get(name + "--" + version + ".control");
        return file == null ? primary : parse(file, primary);
    }

    /// Reads a script that [#versions] has.
    ///
    /// @param from the version that the script updates; null for an installation
    public Script script(@Nullable String from, String version) {
        var fileName = name + "--" + (from == null ? "" : from + "--") + version + SCRIPT;
        var control = control(version);
        var text = read(Objects.requireNonNull(files.get(fileName)), control.encoding());
        return new Script(name, fileName, text, control, from != null);
    }

    private ControlFile parse(Path file, @Nullable ControlFile primary) {
        return ControlFile.parse(read(file, Encoding.UTF8), file, primary);
    }

    private static byte[] readResource(Path file) throws IOException {
        try (var in = ExtensionFiles.class.getResourceAsStream(file.toString())) {
            return Objects.requireNonNull(in).readAllBytes();
        }
    }

    private String read(Path file, Encoding encoding) {
        try {
            return encoding.decode(isBundled() ? readResource(file) : Files.readAllBytes(file));
        } catch (SqlException e) {
            throw e.withWhere("file \"" + file + "\"");
        } catch (IOException e) {
            throw new SqlException(
                    SqlState.IO_ERROR,
                    "could not read file \"%s\": %s".formatted(file, e.getClass().getSimpleName()));
        }
    }
}
