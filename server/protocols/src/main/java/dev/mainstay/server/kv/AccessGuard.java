package dev.mainstay.server.kv;

import com.google.protobuf.Message;
import dev.mainstay.client.proto.AuthRoleGetRequest;
import dev.mainstay.client.proto.AuthUserGetRequest;
import dev.mainstay.client.proto.ChangeMembersRequest;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.NewMember;
import dev.mainstay.client.proto.WatchRequest;
import dev.mainstay.client.proto.WatchResponse;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.kv.AccessRules.LeaseKeys;
import dev.mainstay.server.kv.AccessRules.WouldBlock;
import dev.mainstay.server.kv.json.CallCredentials;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Audit;
import dev.mainstay.server.security.Caller;
import dev.mainstay.server.security.Credentials;
import dev.mainstay.server.security.Refusal;
import dev.mainstay.server.security.Right;
import dev.mainstay.server.security.ThrottledAudit;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Intercepts every gRPC call of a node, and admits it only if [AccessControl] says that the caller
/// has the method's [Right]. Runs on the event loop.
final class AccessGuard implements ServerInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(AccessGuard.class);

    /// The caller's address, for the service that checks passwords.
    static final Context.Key<String> ADDRESS = Context.keyWithDefault("address", "-");

    /// The request fields that the audit log shows. Passwords are not among them.
    private static final Set<String> AUDITED_FIELDS =
            Set.of(
                    "name",
                    "user",
                    "role",
                    "add",
                    "remove",
                    "target",
                    "ID",
                    "targetID",
                    "peerURLs",
                    "revision");

    /// An administrator's call that is not audited, because it changes nothing and commands poll
    /// it.
    private static final String POLLED = "mainstay.v1.Sites/Status";

    private final AccessControl access;
    private final AccountStore accountStore;
    private final Gateway gateway;
    private final ResponseHeaders headers;
    private final ThrottledAudit audit = new ThrottledAudit();

    AccessGuard(AccessControl access, AccountStore accountStore, Gateway gateway) {
        this.access = access;
        this.accountStore = accountStore;
        this.gateway = gateway;
        this.headers = new ResponseHeaders(gateway);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var method = call.getMethodDescriptor();
        var right = Right.ofMethod(method.getFullMethodName());
        var credentials = CallCredentials.read(call.getAttributes(), headers);
        boolean isOfClient = right == Right.KEYS || right == Right.STATUS;
        if (right != null && (right.isAudited() || (isOfClient && accountStore.now().isOn()))) {
            return new Guarded<>(call, credentials, right, false).start(headers, next);
        }
        var caller = access.identify(credentials);
        var refusal = access.refusal(caller, right);
        if (refusal != null) {
            var why = status(refusal, method);
            auditRefusal(call, caller, why);
            call.close(why, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (right == Right.LOG_IN) {
            var context = Context.current().withValue(ADDRESS, credentials.host());
            return Contexts.interceptCall(context, call, headers, next);
        }
        return right == Right.KEYS && method.getType() != MethodType.UNARY
                ? new Guarded<>(call, credentials, right, true).start(headers, next)
                : next.startCall(call, headers);
    }

    /// Returns etcd's own error where etcd has one.
    private static Status status(Refusal refusal, Object request) {
        return switch (refusal) {
            case NEEDS_USER -> AccessRules.refusal(true, request).status();
            case NOT_PERMITTED -> AccessRules.refusal(false, request).status();
            case INVALID_LOGIN -> EtcdError.INVALID_TOKEN.status();
            case NOT_A_MEMBER -> Status.UNAUTHENTICATED.withDescription(refusal.message());
            case UNDECLARED,
                    FOREIGN_HOST,
                    NEEDS_TLS,
                    NEEDS_CERTIFICATE,
                    NEEDS_ACCOUNT,
                    NEEDS_MONITOR,
                    NEEDS_ADMINISTRATOR,
                    REJECTED_BY_RULES,
                    NEEDS_JOIN_TOKEN,
                    ONLY_JOINING ->
                    Status.PERMISSION_DENIED.withDescription(
                            "etcdserver: permission denied: " + refusal.message());
        };
    }

    private void auditRefusal(ServerCall<?, ?> call, Caller caller, Status why) {
        audit.refused(
                "etcd",
                caller.name(),
                caller.credentials().host(),
                call.getMethodDescriptor().getBareMethodName() + ": " + why.getDescription());
    }

    /// Returns whether a request needs no more than the caller has, although its method does: as in
    /// etcd, users may see their own roles, and an announced node may add itself.
    private boolean isExempt(Caller caller, Object request) {
        var accounts = accountStore.local();
        return switch (request) {
            case AuthUserGetRequest get ->
                    caller instanceof Caller.User user
                            && get.getName().equals(user.name())
                            && accounts.users().containsKey(user.name());
            case AuthRoleGetRequest get ->
                    caller instanceof Caller.User user
                            && accounts.hasRole(user.name(), get.getRole());
            case ChangeMembersRequest change ->
                    change.hasAdd()
                            && change.getRemove().isEmpty()
                            && access.admitsAnnouncedNodes()
                            && isAnnounced(change.getAdd());
            default -> false;
        };
    }

    private boolean isAnnounced(NewMember member) {
        return gateway.members().list().stream()
                .filter(known -> known.member() == null && known.number() == member.getId())
                .flatMap(known -> known.peerUrls().stream())
                .anyMatch(url -> url.endsWith("://" + member.getRaftAddress()));
    }

    /// A call whose requests are checked one by one. The guard may respond in place of the service.
    private final class Guarded<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final Credentials credentials;
        private final Right right;

        /// Whether the call was admitted before auth was enabled. As in etcd, such a stream may
        /// keep renewing its leases.
        private final boolean wasOpen;

        /// Guarded by `this`, as is sending, because a watch responds from other threads.
        private boolean hasHeaders;

        private boolean isRefused;

        /// The caller as of the latest request. Written by the event loop or a storage thread.
        private volatile Caller caller;

        Guarded(ServerCall<Q, A> call, Credentials credentials, Right right, boolean wasOpen) {
            super(call);
            this.credentials = credentials;
            this.right = right;
            this.wasOpen = wasOpen;
            this.caller = new Caller.Anonymous(credentials);
        }

        /// Returns why a request is refused; null if it is permitted.
        private @Nullable Status check(Object request, LeaseKeys leases, boolean mayBlock)
                throws WouldBlock {
            if (wasOpen && request instanceof LeaseKeepAliveRequest && accountStore.now().isOn()) {
                return null;
            }
            var current = access.identify(credentials);
            if (!mayBlock && access.mayBlock(current, right)) {
                throw new WouldBlock();
            }
            caller = current;
            var refusal = access.refusal(current, right);
            if (refusal != null) {
                return isExempt(current, request) ? null : status(refusal, request);
            }
            var user = right == Right.KEYS ? access.limitedUser(current) : null;
            try {
                if (user != null) {
                    AccessRules.check(accountStore.now(), user, request, leases);
                }
                return null;
            } catch (Rejection e) {
                return e.error().status();
            }
        }

        ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, A> next) {
            return new Checked(next.startCall(this, headers));
        }

        /// Passes each request on to the service once it is known to be permitted.
        private final class Checked extends SimpleForwardingServerCallListener<Q> {

            /// Whether a storage thread is checking this call's only request. Guarded by `this`, as
            /// is the next field.
            private boolean isBeingChecked;

            private boolean isAtItsEnd;

            Checked(ServerCall.Listener<Q> service) {
                super(service);
            }

            @Override
            public void onMessage(Q request) {
                try {
                    var objection = check(request, LeaseKeys.inMemory(gateway.store()), false);
                    if (objection == null) {
                        pass(request);
                    } else {
                        refuse(request, objection);
                    }
                } catch (WouldBlock e) {
                    checkElsewhere(request);
                }
            }

            private void pass(Q request) {
                if (right.isAudited()
                        && !getMethodDescriptor().getFullMethodName().equals(POLLED)) {
                    auditCall((Message) request);
                }
                super.onMessage(request);
            }

            private void checkElsewhere(Q request) {
                synchronized (this) {
                    isBeingChecked = true;
                }
                var resume = Context.current().wrap(() -> resume(request));
                try {
                    gateway.storageThreads()
                            .execute(() -> {
                                var objection = objection(request);
                                gateway.eventLoop()
                                        .execute(
                                                objection == null
                                                        ? resume
                                                        : () -> refuse(request, objection));
                            });
                } catch (RejectedExecutionException e) {
                    refuse(request, EtcdError.TOO_MANY_REQUESTS.status());
                }
            }

            private @Nullable Status objection(Q request) {
                try (var view = gateway.store().openReadView()) {
                    return check(request, LeaseKeys.of(view), true);
                } catch (WouldBlock | RuntimeException e) {
                    LOG.warn("it cannot be found out what a user may do", e);
                    return EtcdError.INTERNAL.status();
                }
            }

            private void resume(Q request) {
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

        private void auditCall(Message request) {
            var what = new StringBuilder(String.valueOf(getMethodDescriptor().getBareMethodName()));
            request.getAllFields()
                    .forEach((field, value) -> {
                        if (AUDITED_FIELDS.contains(field.getName())) {
                            what.append(' ').append(Audit.quoted(text(field.getName(), value)));
                        }
                    });
            var name = caller.name();
            Audit.change(name.isEmpty() ? null : name, credentials.host(), what.toString());
        }

        /// Ids of members are hexadecimal, as etcdctl prints them.
        private static String text(String field, Object value) {
            return switch (value) {
                case NewMember member -> member.getName() + " " + member.getRaftAddress();
                case Long id when field.endsWith("ID") -> Long.toHexString(id);
                default -> String.valueOf(value);
            };
        }

        /// Refuses a request. A watch stream stays open, and only the refused watch is not created.
        private void refuse(Q request, Status why) {
            auditRefusal(this, caller, why);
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

        /// Builds the refusal of a watch. It needs a header, or etcd's clients crash.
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
