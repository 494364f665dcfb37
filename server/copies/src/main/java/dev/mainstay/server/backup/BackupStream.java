package dev.mainstay.server.backup;

import com.google.protobuf.UnsafeByteOperations;
import dev.mainstay.client.proto.SnapshotResponse;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.statemachine.storage.StorageFailure;
import dev.mainstay.support.BackgroundPacer;
import dev.mainstay.support.BlockOutputStream;
import dev.mainstay.support.Threads;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends one backup to a client, on a thread of its own that blocks while the client does not read.
final class BackupStream {

    private static final Logger LOG = LoggerFactory.getLogger(BackupStream.class);
    private static final int BLOB_BYTES = 1 << 18;

    private final LiveState store;
    private final long cluster;
    private final Path image;
    private final ServerCallStreamObserver<SnapshotResponse> call;

    /// Released whenever the client can take more, or is gone.
    private final Semaphore wake = new Semaphore(0);

    BackupStream(
            LiveState store,
            long cluster,
            Path scratch,
            ServerCallStreamObserver<SnapshotResponse> call) {
        this.store = store;
        this.cluster = cluster;
        this.image = scratch.resolve("backup-" + UUID.randomUUID());
        this.call = call;
    }

    /// Must be called before the service's method returns.
    void start() {
        call.setOnReadyHandler(wake::release);
        call.setOnCancelHandler(wake::release);
        Threads.platform("backup").start(this::run);
    }

    private void run() {
        try {
            send();
        } catch (IOException | StorageFailure | IllegalStateException e) {
            if (!call.isCancelled()) {
                LOG.warn("a backup could not be made: {}", e.toString());
                call.onError(
                        Status.INTERNAL
                                .withDescription("the backup could not be made: " + e.getMessage())
                                .asRuntimeException());
            }
        } finally {
            delete();
        }
    }

    private void send() throws IOException {
        var _ = store.get().writeCheckpoint(image);
        var header = StateImage.describe(image, cluster);
        LOG.info("sends a backup of log index {}, {} bytes", header.index(), header.bytes());
        var blobs = new Blobs(BackupFile.length(header));
        var out = new BufferedOutputStream(blobs, BLOB_BYTES);
        BackupFile.write(header, image, out);
        out.flush();
        call.onCompleted();
    }

    private void delete() {
        try {
            DurableFiles.deleteTree(image);
        } catch (IOException e) {
            LOG.warn("the image of a backup is left until the next start: {}", e.toString());
        }
    }

    /// Sends each write as messages. Fails when the client is gone.
    private final class Blobs extends BlockOutputStream {

        private long remaining;

        Blobs(long bytes) {
            remaining = bytes;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int from = offset; from < offset + length; from += BLOB_BYTES) {
                send(Arrays.copyOfRange(bytes, from, Math.min(offset + length, from + BLOB_BYTES)));
            }
        }

        private void send(byte[] blob) throws IOException {
            BackgroundPacer.pace();
            while (!call.isReady() && !call.isCancelled()) {
                wake.acquireUninterruptibly();
            }
            if (call.isCancelled()) {
                throw new IOException("the client is gone");
            }
            remaining -= blob.length;
            call.onNext(
                    SnapshotResponse.newBuilder()
                            .setRemainingBytes(remaining)
                            .setBlob(UnsafeByteOperations.unsafeWrap(blob))
                            .build());
        }
    }
}
