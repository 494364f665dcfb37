package dev.mainstay.server.kv.watch;

import dev.mainstay.client.proto.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The server's end of a stream, as gRPC would show it: ready for one response whenever its client
/// has taken the last one.
final class FakeWire extends ServerCallStreamObserver<WatchResponse> {

    final List<WatchResponse> given = new ArrayList<>();
    @Nullable Throwable error;
    private boolean isReady;

    /// Lets the client read the pending response, and notifies the sender.
    void read() {
        isReady = true;
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    @Override
    public void onNext(WatchResponse response) {
        given.add(response);
        isReady = false;
    }

    @Override
    public void onError(Throwable thrown) {
        error = thrown;
    }

    @Override
    public void onCompleted() {}

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void request(int count) {}

    @Override
    public void disableAutoInboundFlowControl() {}
}
