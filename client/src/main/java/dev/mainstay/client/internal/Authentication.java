package dev.mainstay.client.internal;

import dev.mainstay.client.proto.AuthGrpc;
import dev.mainstay.client.proto.AuthenticateRequest;
import dev.mainstay.client.proto.AuthenticateResponse;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Logs a user in, and adds the auth token to each call. All nodes accept the same token.
/// Thread-safe.
public final class Authentication implements ClientInterceptor {

    /// The status of a call that was not executed and should be retried with a new token.
    static final Status TOKEN_REJECTED = Status.UNAUTHENTICATED.withDescription("signs on anew");

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /// How long a token is used. Nodes accept it for a day.
    private static final long TOKEN_NANOS = TimeUnit.HOURS.toNanos(6);

    private static final long ANSWER_SECONDS_MAX = 5;

    private final AuthenticateRequest request;

    // Guarded by this.
    private boolean isKnown;
    private String token = "";
    private long since;

    /// The calls that wait for a login. Each channel has its own login, so that a frozen node does
    /// not hold up the calls to other nodes.
    private final Map<Channel, List<CallCredentials.MetadataApplier>> waiting = new HashMap<>();

    public Authentication(String user, String password) {
        request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (method.equals(GrpcLiveness.PROBE)) {
            return next.newCall(method, options);
        }
        var credentials = new TokenCredentials(next);
        var signed = options.withCallCredentials(credentials);
        return new SimpleForwardingClientCall<>(next.newCall(method, signed)) {

            @Override
            public void start(Listener<A> listener, Metadata headers) {
                credentials.cluster = headers.get(Router.CLUSTER);
                super.start(new Refusals<>(listener), headers);
            }
        };
    }

    /// Detects that a node has rejected the token.
    private final class Refusals<A> extends SimpleForwardingClientCallListener<A> {

        Refusals(ClientCall.Listener<A> listener) {
            super(listener);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            var text = String.valueOf(status.getDescription());
            if (text.endsWith("invalid auth token") || text.endsWith("user name is empty")) {
                forget();
                super.onClose(TOKEN_REJECTED, trailers);
            } else {
                super.onClose(status, trailers);
            }
        }
    }

    private synchronized void forget() {
        isKnown = false;
    }

    /// Supplies the token for calls on one channel, and logs in first if necessary.
    private final class TokenCredentials extends CallCredentials {

        private final Channel channel;

        /// The cluster that the call names. Written before the call starts.
        volatile @Nullable String cluster;

        TokenCredentials(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void applyRequestMetadata(
                RequestInfo call, Executor executor, MetadataApplier applier) {
            String known = null;
            boolean isFirst = false;
            synchronized (Authentication.this) {
                if (isKnown && System.nanoTime() - since < TOKEN_NANOS) {
                    known = token;
                } else {
                    isFirst = !waiting.containsKey(channel);
                    waiting.computeIfAbsent(channel, first -> new ArrayList<>()).add(applier);
                }
            }
            if (known != null) {
                applier.apply(headers(known));
            } else if (isFirst) {
                logIn(channel, cluster);
            }
        }
    }

    private static Metadata headers(String token) {
        var headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(TOKEN, token);
        }
        return headers;
    }

    /// Names the cluster, because another one's token or refusal would count for all nodes.
    private void logIn(Channel channel, @Nullable String cluster) {
        var headers = new Metadata();
        if (cluster != null) {
            headers.put(Router.CLUSTER, cluster);
        }
        var options = CallOptions.DEFAULT.withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        ClientCalls.asyncUnaryCall(
                MetadataUtils.newAttachHeadersInterceptor(headers)
                        .interceptCall(AuthGrpc.getAuthenticateMethod(), options, channel),
                request,
                new StreamObserver<AuthenticateResponse>() {

                    private @Nullable String given;

                    @Override
                    public void onNext(AuthenticateResponse answer) {
                        given = answer.getToken();
                    }

                    @Override
                    public void onError(Throwable error) {
                        var status = Status.fromThrowable(error);
                        var text = String.valueOf(status.getDescription());
                        if (text.endsWith("authentication is not enabled")) {
                            end(channel, "", Status.OK);
                        } else if (text.contains("authentication failed")) {
                            end(channel, null, Status.UNAUTHENTICATED.withDescription(text));
                        } else {
                            end(
                                    channel,
                                    null,
                                    Status.UNAVAILABLE.withDescription("sign-on: " + text));
                        }
                    }

                    @Override
                    public void onCompleted() {
                        end(
                                channel,
                                given,
                                Status.UNAVAILABLE.withDescription("sign-on: no answer"));
                    }
                });
    }

    /// Completes the calls that wait for the login.
    ///
    /// @param given the token, or null if the login failed with `status`
    private void end(Channel channel, @Nullable String given, Status status) {
        List<CallCredentials.MetadataApplier> all;
        synchronized (this) {
            if (given != null) {
                isKnown = true;
                token = given;
                since = System.nanoTime();
            }
            all = Objects.requireNonNull(waiting.remove(channel));
        }
        for (var one : all) {
            if (given == null) {
                one.fail(status);
            } else {
                one.apply(headers(given));
            }
        }
    }
}
