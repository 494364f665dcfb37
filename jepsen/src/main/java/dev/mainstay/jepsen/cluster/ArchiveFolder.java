package dev.mainstay.jepsen.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// The folder of a cluster's archive. The nodes reach the files through a symbolic link, so that
/// the archive can vanish like a lost mount, for all nodes at one moment.
public record ArchiveFolder(Path folder) {

    private static final Path FILES = Path.of("files");

    /// Creates an empty archive that is available.
    public static ArchiveFolder create(Path folder) throws IOException {
        Files.createDirectories(folder.resolve(FILES));
        var archive = new ArchiveFolder(folder.toAbsolutePath());
        archive.setAvailable(true);
        return archive;
    }

    /// Returns the value for `ha.archive` and `--archive`.
    public String url() {
        return "file://" + link();
    }

    public void setAvailable(boolean isAvailable) throws IOException {
        var next = folder.resolve("mount.new");
        Files.deleteIfExists(next);
        Files.createSymbolicLink(next, isAvailable ? FILES : Path.of("missing"));
        Files.move(next, link(), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path link() {
        return folder.resolve("mount");
    }
}
