package dev.mainstay.server.kv;

import com.google.protobuf.Message;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.WatchRequest;
import dev.mainstay.client.proto.WatchResponse;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.kv.AccessRules.LeaseKeys;
import dev.mainstay.server.kv.AccessRules.OnDisk;
import dev.mainstay.server.kv.json.JsonGateway;
import dev.mainstay.server.security.Audit;
import dev.mainstay.server.security.Doorkeeper;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.SparingAudit;
import dev.mainstay.server.security.Tls;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stands before all services of the key-value API: lets through what [AccessRules] permit to
/// whoever asks, as soon as the [Accounts] are in use. On the event loop, as all that calls do.
final class AccessGuard implements ServerInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(AccessGuard.class);

    /// Who asks, for services that tell of it.
    private static final Context.Key<Caller> CALLER = Context.key("caller");

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> OPERATOR =
            Metadata.Key.of(OperatorKey.HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final Set<String> TELLING =
            Set.of(
                    "etcdserverpb.Auth",
                    "etcdserverpb.Cluster",
                    "etcdserverpb.Maintenance",
                    "mainstay.v1.Admin");

    private static final Set<String> CHANGES =
            Set.of(
                    "AuthEnable",
                    "AuthDisable",
                    "UserAdd",
                    "UserDelete",
                    "UserChangePassword",
                    "UserGrantRole",
                    "UserRevokeRole",
                    "RoleAdd",
                    "RoleDelete",
                    "RoleGrantPermission",
                    "RoleRevokePermission",
                    "MemberAdd",
                    "MemberRemove",
                    "MemberUpdate",
                    "MoveLeader",
                    "ChangeMembers",
                    "Transfer");

    private static final Set<String> NAMES = Set.of("name", "user", "role", "remove", "target");

    private final AccountBook book;
    private final Gateway gateway;
    private final Doorkeeper doorkeeper;
    private final Headers headers;
    private final SparingAudit audit = new SparingAudit();

    /// @param name null before signing on
    record Caller(@Nullable String name, String address) {

        static final Caller NOBODY = new Caller(null, "this process");

        /// Of the call that this thread has just been given.
        static Caller now() {
            var caller = CALLER.get();
            return caller == null ? NOBODY : caller;
        }
    }

    AccessGuard(AccountBook book, Gateway gateway, Doorkeeper doorkeeper) {
        this.doorkeeper = doorkeeper;
        this.book = book;
        this.gateway = gateway;
        this.headers = new Headers(gateway);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var method = call.getMethodDescriptor();
        boolean isTelling = TELLING.contains(String.valueOf(method.getServiceName()));
        if (method.getType() == MethodType.UNARY && !isTelling && !book.now().isOn()) {
            return next.startCall(call, headers);
        }
        var guarded = new Guarded<>(call, headers);
        if (isTelling) {
            var context = Context.current().withValue(CALLER, guarded.caller());
            return guarded.listener(Contexts.interceptCall(context, guarded, headers, next));
        }
        return guarded.listener(next.startCall(guarded, headers));
    }

    /// A call whose requests are looked at, and which may get an answer from here.
    private final class Guarded<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final @Nullable String token;
        private final boolean isOperator;
        private final @Nullable String jsonClient;

        /// As in etcd, who was here before accounts were in use keeps the leases.
        private final boolean wasOpen = !book.now().isOn();

        /// Guarded by `this`, as is sending: a watch answers on threads of its own.
        private boolean hasHeaders;

        private boolean isRefused;

        /// Whose the latest request was. Volatile: a storage thread may have found it out.
        private volatile @Nullable String asker;

        Guarded(ServerCall<Q, A> call, Metadata headers) {
            super(call);
            var given = headers.get(TOKEN);
            this.token = given == null ? headers.get(AUTHORIZATION) : given;
            this.isOperator = doorkeeper.isOperator(headers.get(OPERATOR));
            this.jsonClient = headers.get(JsonGateway.CLIENT);
        }

        Caller caller() {
            String name = null;
            try {
                name = user(book.now());
            } catch (Rejection e) {
                // The request is refused when it is there.
            }
            return new Caller(name, address());
        }

        /// Only a call that came by no network is believed whom it is made for.
        private String address() {
            var from = getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            if (from instanceof InetSocketAddress address) {
                return address.getAddress().getHostAddress();
            }
            return jsonClient == null ? String.valueOf(from) : jsonClient;
        }

        private @Nullable String user(Accounts accounts) throws Rejection {
            if (!accounts.isOn()) {
                return null;
            }
            if (isOperator) {
                return Accounts.ROOT;
            }
            if (token != null) {
                return Tokens.user(accounts, token, System.currentTimeMillis());
            }
            var shown = Tls.shown(getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
            return doorkeeper.isMember(shown) ? Accounts.ROOT : Tls.commonName(shown);
        }

        private void check(Object request, LeaseKeys leases) throws Rejection, OnDisk {
            var accounts = book.now();
            if (accounts.isOn() && !(wasOpen && request instanceof LeaseKeepAliveRequest)) {
                var name = user(accounts);
                asker = name;
                AccessRules.check(accounts, name, request, leases);
            }
        }

        ServerCall.Listener<Q> listener(ServerCall.Listener<Q> service) {
            return new Checked(service);
        }

        /// Lets those requests through that are permitted, as soon as that is known.
        private final class Checked extends SimpleForwardingServerCallListener<Q> {

            /// The only request of this call is with a storage thread. Guarded by `this`, as is the
            /// next.
            private boolean isBeingChecked;

            private boolean isAtItsEnd;

            Checked(ServerCall.Listener<Q> service) {
                super(service);
            }

            @Override
            public void onMessage(Q request) {
                try {
                    check(request, LeaseKeys.inMemory(gateway.store()));
                    pass(request);
                } catch (Rejection e) {
                    refuse(request, e.error().status());
                } catch (OnDisk e) {
                    checkElsewhere(request);
                }
            }

            private void pass(Q request) {
                tell(request);
                super.onMessage(request);
            }

            private void checkElsewhere(Q request) {
                synchronized (this) {
                    isBeingChecked = true;
                }
                var goOn = Context.current().wrap(() -> goOn(request));
                try {
                    gateway.storageThreads()
                            .execute(() -> {
                                var objection = objection(request);
                                gateway.eventLoop()
                                        .execute(
                                                objection == null
                                                        ? goOn
                                                        : () -> refuse(request, objection));
                            });
                } catch (RejectedExecutionException e) {
                    refuse(request, EtcdError.TOO_MANY_REQUESTS.status());
                }
            }

            private @Nullable Status objection(Q request) {
                try (var view = gateway.store().openReadView()) {
                    check(request, LeaseKeys.of(view));
                    return null;
                } catch (Rejection e) {
                    return e.error().status();
                } catch (OnDisk | RuntimeException e) {
                    LOG.warn("it cannot be found out what a user may do", e);
                    return EtcdError.INTERNAL.status();
                }
            }

            private void goOn(Q request) {
                pass(request);
                boolean isOver;
                synchronized (this) {
                    isBeingChecked = false;
                    isOver = isAtItsEnd;
                }
                if (isOver) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onHalfClose() {
                boolean waits;
                synchronized (this) {
                    isAtItsEnd = true;
                    waits = isBeingChecked;
                }
                if (!isRefused && !waits) {
                    super.onHalfClose();
                }
            }
        }

        /// Of what changes members, users or roles; passwords are not among the named fields.
        private void tell(Object request) {
            var method = String.valueOf(getMethodDescriptor().getBareMethodName());
            if (!CHANGES.contains(method) || !(request instanceof Message message)) {
                return;
            }
            var what = new StringBuilder(method);
            message.getAllFields()
                    .forEach((field, value) -> {
                        if (NAMES.contains(field.getName())) {
                            what.append(' ').append(Audit.quoted(String.valueOf(value)));
                        }
                    });
            var caller = caller();
            Audit.change(caller.name(), caller.address(), what.toString());
        }

        /// A stream of watches goes on: only this one is not made.
        private void refuse(Q request, Status why) {
            audit.refused(
                    "etcd",
                    Objects.requireNonNullElse(asker, ""),
                    address(),
                    getMethodDescriptor().getBareMethodName() + ": " + why.getDescription());
            if (request instanceof WatchRequest) {
                @SuppressWarnings("unchecked") // What such requests are answered with.
                var answer = (A) refusal(why);
                sendHeaders(new Metadata());
                sendMessage(answer);
                request(1);
            } else {
                isRefused = true;
                close(why, new Metadata());
            }
        }

        /// Without a header etcd's clients break down.
        private WatchResponse refusal(Status why) {
            return WatchResponse.newBuilder()
                    .setHeader(headers.now())
                    .setWatchId(-1)
                    .setCreated(true)
                    .setCanceled(true)
                    .setCancelReason(
                            "rpc error: code = %s desc = %s"
                                    .formatted(goName(why), why.getDescription()))
                    .build();
        }

        private static String goName(Status status) {
            return switch (status.getCode()) {
                case PERMISSION_DENIED -> "PermissionDenied";
                case UNAUTHENTICATED -> "Unauthenticated";
                default -> "InvalidArgument";
            };
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!hasHeaders) {
                hasHeaders = true;
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            super.sendMessage(message);
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            super.close(status, trailers);
        }
    }
}
