package dev.mainstay.server.backup;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.group.ArchiveFork;
import dev.mainstay.server.group.EpochSettings;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.group.StoreFiles;
import dev.mainstay.statemachine.Digest;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.apply.Fence;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.MalformedBytesException;
import dev.mainstay.statemachine.mvcc.MetaRows;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.RocksSettings;
import dev.mainstay.statemachine.storage.StorageFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Operations on a directory that holds a whole state and is not in use by a node.
public final class StateImage {

    private static final long MB = 1 << 20;

    /// Small caches, for a single reader that is not urgent.
    static final RocksSettings SMALL = new RocksSettings(16 * MB, 8 * MB, 1024 * MB, 256, 2);

    /// The term of the first election. With a lower one, a voter would count as having no log, and
    /// no candidate with a log accepts its vote.
    private static final long FIRST_TERM = 1;

    private StateImage() {}

    /// Returns the backup header for a checkpoint.
    static BackupHeader describe(Path image, long cluster) throws IOException {
        var parts = new ArrayList<BackupHeader.Part>();
        try (var files = Files.list(image)) {
            for (var file : files.sorted().toList()) {
                parts.add(new BackupHeader.Part(file.getFileName().toString(), Files.size(file)));
            }
        }
        try (var store = openReadOnly(image)) {
            var at = store.position();
            return new BackupHeader(
                    cluster, at.index(), at.revision(), at.micros(), store.digest().state(), parts);
        }
    }

    /// Restores a backup into `directory` as the state of a new cluster.
    public static BackupHeader restore(Path backup, Path directory) throws IOException {
        Files.createDirectories(directory);
        return finishRestore(backup, BackupFile.unpack(backup, directory), directory);
    }

    /// Finishes a restore whose files are already in `directory`, and checks them against `header`.
    static BackupHeader finishRestore(Path backup, BackupHeader header, Path directory)
            throws IOException {
        var digest = prepareNewCluster(directory);
        if (digest.state() != header.digest()) {
            throw new IOException(
                    "the backup %s is damaged: its state does not match its digest"
                            .formatted(backup));
        }
        return header;
    }

    /// Verifies the state in `directory` against its digest, and prepares it as the start of a new
    /// cluster's log.
    ///
    /// The index continues, so an empty member finds no start of the log and fetches the state.
    /// Terms restart, like the new cluster's elections.
    public static Digest prepareNewCluster(Path directory) throws IOException {
        return prepareNewCluster(directory, true);
    }

    /// @param isFork false if the state is not from a Mainstay, and so has lost no commits of one
    static Digest prepareNewCluster(Path directory, boolean isFork) throws IOException {
        try (var store = open(directory)) {
            var digest = store.recomputeDigest();
            if (digest.state() != store.digest().state()) {
                throw new IOException("the state in " + directory + " is damaged");
            }
            byte[] archiveFork;
            byte[] fence;
            try (var view = store.openReadView()) {
                archiveFork = ArchiveFork.leaving(view, 0);
                fence = view.setting(Fence.SETTING);
            }
            if (isFork) {
                // This also lets a copy of a fenced primary take writes again.
                long now = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
                apply(
                        store,
                        new Command.Fork(nextId(store), store.position().revision(), now, fence));
            }
            // The new cluster begins a timeline of its own in the archive, even with the old id.
            putSetting(store, ArchiveFork.STATUS, null);
            putSetting(store, ArchiveFork.SETTING, archiveFork);
            store.advance(store.position().index() + 1, FIRST_TERM);
            var _ = store.flush();
            return digest;
        } catch (StorageFailure | MalformedBytesException e) {
            throw new IOException("the state in " + directory + " is damaged: " + e, e);
        }
    }

    /// Gives the state in `directory` an [origin][Epochs#origin] of its own. A new cluster with the
    /// old cluster's id needs one, or the old cluster's standby would apply its entries.
    public static void beginOrigin(Path directory) {
        try (var store = open(directory)) {
            putEpochs(store, Epochs.of(store).withOrigin(new SecureRandom().nextLong() | 1));
        }
    }

    /// Begins the epoch of the new cluster whose state is in `directory`.
    ///
    /// @param parent the id of the cluster that the state is from
    public static void beginEpoch(Path directory, long parent, NextEpoch next) throws IOException {
        try (var store = open(directory)) {
            Epochs epochs;
            try (var view = store.openReadView()) {
                epochs = next.after(view, parent);
            }
            putEpochs(store, epochs);
        }
    }

    private static void putEpochs(Store store, Epochs epochs) {
        EpochSettings.of(epochs)
                .forEach((name, text) ->
                        putSetting(
                                store,
                                name,
                                text.isEmpty() ? null : text.getBytes(StandardCharsets.UTF_8)));
        var _ = store.flush();
    }

    /// @param value null to remove the setting
    private static void putSetting(Store store, String name, byte @Nullable [] value) {
        byte[] old;
        try (var view = store.openReadView()) {
            old = view.setting(name);
        }
        if (Arrays.equals(old, value)) {
            return;
        }
        apply(
                store,
                new Command.PutSetting(
                        nextId(store), store.position().revision(), name, value, old));
    }

    /// The id must be new, although a state may be restored more than once.
    private static TxnId nextId(Store store) {
        return new TxnId(-1, store.position().index());
    }

    private static void apply(Store store, Command command) {
        var at = store.position();
        var encoded = List.of(ByteBuffer.wrap(CommandCodec.encode(command)));
        var _ = store.apply(at.index() + 1, at.term(), at.micros(), encoded, _ -> false);
    }

    /// Sets the log position of the state in `directory` back. The caller knows that the entries in
    /// between have changed nothing.
    public static void rewind(Path directory, long index, long term) {
        try (var bytes = ByteStore.open(directory, SMALL);
                var batch = bytes.newBatch()) {
            var metadata = new StateReader(bytes).metadata();
            var at = metadata.position();
            var earlier =
                    metadata.withPosition(
                            new Position(index, term, at.revision(), at.lsn(), at.micros()));
            batch.put(ColumnFamily.META, MetaRows.metadata(), earlier.encode());
            bytes.write(batch);
            bytes.flush();
        }
    }

    /// Writes the checkpoint in `image` durably as the backup `file`.
    public static void writeBackup(Path image, long cluster, Path file) throws IOException {
        var header = describe(image, cluster);
        var partial = file.resolveSibling(file.getFileName() + ".new");
        try (var channel =
                FileChannel.open(
                        partial,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            BackupFile.write(header, image, Channels.newOutputStream(channel));
            channel.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(partial);
            throw e;
        }
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(Objects.requireNonNull(file.getParent()));
    }

    /// Opens the state for writing.
    public static Store open(Path directory) {
        return StoreFiles.openPrivately(ByteStore.open(directory, SMALL));
    }

    /// Reads one replicated setting, and changes no file.
    public static byte @Nullable [] setting(Path image, String name) {
        try (var bytes = ByteStore.openReadOnly(image, SMALL)) {
            return new StateReader(bytes).setting(name);
        }
    }

    public static Store openReadOnly(Path image) {
        return StoreFiles.openPrivately(ByteStore.openReadOnly(image, SMALL));
    }
}
