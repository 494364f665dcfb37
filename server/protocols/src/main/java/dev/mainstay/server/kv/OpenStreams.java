package dev.mainstay.server.kv;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Tracks streaming calls, so that all can be ended at once without the help of their services.
final class OpenStreams {

    private final Set<Stream<?, ?>> streams = ConcurrentHashMap.newKeySet();

    /// Starts a call, and tracks it if it is a stream.
    <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (call.getMethodDescriptor().getType() == MethodType.UNARY) {
            return next.startCall(call, metadata);
        }
        var stream = new Stream<>(call);
        stream.service = next.startCall(stream, metadata);
        streams.add(stream);
        return stream.new Client();
    }

    /// Ends all streams with the given status. Any thread.
    void end(Status why, Executor eventLoop) {
        streams.forEach(stream -> eventLoop.execute(() -> stream.end(why)));
    }

    /// A stream as its service sees it. The service responds from its own threads, so whatever it
    /// sends after the stream was ended is dropped.
    private final class Stream<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};

        /// Guarded by `this`.
        private boolean isOver;

        private volatile boolean isEnded; // volatile: the service asks on its own threads

        Stream(ServerCall<Q, A> call) {
            super(call);
        }

        /// Runs on the event loop, like all events for the service.
        void end(Status why) {
            isEnded = true;
            if (closesNow(why, new Metadata())) {
                service.onCancel();
            }
        }

        private synchronized boolean closesNow(Status status, Metadata trailers) {
            if (isOver) {
                return false;
            }
            isOver = true;
            super.close(status, trailers);
            return true;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            var _ = closesNow(status, trailers);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!isOver) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!isOver) {
                super.sendMessage(message);
            }
        }

        @Override
        public boolean isCancelled() {
            return isEnded || super.isCancelled();
        }

        /// Passes the client's events on, and stops tracking the stream when it ends.
        private final class Client extends SimpleForwardingServerCallListener<Q> {

            Client() {
                super(service);
            }

            @Override
            public void onComplete() {
                streams.remove(Stream.this);
                super.onComplete();
            }

            @Override
            public void onCancel() {
                streams.remove(Stream.this);
                super.onCancel();
            }
        }
    }
}
