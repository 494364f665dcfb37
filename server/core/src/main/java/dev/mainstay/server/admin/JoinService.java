package dev.mainstay.server.admin;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.peer.Rpcs;
import dev.mainstay.server.security.Audit;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.Tls;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The gRPC service `mainstay.v1.Joining`: issues a certificate to a new host that presents a token
/// from `mainstay token`. Each token works once.
public final class JoinService {

    public static final String NAME = "mainstay.v1.Joining";

    /// The prefix of the replicated settings that record for which key each token was used.
    private static final String USED = "security.token.";

    private static final byte[] ABSENT = {};
    private static final long TIMEOUT_SECONDS = 10;
    private static final int CALLS_MAX = 3;
    private static final Context.Key<X509Certificate> CERTIFICATE = Context.key("shown");

    private static final MethodDescriptor<Struct, Struct> CERTIFY =
            Rpcs.method(
                    NAME,
                    "Certify",
                    MethodDescriptor.MethodType.UNARY,
                    Struct.getDefaultInstance(),
                    Struct.getDefaultInstance());

    private final Gateway gateway;
    private final Path directory;

    public JoinService(Gateway gateway, Path directory) {
        this.gateway = gateway;
        this.directory = directory;
    }

    /// Requests certificates from the node behind `channel`, in the form that
    /// [CertificateAuthority#adopt] takes.
    ///
    /// @param host the name under which others reach the new node
    public static Map<String, String> requestCertificate(
            Channel channel, String node, String host, PublicKey key) {
        var encoded = Base64.getEncoder().encodeToString(key.getEncoded());
        var request = struct(Map.of("node", node, "host", host, "key", encoded));
        for (int call = 1; ; call++) {
            try {
                return requestCertificate(channel, request);
            } catch (StatusRuntimeException e) {
                var why = e.getStatus().getCode();
                if (call == CALLS_MAX
                        || (why != Code.DEADLINE_EXCEEDED
                                && why != Code.CANCELLED
                                && why != Code.UNAVAILABLE)) {
                    throw e;
                }
            }
        }
    }

    private static Map<String, String> requestCertificate(Channel channel, Struct request) {
        var options = CallOptions.DEFAULT.withDeadlineAfter(2 * TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return fields(ClientCalls.blockingUnaryCall(channel, CERTIFY, options, request));
    }

    static Map<String, String> fields(Struct struct) {
        var fields = new HashMap<String, String>();
        struct.getFieldsMap().forEach((name, value) -> fields.put(name, value.getStringValue()));
        return fields;
    }

    static Struct struct(Map<String, String> fields) {
        var struct = Struct.newBuilder();
        fields.forEach((name, value) ->
                struct.putFields(name, Value.newBuilder().setStringValue(value).build()));
        return struct.build();
    }

    private static String field(Struct of, String name) {
        return of.getFieldsOrDefault(name, Value.getDefaultInstance()).getStringValue();
    }

    public ServerServiceDefinition definition() {
        var service =
                ServerServiceDefinition.builder(NAME)
                        .addMethod(CERTIFY, ServerCalls.asyncUnaryCall(this::certify))
                        .build();
        return ServerInterceptors.intercept(service, new CertificateInterceptor());
    }

    private void certify(Struct request, StreamObserver<Struct> answer) {
        var token = CERTIFICATE.get();
        Threads.virtual("joining")
                .start(() -> {
                    try {
                        answer.onNext(struct(admit(token, request)));
                        answer.onCompleted();
                    } catch (StatusRuntimeException e) {
                        answer.onError(e);
                    } catch (IOException | InterruptedException | RuntimeException e) {
                        // Catch everything that bad input can cause: a thread that dies halts the
                        // node.
                        var why = Status.INTERNAL.withDescription(String.valueOf(e.getMessage()));
                        answer.onError(why.asException());
                    }
                });
    }

    private Map<String, String> admit(@Nullable X509Certificate token, Struct request)
            throws IOException, InterruptedException {
        if (!CertificateAuthority.isIn(directory)) {
            throw refusal("this cluster has no authority of its own: copy certificates");
        }
        var authority = CertificateAuthority.open(directory);
        var name = token == null ? null : authority.token(token);
        if (name == null) {
            throw refusal("this takes a token: mainstay token makes one");
        }
        if (gateway.isStandbyCluster()) {
            throw refusal(
                    "a standby cluster cannot record that a token was used: add --standby-of with a"
                            + " node of the primary");
        }
        if (!authority.hasKeys()) {
            throw refusal(
                    "this member has no keys of the authority yet: join the one that made the"
                            + " token");
        }
        var node = field(request, "node");
        var host = field(request, "host");
        var key = Base64.getDecoder().decode(field(request, "key"));
        var issued = authority.issueForNode(node, host, key);
        // A host that missed the response may ask again for the same key.
        if (!compareAndSet(USED + name, key, ABSENT) && !compareAndSet(USED + name, key, key)) {
            throw refusal("this token was used already: mainstay token makes another");
        }
        authority.remember(issued);
        Audit.change(
                null,
                "a token",
                "Join %s %s %s".formatted(name, Audit.quoted(node), Audit.quoted(host)));
        return issued;
    }

    /// Sets a replicated setting if it has the expected value, and returns whether it did.
    private boolean compareAndSet(String setting, byte[] value, byte[] expected)
            throws InterruptedException {
        var answer = new ArrayBlockingQueue<Outcome>(1);
        var use = new PutSetting(gateway.newId(), gateway.since(), setting, value, expected);
        gateway.write(use, Deadline.in(Duration.ofSeconds(TIMEOUT_SECONDS)), answer::add);
        if (answer.take() instanceof Outcome.Applied(_, _, var result)) {
            return result.verdict() instanceof Verdict.Done;
        }
        throw Status.UNAVAILABLE.withDescription("no leader now: try again").asRuntimeException();
    }

    private static StatusRuntimeException refusal(String why) {
        return Status.PERMISSION_DENIED.withDescription(why).asRuntimeException();
    }

    /// Puts the caller's certificate into the gRPC context.
    private static final class CertificateInterceptor implements ServerInterceptor {

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            var chain = Tls.peerChain(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
            if (chain == null) {
                return next.startCall(call, headers);
            }
            var context = Context.current().withValue(CERTIFICATE, chain[0]);
            return Contexts.interceptCall(context, call, headers, next);
        }
    }
}
