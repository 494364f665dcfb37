package dev.mainstay.server.site;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.follow.PullParts;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.apply.Fence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the states that a node needs when another site has taken over from its history.
///
/// @param directory the node's data directory
public record ForkImages(Path directory, long cluster, Supplier<Store> store)
        implements PullParts.Images {

    private static final Logger LOG = LoggerFactory.getLogger(ForkImages.class);

    /// A checkpoint links the state's files, so it takes neither time nor space.
    private Path checkpoint() throws IOException {
        var image = directory.resolve("outgoing").resolve("fork");
        DurableFiles.deleteTree(image);
        var _ = store.get().writeCheckpoint(image);
        return image;
    }

    @Override
    public Path rewind(LogPosition fork) throws IOException {
        var image = checkpoint();
        // Only under a fence have the entries after the fork changed nothing.
        assert StateImage.setting(image, Fence.SETTING) != null : "no fence at " + fork;
        StateImage.rewind(image, fork.index().value(), fork.term());
        return image;
    }

    @Override
    public void saveDiverged() throws IOException {
        LOG.warn(
                "this node's history has parted from its primary's. Its data are kept in {}, which"
                        + " mainstay restore opens",
                saveCopy(0));
    }

    /// Writes the state as a backup into the data directory, and returns the file.
    ///
    /// @param reserveBytes the space that must stay free
    public Path saveCopy(long reserveBytes) throws IOException {
        var now = store.get();
        var file =
                directory.resolve(
                        "diverged-%d-%d.backup"
                                .formatted(Epochs.of(now).timeline(), now.position().index()));
        var image = checkpoint();
        try (var parts = Files.list(image)) {
            long needed = reserveBytes + parts.mapToLong(part -> part.toFile().length()).sum();
            if (Files.getFileStore(directory).getUsableSpace() < needed) {
                throw new IOException(
                        "a copy of the diverged data needs %d MB of free space"
                                .formatted((needed >> 20) + 1));
            }
            StateImage.writeBackup(image, cluster, file);
        } finally {
            DurableFiles.deleteTree(image);
        }
        return file;
    }

    /// Returns the newest backup that [#saveDiverged] has written.
    Optional<Path> newestDiverged() throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(
                            file -> file.getFileName().toString().matches("diverged-.*\\.backup"))
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()));
        }
    }
}
