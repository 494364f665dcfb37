package dev.mainstay.sql.extension;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Extensions;
import dev.mainstay.sql.service.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The folders in which this node looks for control files.
///
/// **A name from SQL never becomes part of a path.** It is only compared with the names that a
/// folder lists, so no name can lead to a file elsewhere.
public final class ExtensionFolders {

    /// The key in [Cluster#nodeSettings] of the absolute folders, which colons separate.
    public static final String SETTING = "extension_control_path";

    /// The subfolder in which PostgreSQL's installations keep their control files.
    static final String SUBFOLDER = "extension";

    private static final String SUFFIX = ".control";

    /// The primary control files by their extensions. Of two with one name the earlier folder's
    /// counts.
    private final SortedMap<String, Path> controlFiles = new TreeMap<>();

    public ExtensionFolders(Cluster cluster) {
        Extensions.BUNDLED.keySet().forEach(name -> controlFiles.put(name, Path.of(name + SUFFIX)));
        for (var folder : cluster.nodeSettings().getOrDefault(SETTING, "").split(":", -1)) {
            if (!folder.isEmpty()) {
                add(Path.of(folder));
                add(Path.of(folder, SUBFOLDER));
            }
        }
    }

    private void add(Path folder) {
        list(folder)
                .forEach((name, file) -> {
                    var extension =
                            name.endsWith(SUFFIX)
                                    ? name.substring(0, name.length() - SUFFIX.length())
                                    : "";
                    if (fault(extension) == null) {
                        controlFiles.putIfAbsent(extension, file);
                    }
                });
    }

    /// Returns a folder's entries by their names; none if there is no such folder.
    static SortedMap<String, Path> list(Path folder) {
        var found = new TreeMap<String, Path>();
        if (!Files.isDirectory(folder)) {
            return found;
        }
        try (var files = Files.list(folder)) {
            files.forEach(file -> found.put(file.getFileName().toString(), file));
        } catch (IOException | UncheckedIOException e) {
            throw new SqlException(
                    SqlState.IO_ERROR,
                    "could not read directory \"%s\": %s"
                            .formatted(folder, e.getClass().getSimpleName()));
        }
        return found;
    }

    public List<String> names() {
        return List.copyOf(controlFiles.keySet());
    }

    /// Returns the files of an extension, or throws 0A000.
    public ExtensionFiles get(String name) {
        checkName(name, "extension name", "Extension");
        var file = controlFiles.get(name);
        if (file == null) {
            throw SqlErrors.notSupported("extension \"" + name + "\" is not available")
                    .withHint(
                            "pg_available_extensions lists those that are. The node setting"
                                    + " extensions.path adds extensions that are written in SQL.");
        }
        return new ExtensionFiles(name, file);
    }

    public static void checkVersion(String version) {
        checkName(version, "extension version name", "Version");
    }

    private static void checkName(String name, String what, String subject) {
        var fault = fault(name);
        if (fault != null) {
            throw SqlErrors.invalidParameter("invalid %s: \"%s\"".formatted(what, name))
                    .withDetail(subject + " names must not " + fault + ".");
        }
    }

    private static @Nullable String fault(String name) {
        if (name.isEmpty()) {
            return "be empty";
        }
        if (name.contains("--")) {
            return "contain \"--\"";
        }
        if (name.startsWith("-") || name.endsWith("-")) {
            return "begin or end with \"-\"";
        }
        return name.contains("/") ? "contain directory separator characters" : null;
    }
}
