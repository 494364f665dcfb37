package dev.mainstay.server.archive.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/// Tells a directory that will last from the mount point of a file system that is not mounted. What
/// this host's files do not say is taken to be in order.
///
/// @param configured a file in the format of `/etc/fstab`, with what should be mounted
/// @param units a directory with systemd's mount units, which say the same
/// @param mounted a file in the format of `configured`, with what is mounted
record MountTable(Path configured, Path units, Path mounted) {

    /// Memory, and the writable layer of a container.
    private static final Set<String> TRANSIENT = Set.of("tmpfs", "ramfs", "overlay");

    private static final Pattern WHERE = Pattern.compile("(?m)^\\h*Where\\h*=\\h*(.*?)/?\\h*$");

    static MountTable ofThisHost() {
        return new MountTable(
                Path.of("/etc/fstab"),
                Path.of("/etc/systemd/system"),
                Path.of("/proc/self/mounts"));
    }

    /// Throws if `directory` belongs on a file system that is not mounted.
    void requireMounted(Path directory) throws IOException {
        var problem = findUnmounted(directory);
        if (!problem.isEmpty()) {
            throw new IOException(problem);
        }
    }

    /// See [ArchiveFiles#risk]. An archive may be as transient as the data, as in a trial.
    String risk(Path archive, Path data) throws IOException {
        var unmounted = findUnmounted(archive);
        var type = typeOf(archive);
        return unmounted.isEmpty() && TRANSIENT.contains(type) && !TRANSIENT.contains(typeOf(data))
                ? "%s is on a file system of type %s: mount a volume there".formatted(archive, type)
                : unmounted;
    }

    private String findUnmounted(Path directory) throws IOException {
        var present = types(mounted);
        if (present.isEmpty()) {
            return "";
        }
        var expected = unitsByMountPoint();
        types(configured).keySet().forEach(point -> expected.put(point, configured));
        for (var at = withoutLinks(directory);
                at.getParent() != null && !present.containsKey(at.toString());
                at = at.getParent()) {
            var source = expected.get(at.toString());
            if (source != null) {
                return "%s is not mounted, although %s lists it".formatted(at, source);
            }
        }
        return "";
    }

    private String typeOf(Path directory) throws IOException {
        var present = types(mounted);
        for (var at = withoutLinks(directory.toAbsolutePath()); at != null; at = at.getParent()) {
            var type = present.get(at.toString());
            if (type != null) {
                return type;
            }
        }
        return "";
    }

    private static Path withoutLinks(Path path) throws IOException {
        return Files.exists(path)
                ? path.toRealPath()
                : withoutLinks(Objects.requireNonNull(path.getParent()))
                        .resolve(path.getFileName());
    }

    /// Returns the types of a table's file systems, by their mount points as they are written.
    /// Resolving those would hang at any dead mount.
    private static Map<String, String> types(Path table) throws IOException {
        var types = new HashMap<String, String>();
        for (var line : read(table).lines().toList()) {
            var fields = line.strip().split("\\s+", 4);
            if (fields.length >= 3 && !fields[0].startsWith("#")) {
                types.put(fields[1].replace("\\040", " ").replaceFirst("(?<=.)/+$", ""), fields[2]);
            }
        }
        return types;
    }

    private Map<String, Path> unitsByMountPoint() throws IOException {
        var found = new HashMap<String, Path>();
        if (Files.isReadable(units)) {
            try (var files = Files.newDirectoryStream(units, "*.mount")) {
                for (var file : files) {
                    WHERE.matcher(read(file)).results().forEach(at -> found.put(at.group(1), file));
                }
            }
        }
        return found;
    }

    private static String read(Path file) throws IOException {
        return Files.isReadable(file)
                ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                : "";
    }
}
