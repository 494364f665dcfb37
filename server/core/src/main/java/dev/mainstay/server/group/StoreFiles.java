package dev.mainstay.server.group;

import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.telemetry.FileHandles;
import dev.mainstay.statemachine.LeaseListener;
import dev.mainstay.statemachine.MvccStore;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.StoreSettings;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.MalformedBytesException;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.RocksSettings;
import dev.mainstay.statemachine.storage.StorageFailure;
import java.io.IOException;
import java.nio.file.Path;

/// Opens the node's RocksDB store, and verifies received checkpoints.
public final class StoreFiles implements GroupStateMachine.StoreOpener {

    private final RocksSettings settings;
    private final ChangeFeed feed;
    private final LeaseListener leases;
    private Inspection inspection = _ -> {};

    /// A further check of a checkpoint that is about to replace the state.
    public interface Inspection {
        void check(Store checkpoint) throws IOException;
    }

    public StoreFiles(NodeConfig.Storage storage, ChangeFeed feed, LeaseListener leases) {
        this(settings(storage), feed, leases);
    }

    public StoreFiles(RocksSettings settings, ChangeFeed feed, LeaseListener leases) {
        this.settings = settings;
        this.feed = feed;
        this.leases = leases;
    }

    /// Sets the inspection. Call this before the first use.
    public StoreFiles inspecting(Inspection further) {
        inspection = further;
        return this;
    }

    private static RocksSettings settings(NodeConfig.Storage storage) {
        // The write buffers are charged to the cache.
        return new RocksSettings(
                storage.blockCacheBytes() + storage.writeBufferBytes(),
                storage.writeBufferBytes(),
                storage.writeRateBytes(),
                FileHandles.OF_PROCESS.storeFilesMax(),
                storage.backgroundJobs(),
                false,
                storage.bypassesCaches());
    }

    @Override
    public Store open(Path directory, Runnable onClosed) {
        return MvccStore.open(
                ByteStore.open(directory, settings, onClosed), feed, StoreSettings.DEFAULT, leases);
    }

    @Override
    public Position verify(Path image) throws IOException {
        try {
            return check(image);
        } catch (StorageFailure | MalformedBytesException e) {
            // The sender's disk is at fault, so this node need not halt.
            throw new IOException("the checkpoint is damaged: " + e.getMessage(), e);
        }
    }

    private Position check(Path image) throws IOException {
        var bytes = ByteStore.openReadOnly(image, settings);
        try (var store = openPrivately(bytes)) {
            bytes.verify();
            var kept = store.digest();
            var computed = store.recomputeDigest();
            if (kept.state() != computed.state()) {
                throw new IOException(
                        "the checkpoint does not match its own digest at log index "
                                + kept.index());
            }
            inspection.check(store);
            return store.position();
        }
    }

    /// Opens a state with a feed of its own, which no watcher sees. Closes `bytes` if that fails.
    public static Store openPrivately(ByteStore bytes) {
        try {
            return MvccStore.open(bytes, new ChangeFeed(1), StoreSettings.DEFAULT);
        } catch (RuntimeException e) {
            bytes.close();
            throw e;
        }
    }
}
