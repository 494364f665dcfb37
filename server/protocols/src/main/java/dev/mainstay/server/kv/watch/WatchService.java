package dev.mainstay.server.kv.watch;

import dev.mainstay.client.proto.WatchGrpc;
import dev.mainstay.client.proto.WatchRequest;
import dev.mainstay.client.proto.WatchResponse;
import dev.mainstay.server.gateway.Gateway;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/// etcd's Watch service. Bind it to a server; close it after the server stopped taking calls.
///
/// Calls arrive on gRPC's threads and are passed on at once: nothing here blocks.
public final class WatchService implements BindableService, AutoCloseable {

    private static final Metadata.Key<String> NEEDS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Boolean> NEEDS_LEADER_CONTEXT =
            Context.keyWithDefault("hasleader", false);
    private static final Context.Key<Runnable> HANG_UP_CONTEXT =
            Context.keyWithDefault("hang-up", () -> {});

    private final Gateway gateway;
    private final WatchSettings settings;
    private final WatchDispatcher dispatcher;
    private final Consumer<Attributes> hangUp;
    private final OutboxBudget budget;
    private final TransportBudget wireRoom;

    /// @param hangUp ends the connection of a call with these attributes, if it has one
    public WatchService(Gateway gateway, WatchSettings settings, Consumer<Attributes> hangUp) {
        this.gateway = gateway;
        this.settings = settings;
        this.hangUp = hangUp;
        budget = new OutboxBudget(settings.allStreamsBytesMax());
        wireRoom =
                new TransportBudget(
                        settings.wireBytesMax(), settings.patience(), gateway.eventLoop());
        dispatcher = new WatchDispatcher(gateway, settings);
        dispatcher.start();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerInterceptors.intercept(new Calls(), new CallContext());
    }

    /// Ends all streams.
    @Override
    public void close() {
        dispatcher.close();
    }

    private StreamObserver<WatchRequest> open(ServerCallStreamObserver<WatchResponse> wire) {
        var outbox = new Outbox(budget, settings.streamBytesMax(), settings.responseBytesMax());
        var call = new Call(wire, outbox);
        wire.disableAutoRequest();
        // Report ready only when the buffer is empty.
        wire.setOnReadyThreshold(1);
        wire.setOnReadyHandler(call.sender::wake);
        wire.setOnCancelHandler(call::abandon);
        // A call that the server closed, as after a refused message, gets no cancel event.
        wire.setOnCloseHandler(call::abandon);
        dispatcher.post(() -> dispatcher.open(call.stream));
        dispatcher.endIfOver(call.stream);
        return call;
    }

    /// One stream's requests, on gRPC's threads.
    private final class Call implements StreamObserver<WatchRequest> {
        private final WatchSender sender;
        private final WatchStream stream;

        Call(ServerCallStreamObserver<WatchResponse> wire, Outbox outbox) {
            sender =
                    new WatchSender(
                            wire,
                            HANG_UP_CONTEXT.get(),
                            wireRoom,
                            outbox,
                            dispatcher.responses(),
                            settings,
                            gateway.eventLoop(),
                            this::relieved);
            stream = new WatchStream(outbox, sender, NEEDS_LEADER_CONTEXT.get());
        }

        @Override
        public void onNext(WatchRequest request) {
            dispatcher.post(() -> dispatcher.handle(stream, request));
        }

        /// As in etcd, a client that has no more requests still gets its events.
        @Override
        public void onCompleted() {}

        @Override
        public void onError(Throwable thrown) {
            abandon();
        }

        private void abandon() {
            sender.abandon();
            dispatcher.post(() -> dispatcher.forget(stream));
        }

        private void relieved() {
            dispatcher.post(() -> dispatcher.relieved(stream));
        }
    }

    private final class Calls extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
            return open((ServerCallStreamObserver<WatchResponse>) answers);
        }
    }

    /// Passes the call's `hasleader` flag and a way to close its connection to the service.
    private final class CallContext implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            boolean isWanted = "true".equals(headers.get(NEEDS_LEADER));
            Runnable end = () -> hangUp.accept(call.getAttributes());
            var context =
                    Context.current()
                            .withValues(NEEDS_LEADER_CONTEXT, isWanted, HANG_UP_CONTEXT, end);
            return Contexts.interceptCall(context, call, headers, next);
        }
    }
}
