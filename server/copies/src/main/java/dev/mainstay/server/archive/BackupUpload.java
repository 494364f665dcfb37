package dev.mainstay.server.archive;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.folder.BackupManifest.StateFile;
import dev.mainstay.server.archive.folder.BaseBackup;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes base backups of this member's state, and uploads the files that the archive lacks. Belongs
/// to the [MemberArchiver]'s thread.
///
/// A file that the archive has is read back before it is reused. Otherwise one damaged file would
/// spoil every base backup for as long as RocksDB keeps that file.
///
/// A name is used only if a confirmed manifest lists it, or if it is of the current generation. The
/// [ArchivePruner]'s deletion of any other name may still be on its way. A manifest is confirmed if
/// it was in the archive while its request stood, so that no pruner can have missed it.
///
/// The checkpoint's hard links keep files that RocksDB has replaced since. So the upload gives up
/// when the disk is nearly full.
final class BackupUpload {
    private static final Logger LOG = LoggerFactory.getLogger(BackupUpload.class);
    private static final int BUFFER_BYTES = 256 << 10;

    private final Gateway gateway;
    private final ArchiveState state;
    private final Path image;
    private final long bytesPerSecond;

    /// The hashes of the last base backup's files, which saves reading those that RocksDB has kept.
    private Map<FileIdentity, String> hashes = Map.of();

    /// Identifies an unchanged file. The timeline matters because the hash depends on its key.
    private record FileIdentity(
            String timeline, String name, @Nullable Object inode, long bytes, FileTime modified) {}

    BackupUpload(Gateway gateway, ArchiveState state, NodeConfig config) {
        this.gateway = gateway;
        this.state = state;
        image = scratch(config);
        bytesPerSecond = config.raft().checkpointRateBytes();
    }

    /// Returns the directory of the checkpoint during an upload.
    static Path scratch(NodeConfig config) {
        return config.directory().resolve("archiving");
    }

    void run(ArchiveFolder timeline, long request, TransferMonitor monitor) throws IOException {
        state.awaitStrict();
        requireWanted(request);
        DurableFiles.deleteTree(image);
        try {
            var _ = gateway.store().writeCheckpoint(image);
            List<Path> paths;
            try (var listed = Files.list(image)) {
                paths = listed.sorted().toList();
            }
            StateDigest digest;
            try (var store = StateImage.openReadOnly(image)) {
                digest = StateDigest.of(store);
            }
            var paced = new PacedTransfer(bytesPerSecond, monitor, () -> requireWanted(request));
            var files = upload(timeline, paths, paced);
            var backup = new BaseBackup(digest.point());
            state.markUnconfirmed(timeline, backup);
            // Nothing is pruned while the request stands, so the reused files are still there.
            state.awaitStrict();
            requireWanted(request);
            var _ =
                    timeline.write(
                            new BackupManifest(digest, gateway.status().self().name(), files));
            confirm(timeline, backup, request);
            LOG.info("has archived the base backup {}", timeline.path(backup.name()));
        } finally {
            DurableFiles.deleteTree(image);
        }
    }

    /// A failure is only logged, because the leader replaces an unconfirmed base backup.
    private void confirm(ArchiveFolder timeline, BaseBackup backup, long request) {
        try {
            state.awaitStrict();
            requireWanted(request);
            state.confirm(timeline, backup);
        } catch (IOException e) {
            LOG.info(
                    "the leader will replace the base backup {}, which may lack files: {}",
                    backup.name(),
                    ArchiveTask.describe(e));
        }
    }

    private List<StateFile> upload(ArchiveFolder timeline, List<Path> paths, PacedTransfer monitor)
            throws IOException {
        var archived = new HashSet<>(timeline.contents().keySet());
        var listed = listedNames(timeline);
        long generation = state.generation();
        UnaryOperator<String> storedName =
                hash ->
                        listed.getOrDefault(
                                ArchiveFiles.contentPart(hash),
                                ArchiveFiles.inGeneration(hash, generation));
        var known = new HashMap<FileIdentity, String>();
        var files = new ArrayList<StateFile>();
        for (var path : paths) {
            var name = path.getFileName().toString();
            var attributes = Files.readAttributes(path, BasicFileAttributes.class);
            var identity =
                    new FileIdentity(
                            timeline.name(),
                            name,
                            attributes.fileKey(),
                            attributes.size(),
                            attributes.lastModifiedTime());
            // Only table files never change.
            var hash = name.endsWith(".sst") ? hashes.get(identity) : null;
            if (hash == null || !archived.contains(storedName.apply(hash))) {
                hash = timeline.files().nameOf(timeline.name(), out -> copy(path, out, monitor));
            }
            var file = new StateFile(name, attributes.size(), storedName.apply(hash));
            var stored = timeline.path(file.storedName());
            if (archived.add(file.hash()) || !isWhole(timeline, stored, monitor)) {
                timeline.files().write(stored, out -> copy(path, out, monitor));
            }
            known.put(identity, hash);
            files.add(file);
        }
        hashes = known;
        return files;
    }

    /// Returns the names in the confirmed manifests, by the part that their content gives.
    private Map<String, String> listedNames(ArchiveFolder timeline) throws IOException {
        var names = new HashMap<String, String>();
        for (var backup : timeline.backups()) {
            if (!state.isConfirmed(timeline, backup)) {
                continue;
            }
            try {
                for (var file : timeline.read(backup).files()) {
                    names.put(ArchiveFiles.contentPart(file.hash()), file.hash());
                }
            } catch (DamagedFileException
                    | NoSuchFileException
                    | ArchiveFiles.WrongKeyException e) {
                LOG.debug("reuses no file of {}", backup.name(), e);
            }
        }
        return names;
    }

    /// Counts a file that cannot be read as damaged, because a second upload does no harm.
    private static boolean isWhole(ArchiveFolder timeline, String name, PacedTransfer monitor)
            throws IOException {
        try {
            timeline.files().checkContent(name, monitor);
            return true;
        } catch (IOException e) {
            if (monitor.isEnded()) {
                throw e;
            }
            LOG.warn("uploads {} again: {}", name, ArchiveTask.describe(e));
            return false;
        }
    }

    private static void copy(Path file, OutputStream out, TransferMonitor monitor)
            throws IOException {
        try (var in = Files.newInputStream(file)) {
            var buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                out.write(buffer, 0, count);
                monitor.transferred(count);
            }
        }
    }

    private void requireWanted(long request) throws IOException {
        var asked = state.status().backup();
        if (!asked.isPending() || asked.request() != request) {
            throw new IOException("the leader has withdrawn its request");
        }
        if (gateway.isDiskFull()) {
            throw new IOException("this member's disk is nearly full");
        }
        if (gateway.isDiverged()) {
            throw new IOException("this member's data differs from the others'");
        }
    }
}
