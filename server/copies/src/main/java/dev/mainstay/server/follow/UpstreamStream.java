package dev.mainstay.server.follow;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The downstream's end of a stream of entries. One thread uses it; gRPC's callbacks only queue.
///
/// The stream asks gRPC for a message only when it has handed one over. The others wait in HTTP/2's
/// window, so a node that applies slowly slows its upstream's sender down.
final class UpstreamStream implements ClientResponseObserver<byte[], byte[]>, AutoCloseable {

    private static final int MESSAGES_AHEAD = 8;
    private static final int SMALL_BYTES = 64 << 10;

    private final BlockingQueue<byte[]> messages = new ArrayBlockingQueue<>(MESSAGES_AHEAD + 1);
    private @Nullable ClientCallStreamObserver<byte[]> call;
    private int requested = 1;

    /// Why the stream has ended. Volatile: written by the event loop.
    private volatile @Nullable String failure;

    static UpstreamStream open(Channel channel, PullRequest first) {
        var stream = new UpstreamStream();
        ClientCalls.asyncBidiStreamingCall(
                channel.newCall(FollowProtocol.PULL, CallOptions.DEFAULT), stream);
        stream.call().onNext(first.encode());
        return stream;
    }

    private ClientCallStreamObserver<byte[]> call() {
        return Objects.requireNonNull(call);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<byte[]> started) {
        call = started;
        started.disableAutoRequestWithInitial(requested);
    }

    void report(PullRequest progress) {
        if (call().isReady()) {
            call().onNext(progress.encode());
        }
    }

    /// Returns the batches that have arrived, after waiting up to `millis` for the first one.
    List<EntryBatch> poll(long millis) throws IOException, InterruptedException {
        var batches = new ArrayList<EntryBatch>();
        int bytesMax = 0;
        var message = messages.poll(millis, TimeUnit.MILLISECONDS);
        for (; message != null && message.length > 0; message = messages.poll()) {
            batches.add(FollowProtocol.decode(message, EntryBatch::read));
            bytesMax = Math.max(bytesMax, message.length);
        }
        if (batches.isEmpty()) {
            if (failure != null) {
                throw new IOException(failure);
            }
            return batches;
        }
        requested -= batches.size();
        // Small batches share one sync of the disk. Large ones come one at a time.
        int more = (bytesMax < SMALL_BYTES ? MESSAGES_AHEAD : 1) - requested;
        if (more > 0) {
            requested += more;
            call().request(more);
        }
        return batches;
    }

    @Override
    public void onNext(byte[] message) {
        messages.add(message);
    }

    @Override
    public void onError(Throwable t) {
        failure = String.valueOf(t.getMessage());
        // An empty message wakes the reader.
        messages.add(new byte[0]);
    }

    @Override
    public void onCompleted() {
        onError(new IOException("the upstream has ended the stream"));
    }

    @Override
    public void close() {
        call().cancel("this node follows another", null);
    }
}
