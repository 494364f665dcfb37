package dev.mainstay.server.restore;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.Identity;
import dev.mainstay.server.group.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;

/// Creates the data directory for the first member of a new cluster that begins with data.
///
/// Everything is built in a subdirectory and moved into place at the end, the `bootstrap` file
/// last, so a node never starts from half of it.
public final class ClusterSeeding implements AutoCloseable {

    private final Path directory;
    private final Path staging;

    public ClusterSeeding(Path directory) throws IOException {
        this.directory = directory;
        staging = directory.resolve("founding");
        DurableFiles.deleteTree(staging);
        Files.createDirectories(staging);
    }

    /// Returns the path at which the caller must put the state. It does not exist yet.
    public Path image() {
        return staging.resolve("image");
    }

    public void finish(Bootstrap who) throws IOException, CannotStartException {
        who.write(staging);
        var identity = Identity.claim(staging);
        StoreDirectory.create(staging, identity.diskId()).adopt(image());
        var made = new ArrayList<Path>();
        try (var files = Files.list(staging)) {
            files.sorted(Comparator.comparingInt(ClusterSeeding::rank)).forEach(made::add);
        }
        for (var file : made) {
            Files.move(file, directory.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(directory);
        }
    }

    private static int rank(Path file) {
        return switch (file.getFileName().toString()) {
            case "bootstrap" -> 2;
            case "identity" -> 1;
            default -> 0;
        };
    }

    @Override
    public void close() throws IOException {
        DurableFiles.deleteTree(staging);
    }
}
