package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.mainstay.client.proto.ResponseHeader;
import dev.mainstay.client.proto.SnapshotResponse;
import dev.mainstay.support.BlockOutputStream;
import dev.mainstay.support.MessageDigests;
import dev.mainstay.support.Threads;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Streams one snapshot to a client.
///
/// As in etcd, it is sent in blobs of 32 KiB, each with the number of remaining bytes, and the last
/// blob is the SHA-256 of all the others. It runs on its own thread, which waits while the client
/// does not read.
final class SnapshotStream {

    private static final int BLOB_BYTES = 32 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStream.class);

    private final SnapshotSource snapshots;
    private final ResponseHeaders headers;
    private final ServerCallStreamObserver<SnapshotResponse> call;

    /// Released whenever the client can take more, or is gone.
    private final Semaphore wake = new Semaphore(0);

    SnapshotStream(
            SnapshotSource snapshots,
            ResponseHeaders headers,
            ServerCallStreamObserver<SnapshotResponse> call) {
        this.snapshots = snapshots;
        this.headers = headers;
        this.call = call;
    }

    /// Must be called before the service's method returns.
    void start() {
        call.setOnReadyHandler(wake::release);
        call.setOnCancelHandler(wake::release);
        // A virtual thread would occupy its carrier while it reads all keys, and delay health
        // checks.
        Threads.platform("snapshot").start(this::run);
    }

    private void run() {
        boolean isAnswered = false;
        try {
            var made = snapshots.create();
            try {
                var blobs = new Blobs(headers.at(made.revision()), Files.size(made.file()));
                var _ = Files.copy(made.file(), blobs);
                blobs.sendChecksum();
            } finally {
                Files.deleteIfExists(made.file());
            }
            isAnswered = true;
            call.onCompleted();
        } catch (IOException e) {
            isAnswered = call.isCancelled();
            if (!isAnswered) {
                LOG.warn("a snapshot could not be made: {}", e.toString());
            }
        } finally {
            if (!isAnswered) {
                call.onError(EtcdError.INTERNAL.asRuntimeException());
            }
        }
    }

    /// Splits the file into messages. Throws when the client is gone.
    private final class Blobs extends BlockOutputStream {

        private final ResponseHeader header;
        private final MessageDigest digest = MessageDigests.sha256();
        private byte[] blob = new byte[BLOB_BYTES];
        private int filled;
        private long remaining;

        Blobs(ResponseHeader header, long bytes) {
            this.header = header;
            this.remaining = bytes;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int from = offset;
            int end = offset + length;
            while (from < end) {
                int count = Math.min(end - from, BLOB_BYTES - filled);
                System.arraycopy(bytes, from, blob, filled, count);
                from += count;
                filled += count;
                if (filled == BLOB_BYTES) {
                    sendBlob();
                }
            }
        }

        private void sendBlob() throws IOException {
            var bytes = filled == BLOB_BYTES ? blob : Arrays.copyOf(blob, filled);
            digest.update(bytes);
            remaining -= bytes.length;
            blob = new byte[BLOB_BYTES];
            filled = 0;
            send(UnsafeByteOperations.unsafeWrap(bytes));
        }

        void sendChecksum() throws IOException {
            if (filled > 0) {
                sendBlob();
            }
            assert remaining == 0 : remaining + " bytes of the image were not written";
            send(UnsafeByteOperations.unsafeWrap(digest.digest()));
        }

        private void send(ByteString bytes) throws IOException {
            while (!call.isReady() && !call.isCancelled()) {
                wake.acquireUninterruptibly();
            }
            if (call.isCancelled()) {
                throw new IOException("the client is gone");
            }
            var part =
                    SnapshotResponse.newBuilder()
                            .setHeader(header)
                            .setRemainingBytes(remaining)
                            .setBlob(bytes)
                            .build();
            if (!UnaryReply.trySend(call, part)) {
                throw new IOException("the call was ended");
            }
        }
    }
}
