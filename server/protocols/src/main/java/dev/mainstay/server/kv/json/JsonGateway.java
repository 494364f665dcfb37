package dev.mainstay.server.kv.json;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Credentials;
import dev.mainstay.server.security.Right;
import dev.mainstay.server.security.ThrottledAudit;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.Serial;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves HTTP/1.1 on the gRPC port: etcd's services as JSON, and the version, health and metrics
/// pages. Runs on the connections' event loops and keeps no state between requests.
public final class JsonGateway {

    private static final Logger LOG = LoggerFactory.getLogger(JsonGateway.class);

    private static final String VERSION = "{\"etcdserver\":\"3.5.21\",\"etcdcluster\":\"3.5.0\"}";
    static final Set<String> PAGES = Set.of("/version", "/health", "/livez", "/readyz", "/metrics");
    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(5);

    /// The most messages in the body of a client-streaming call.
    private static final int MESSAGES_MAX = 1_000;

    private static final int BODY_BYTES_MIN = 5 << 20;

    private final Channel services;
    private final Gateway gateway;
    private final Supplier<String> metrics;
    private final int messageBytesMax;
    private final AccessControl access;
    private final ThrottledAudit audit = new ThrottledAudit();

    /// Limits unread responses. The size matches gRPC's limit, so that the largest response fits.
    private final ByteLimit unread = new ByteLimit(48L << 20);

    /// Limits request bodies, which are in native memory.
    private final ByteLimit bodies = new ByteLimit(32L << 20);

    /// @param services a channel to this node's etcd services, ideally in process and on the
    ///   calling thread
    /// @param metrics supplies Prometheus' text format; may block briefly
    /// @param messageBytesMax the size limit of one request, as over gRPC
    public JsonGateway(
            Channel services,
            Gateway gateway,
            Supplier<String> metrics,
            int messageBytesMax,
            AccessControl access) {
        this.access = access;
        this.services = services;
        this.gateway = gateway;
        this.metrics = metrics;
        this.messageBytesMax = messageBytesMax;
    }

    ByteLimit bodies() {
        return bodies;
    }

    /// Returns the size limit of a body. It holds the largest message as base64, and leaves room
    /// for oversized values to get etcd's own error.
    int bodyBytesMax() {
        return Math.max(BODY_BYTES_MIN, messageBytesMax / 2 * 3);
    }

    /// Handles a request. It has finished reading `request` when it returns.
    void answer(FullHttpRequest request, HttpReply reply) {
        var uri = request.uri();
        int mark = uri.indexOf('?');
        var path = mark < 0 ? uri : uri.substring(0, mark);
        var credentials =
                reply.credentials(request.headers(), access.source(request.headers()::get));
        if (PAGES.contains(path)) {
            if (request.method().equals(HttpMethod.GET)) {
                show(path, uri.substring(path.length()), credentials, reply);
            } else {
                reply.text(HttpResponseStatus.METHOD_NOT_ALLOWED);
            }
            return;
        }
        var method = JsonRoutes.find(path);
        if (method == null) {
            reply.text(HttpResponseStatus.NOT_FOUND);
        } else if (!request.method().equals(HttpMethod.POST)) {
            reply.text(HttpResponseStatus.METHOD_NOT_ALLOWED);
        } else {
            call(method, request, credentials, reply);
        }
    }

    private void show(String page, String question, Credentials credentials, HttpReply reply) {
        if (Right.ofPage(page) != Right.HEALTH) {
            assert page.equals("/metrics") : page;
            Threads.virtual("metrics").start(() -> showMetrics(page, credentials, reply));
            return;
        }
        switch (page) {
            case "/version" -> reply.json(HttpResponseStatus.OK, VERSION);
            case "/livez" -> new Probe(reply, true).healthy();
            case "/readyz" -> health(question, true, new Probe(reply, true));
            default -> {
                boolean isWritable = !gateway.isDiskFull() || question.contains("exclude=NOSPACE");
                health(question, isWritable, new Probe(reply, false));
            }
        }
    }

    private void showMetrics(String page, Credentials credentials, HttpReply reply)
            throws InterruptedException {
        try {
            var caller = access.identifyWithPassword(credentials);
            var refusal = access.refusal(caller, Right.ofPage(page));
            if (refusal != null) {
                audit.refused(
                        "etcd", caller.name(), credentials.host(), page + ": " + refusal.message());
                var status =
                        refusal.asksForLogin()
                                ? HttpResponseStatus.UNAUTHORIZED
                                : HttpResponseStatus.FORBIDDEN;
                reply.loop().execute(() -> reply.text(status, refusal.message() + "\n"));
                return;
            }
            var text = metrics.get();
            reply.loop().execute(() -> reply.text(HttpResponseStatus.OK, text));
        } catch (RuntimeException e) {
            LOG.warn("the metrics cannot be read", e);
            reply.loop().execute(() -> reply.text(HttpResponseStatus.INTERNAL_SERVER_ERROR));
        }
    }

    private void call(
            MethodDescriptor<?, ?> method,
            FullHttpRequest request,
            Credentials credentials,
            HttpReply reply) {
        try {
            var messages = parse(method, request.content().toString(StandardCharsets.UTF_8));
            for (var message : messages) {
                refuseIfTooLarge(message);
            }
            JsonCall.start(
                    services,
                    method,
                    CallCredentials.toHeaders(credentials),
                    messages,
                    unread,
                    reply);
        } catch (InvalidProtocolBufferException e) {
            refuse(Status.INVALID_ARGUMENT.withDescription(e.getMessage()), reply);
        } catch (TooLargeException e) {
            refuse(Status.RESOURCE_EXHAUSTED.withDescription(e.getMessage()), reply);
        }
    }

    private static List<Message> parse(MethodDescriptor<?, ?> method, String body)
            throws InvalidProtocolBufferException {
        var marshaller = (PrototypeMarshaller<?>) method.getRequestMarshaller();
        var prototype = (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
        var messages = new ArrayList<Message>();
        var check = new JsonCheck();
        int atMost = method.getType().clientSendsOneMessage() ? 1 : MESSAGES_MAX + 1;
        var texts = JsonText.split(body, atMost);
        if (texts.size() > MESSAGES_MAX) {
            throw new InvalidProtocolBufferException(
                    "the request has more than " + MESSAGES_MAX + " messages");
        }
        for (var text : texts) {
            var checked = check.check(text, prototype.getDescriptorForType());
            messages.add(JsonText.parse(checked, prototype));
        }
        if (messages.isEmpty() && method.getType().clientSendsOneMessage()) {
            messages.add(prototype);
        }
        return messages;
    }

    /// Checks the size here, because an in-process call has no transport that would.
    private void refuseIfTooLarge(Message message) throws TooLargeException {
        int bytes = message.getSerializedSize();
        if (bytes > messageBytesMax) {
            throw new TooLargeException(bytes, messageBytesMax);
        }
    }

    private static void refuse(Status status, HttpReply reply) {
        reply.json(HttpStatusCodes.http(status.getCode()), HttpStatusCodes.body(status));
    }

    /// Reports the node as healthy if it has disk space, has not diverged, and can serve a strict
    /// read. With `serializable`, the strict read is not required.
    private void health(String question, boolean isWritable, Probe probe) {
        if (!isWritable || gateway.isDiverged()) {
            probe.unhealthy(isWritable ? "ALARM CORRUPT" : "ALARM NOSPACE");
        } else if (question.contains("serializable=true")) {
            probe.healthy();
        } else if (gateway.status().leader() == null) {
            probe.unhealthy("RAFT NO LEADER");
        } else if (!gateway.status().isLeader() && gateway.conditions().isSelfImpaired()) {
            probe.unhealthy("MEMBER TOO SLOW");
        } else {
            gateway.whenStrict(
                    Deadline.in(HEALTH_TIMEOUT),
                    readiness -> probe.reply.loop().execute(() -> probe.answer(readiness)));
        }
    }

    /// The response to one health check.
    ///
    /// @param isText whether to send plain text, for probes that read only the status; else etcd's
    ///   JSON
    private record Probe(HttpReply reply, boolean isText) {
        void answer(Readiness readiness) {
            switch (readiness) {
                case Readiness.Ready() -> healthy();
                case Readiness.NoLeader(var reason) -> unhealthy("QGET ERROR:" + reason);
                case Readiness.TooSlow() -> unhealthy("QGET ERROR:etcdserver: request timed out");
            }
        }

        void healthy() {
            if (isText) {
                reply.text(HttpResponseStatus.OK, "ok\n");
            } else {
                reply.json(HttpResponseStatus.OK, "{\"health\":\"true\",\"reason\":\"\"}");
            }
        }

        void unhealthy(String reason) {
            if (isText) {
                reply.text(HttpResponseStatus.SERVICE_UNAVAILABLE, reason + "\n");
            } else {
                reply.json(
                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                        "{\"health\":\"false\",\"reason\":" + JsonText.quote(reason) + "}");
            }
        }
    }

    private static final class TooLargeException extends Exception {
        @Serial private static final long serialVersionUID = 1;

        TooLargeException(int bytes, int max) {
            super("grpc: received message larger than max (%d vs. %d)".formatted(bytes, max));
        }
    }
}
