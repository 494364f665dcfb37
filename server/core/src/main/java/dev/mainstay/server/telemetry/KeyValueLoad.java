package dev.mainstay.server.telemetry;

import dev.mainstay.client.proto.WatchResponse;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.atomic.AtomicLong;

/// Counts what this node's clients do with keys, leases and watches, for the history of load.
/// Thread-safe.
public final class KeyValueLoad implements ServerInterceptor {

    private final AtomicLong keyRequests = new AtomicLong();
    private final AtomicLong leaseRequests = new AtomicLong();
    private final AtomicLong watchEvents = new AtomicLong();

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return switch (call.getMethodDescriptor().getServiceName()) {
            case "etcdserverpb.KV",
                    "mainstay.v1.Store",
                    "v3lockpb.Lock",
                    "v3electionpb.Election" -> {
                keyRequests.incrementAndGet();
                yield next.startCall(call, headers);
            }
            case "etcdserverpb.Lease" -> countingLeaseRequests(next.startCall(call, headers));
            case "etcdserverpb.Watch" -> next.startCall(countingEvents(call), headers);
            case null, default -> next.startCall(call, headers);
        };
    }

    /// Counts messages and not calls, because one stream carries many renewals.
    private <Q> ServerCall.Listener<Q> countingLeaseRequests(ServerCall.Listener<Q> listener) {
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onMessage(Q request) {
                leaseRequests.incrementAndGet();
                super.onMessage(request);
            }
        };
    }

    private <Q, A> ServerCall<Q, A> countingEvents(ServerCall<Q, A> call) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(A message) {
                if (message instanceof WatchResponse response) {
                    watchEvents.addAndGet(response.getEventsCount());
                }
                super.sendMessage(message);
            }
        };
    }

    public long keyRequests() {
        return keyRequests.get();
    }

    public long leaseRequests() {
        return leaseRequests.get();
    }

    public long watchEvents() {
        return watchEvents.get();
    }
}
