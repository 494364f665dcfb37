package dev.mainstay.server.backup;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.group.Epoch;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// The data with which a new cluster begins.
public interface InitialState {

    /// Throws if the source of the data is damaged, before anything is written.
    default void check() throws IOException {}

    /// Writes the state into the directory `image`, which does not exist yet.
    void writeTo(Path image) throws IOException;

    /// Returns this state for a cluster that may have the id of the cluster that the state is from.
    default InitialState withOwnOrigin() {
        return image -> {
            writeTo(image);
            StateImage.beginOrigin(image);
        };
    }

    /// Returns this state for a cluster that knows the cluster that the state is from.
    default InitialState madeFrom(long cluster, NextEpoch next) {
        return image -> {
            writeTo(image);
            StateImage.beginEpoch(image, cluster, next);
        };
    }

    /// Returns the state in a file that [BackupSource] reads.
    static InitialState ofBackup(Path file) {
        return ofBackup(file, NextEpoch.ofNewDatabase(Epoch.Cause.COPY));
    }

    /// @param next is not asked for a snapshot of etcd, which has no history
    static InitialState ofBackup(Path file, NextEpoch next) {
        return new InitialState() {
            @Override
            public void check() throws IOException {
                var _ = BackupSource.check(file);
            }

            @Override
            public void writeTo(Path image) throws IOException {
                var parent = BackupSource.restore(file, image);
                if (parent.isPresent()) {
                    StateImage.beginEpoch(image, parent.getAsLong(), next);
                }
            }
        };
    }

    /// Returns a copy of the state that another member of the new cluster has got.
    static InitialState copyOf(Path state) {
        return image -> {
            Files.createDirectories(image);
            try (var files = Files.list(state)) {
                for (var file : files.toList()) {
                    var copy = Files.copy(file, image.resolve(file.getFileName()));
                    try (var channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                        channel.force(true);
                    }
                }
            }
            DurableFiles.syncDirectory(image);
        };
    }
}
