package dev.mainstay.server.archive.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/// Tells an empty directory from the mount point of a file system that is not mounted.
///
/// @param configured a file in the format of `/etc/fstab`, with what should be mounted
/// @param mounted a file in the same format, with what is mounted
record MountTable(Path configured, Path mounted) {

    static MountTable ofThisHost() {
        return new MountTable(Path.of("/etc/fstab"), Path.of("/proc/self/mounts"));
    }

    /// Throws if `directory` belongs on a file system that is not mounted. Without both files
    /// nothing is known, and nothing is thrown.
    void requireMounted(Path directory) throws IOException {
        if (!Files.isReadable(configured) || !Files.isReadable(mounted)) {
            return;
        }
        var real = withoutLinks(directory);
        var expected = mountPoints(configured);
        var present = mountPoints(mounted);
        for (var at = real; at.getParent() != null && !present.contains(at); at = at.getParent()) {
            if (expected.contains(at)) {
                throw new IOException(
                        "%s is not mounted, although %s lists it".formatted(at, configured));
            }
        }
    }

    private static Path withoutLinks(Path path) throws IOException {
        return Files.exists(path)
                ? path.toRealPath()
                : withoutLinks(Objects.requireNonNull(path.getParent()))
                        .resolve(path.getFileName());
    }

    /// Returns the paths as they are written. Resolving them would hang at any dead mount.
    private static Set<Path> mountPoints(Path table) throws IOException {
        var points = new HashSet<Path>();
        var text = new String(Files.readAllBytes(table), StandardCharsets.UTF_8);
        for (var line : text.lines().toList()) {
            var fields = line.strip().split("\\s+", 3);
            try {
                if (fields.length == 3 && !fields[0].startsWith("#")) {
                    points.add(Path.of(fields[1].replace("\\040", " ")));
                }
            } catch (InvalidPathException _) {
                // An archive cannot be below a path that this locale cannot spell.
            }
        }
        return points;
    }
}
