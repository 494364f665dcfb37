package dev.mainstay.server.kv;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Delays a call with the metadata `x-min-lsn` until this node has applied that LSN, as
/// `ha.min_lsn` does in SQL.
///
/// Clients only ever receive committed LSNs, so one read index is enough. An LSN that is still not
/// applied after it does not come from this cluster.
final class MinimumLsn implements ServerInterceptor {

    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("x-min-lsn", Metadata.ASCII_STRING_MARSHALLER);
    private static final Pattern LSN = Pattern.compile("(\\p{XDigit}{1,8})/(\\p{XDigit}{1,8})");

    private final Gateway gateway;
    private final Duration timeout;

    MinimumLsn(Gateway gateway, Duration timeout) {
        this.gateway = gateway;
        this.timeout = timeout;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        var text = metadata.get(KEY);
        if (text == null || text.isEmpty()) {
            return next.startCall(call, metadata);
        }
        var parts = LSN.matcher(text);
        if (!parts.matches()) {
            return refuse(
                    call,
                    Status.INVALID_ARGUMENT.withDescription(
                            "x-min-lsn must be a position such as 0/3F2A"));
        }
        long lsn = Long.parseLong(parts.group(1), 16) << 32 | Long.parseLong(parts.group(2), 16);
        if (isApplied(lsn)) {
            return startUnlessLost(lsn, call, metadata, next);
        }
        var limit = CallDeadline.ofCall(timeout);
        var held = new Held<Q>();
        var context = Context.current();
        Consumer<Readiness> resume =
                readiness -> {
                    try {
                        held.release(
                                isApplied(lsn)
                                        ? startUnlessLost(lsn, call, metadata, next)
                                        : refuse(call, why(readiness, limit)));
                    } catch (RuntimeException e) {
                        // Convert the exception to a status, as gRPC does when a service throws.
                        held.release(refuse(call, Status.fromThrowable(e)));
                    }
                };
        gateway.whenStrict(
                limit.deadline(), readiness -> context.run(() -> resume.accept(readiness)));
        return held;
    }

    private <Q, A> ServerCall.Listener<Q> startUnlessLost(
            long lsn, ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        return gateway.forks().atLsn(lsn) == null
                ? next.startCall(call, metadata)
                : refuse(
                        call,
                        Status.OUT_OF_RANGE.withDescription(
                                "x-min-lsn is not in the history of this cluster"));
    }

    private boolean isApplied(long lsn) {
        return Long.compareUnsigned(gateway.store().position().lsn(), lsn) >= 0;
    }

    private static Status why(Readiness readiness, CallDeadline limit) {
        return readiness instanceof Readiness.Ready
                ? Status.OUT_OF_RANGE.withDescription("x-min-lsn is a future position")
                : limit.error(readiness).status();
    }

    private static <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, Status why) {
        call.close(why, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /// Buffers a call's events until its service is started. There are few, since messages arrive
    /// only after the service requests them. Guarded by `this`.
    private static final class Held<Q> extends ServerCall.Listener<Q> {

        private final List<Consumer<ServerCall.Listener<Q>>> kept = new ArrayList<>();
        private ServerCall.@Nullable Listener<Q> service;

        synchronized void release(ServerCall.Listener<Q> started) {
            // Iterate by index, because delivering one event may add another.
            for (int i = 0; i < kept.size(); i++) {
                kept.get(i).accept(started);
            }
            kept.clear();
            service = started;
        }

        private synchronized void deliver(Consumer<ServerCall.Listener<Q>> event) {
            if (service == null) {
                kept.add(event);
            } else {
                event.accept(service);
            }
        }

        @Override
        public void onHalfClose() {
            deliver(ServerCall.Listener::onHalfClose);
        }

        @Override
        public void onCancel() {
            deliver(ServerCall.Listener::onCancel);
        }

        @Override
        public void onComplete() {
            deliver(ServerCall.Listener::onComplete);
        }

        @Override
        public void onReady() {
            deliver(ServerCall.Listener::onReady);
        }

        @Override
        public void onMessage(Q message) {
            deliver(listener -> listener.onMessage(message));
        }
    }
}
