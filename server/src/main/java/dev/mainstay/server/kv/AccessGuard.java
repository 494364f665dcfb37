package dev.mainstay.server.kv;

import com.google.protobuf.Message;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.NewMember;
import dev.mainstay.client.proto.WatchRequest;
import dev.mainstay.client.proto.WatchResponse;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.kv.AccessRules.LeaseKeys;
import dev.mainstay.server.kv.AccessRules.WouldBlock;
import dev.mainstay.server.kv.json.CallOrigin;
import dev.mainstay.server.security.Audit;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.Privilege;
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
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Intercepts every gRPC call of a node, and admits it only if the caller has the [Privilege] that
/// the method needs. Runs on the event loop.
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

    private static final Status UNCLASSIFIED =
            Status.PERMISSION_DENIED.withDescription("nobody is permitted to call this method");
    private static final Status NOT_A_MEMBER =
            Status.UNAUTHENTICATED.withDescription("only for members with a certificate");

    private final AdministratorCheck administrators;
    private final AccountStore accountStore;
    private final Gateway gateway;
    private final Authenticators authenticators;
    private final ResponseHeaders headers;
    private final ThrottledAudit audit = new ThrottledAudit();

    AccessGuard(AccountStore accountStore, Gateway gateway, Authenticators authenticators) {
        this.authenticators = authenticators;
        this.accountStore = accountStore;
        this.gateway = gateway;
        this.headers = new ResponseHeaders(gateway);
        this.administrators = new AdministratorCheck(accountStore, gateway, authenticators);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var method = call.getMethodDescriptor();
        return switch (Privilege.ofMethod(method.getFullMethodName())) {
            case null -> refuse(call, headers, UNCLASSIFIED);
            case MONITOR -> throw new AssertionError("only pages are for monitors: " + method);
            case ANYBODY -> {
                var from = CallOrigin.of(call.getAttributes(), headers).host();
                yield Contexts.interceptCall(
                        Context.current().withValue(ADDRESS, from), call, headers, next);
            }
            case MEMBER ->
                    !authenticators.checksMembers()
                                    || authenticators.mayBeMember(
                                            CallOrigin.of(call.getAttributes(), headers).shown())
                            ? next.startCall(call, headers)
                            : refuse(call, headers, NOT_A_MEMBER);
            case CLIENT ->
                    method.getType() == MethodType.UNARY && !accountStore.now().isOn()
                            ? next.startCall(call, headers)
                            : new Guarded<>(call, headers, false).start(headers, next);
            case ADMINISTRATOR -> new Guarded<>(call, headers, true).start(headers, next);
        };
    }

    private <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Metadata headers, Status why) {
        var caller =
                Caller.of(authenticators, accountStore.tokens(), call.getAttributes(), headers);
        auditRefusal(call, caller.auditName(Accounts.NONE), caller, why);
        call.close(why, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private void auditRefusal(
            ServerCall<?, ?> call, @Nullable String name, Caller caller, Status why) {
        audit.refused(
                "etcd",
                Objects.requireNonNullElse(name, ""),
                caller.origin().host(),
                call.getMethodDescriptor().getBareMethodName() + ": " + why.getDescription());
    }

    /// A call whose requests are checked one by one. The guard may respond in place of the service.
    private final class Guarded<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final Caller caller;
        private final boolean needsAdministrator;

        /// Whether the call began before auth was enabled. As in etcd, such a stream may keep
        /// renewing its leases.
        private final boolean wasOpen = !accountStore.now().isOn();

        /// Guarded by `this`, as is sending, because a watch responds from other threads.
        private boolean hasHeaders;

        private boolean isRefused;

        /// The accounts that the latest request was checked against. Written by the event loop or a
        /// storage thread.
        private volatile Accounts checkedBy = Accounts.NONE;

        Guarded(ServerCall<Q, A> call, Metadata headers, boolean needsAdministrator) {
            super(call);
            this.caller =
                    Caller.of(authenticators, accountStore.tokens(), call.getAttributes(), headers);
            this.needsAdministrator = needsAdministrator;
        }

        private void check(Object request, LeaseKeys leases, boolean mayBlock)
                throws Rejection, WouldBlock {
            var accounts = needsAdministrator ? accountStore.local() : accountStore.now();
            checkedBy = accounts;
            if (needsAdministrator) {
                administrators.require(accounts, caller, request, mayBlock);
            } else if (accounts.isOn() && !(wasOpen && request instanceof LeaseKeepAliveRequest)) {
                AccessRules.check(accounts, caller.user(accounts), request, leases);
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
                    check(request, LeaseKeys.inMemory(gateway.store()), false);
                    pass(request);
                } catch (Rejection e) {
                    refuse(request, e.error().status());
                } catch (WouldBlock e) {
                    checkElsewhere(request);
                }
            }

            private void pass(Q request) {
                if (needsAdministrator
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
                    check(request, LeaseKeys.of(view), true);
                    return null;
                } catch (Rejection e) {
                    return e.error().status();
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
            Audit.change(caller.auditName(checkedBy), caller.origin().host(), what.toString());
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
            auditRefusal(this, caller.auditName(checkedBy), caller, why);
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
