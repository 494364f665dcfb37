package dev.mainstay.server.kv.json;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Performs one gRPC call for an HTTP client. The service responds on any thread; the fields and
/// the reply belong to the connection's event loop.
final class JsonCall<Q, A> extends ClientCall.Listener<A> {

    /// A client that stops reading a large response for this long is disconnected, to make room for
    /// others.
    private static final Duration READING_PAUSE_MAX = Duration.ofSeconds(10);

    /// A stream may wait for its client indefinitely, since it holds only one message.
    private static final Duration FOREVER = Duration.ofDays(1_000);

    private final ClientCall<Q, A> call;
    private final ByteLimit unread;
    private final HttpReply reply;
    private final boolean isStream;
    private @Nullable A answer;

    /// Whether the stream's last message is still being written.
    private boolean isSending;

    /// The call's final status, if it arrived during that write.
    private @Nullable Status end;

    private JsonCall(
            ClientCall<Q, A> call,
            MethodDescriptor<Q, A> method,
            ByteLimit unread,
            HttpReply reply) {
        this.call = call;
        this.unread = unread;
        this.reply = reply;
        this.isStream = !method.getType().serverSendsOneMessage();
    }

    static <Q, A> void start(
            Channel services,
            MethodDescriptor<Q, A> method,
            Metadata headers,
            List<Message> requests,
            ByteLimit unread,
            HttpReply reply) {
        var call = services.newCall(method, CallOptions.DEFAULT);
        var listener = new JsonCall<>(call, method, unread, reply);
        reply.onHangUp(() -> call.cancel("the HTTP client has gone", null));
        call.start(listener, headers);
        // A unary call requests two messages, so that gRPC can verify that no second one follows.
        call.request(method.getType() == MethodType.UNARY ? 2 : 1);
        for (var request : requests) {
            @SuppressWarnings("unchecked") // Parsed as what the method takes.
            var message = (Q) request;
            call.sendMessage(message);
        }
        call.halfClose();
    }

    @Override
    public void onMessage(A message) {
        reply.loop().execute(() -> handleMessage(message));
    }

    private void handleMessage(A message) {
        if (!isStream) {
            answer = message;
            return;
        }
        reply.stream();
        // Request the next message only after this one is written, so that a slow client slows the
        // service.
        var result = (Message) message;
        isSending = true;
        if (LargeResponsePrinter.isFor(result)) {
            new LargeResponsePrinter(reply, "{\"result\":", result, "}\n", FOREVER)
                    .start(this::sent);
        } else {
            reply.line("{\"result\":" + JsonText.print(result) + "}", () -> sent(true));
        }
    }

    private void sent(boolean isWhole) {
        isSending = false;
        if (!isWhole) {
            reply.cut();
        } else if (end != null) {
            closed(end);
        } else {
            call.request(1);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        reply.loop().execute(() -> closed(status));
    }

    private void closed(Status status) {
        if (isSending && status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
            // The client does not read, and others need the memory.
            reply.cut();
        } else if (isSending) {
            end = status;
        } else if (!status.isOk()) {
            failed(status);
        } else if (isStream) {
            reply.stream();
            reply.end();
        } else if (answer != null) {
            answer((Message) answer);
        } else {
            failed(Status.INTERNAL.withDescription("the service did not answer"));
        }
    }

    private void answer(Message whole) {
        if (!LargeResponsePrinter.isFor(whole)) {
            reply.json(HttpStatusCodes.http(Status.Code.OK), JsonText.print(whole));
            return;
        }
        long bytes = whole.getSerializedSize();
        if (!unread.tryReserve(bytes)) {
            // On a timeout, clients retry reads, and do not assume that a write has failed.
            failed(Status.UNAVAILABLE.withDescription("etcdserver: request timed out"));
            return;
        }
        reply.begin();
        new LargeResponsePrinter(reply, "", whole, "", READING_PAUSE_MAX)
                .start(isWhole -> {
                    unread.release(bytes);
                    if (isWhole) {
                        reply.end();
                    } else {
                        reply.cut();
                    }
                });
    }

    private void failed(Status status) {
        if (!isStream) {
            reply.json(HttpStatusCodes.http(status.getCode()), HttpStatusCodes.body(status));
        } else if (reply.isStream()) {
            reply.line(HttpStatusCodes.line(status), () -> {});
            reply.end();
        } else {
            reply.json(HttpStatusCodes.http(status.getCode()), HttpStatusCodes.line(status) + "\n");
        }
    }
}
