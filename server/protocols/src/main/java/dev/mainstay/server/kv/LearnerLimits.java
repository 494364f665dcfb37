package dev.mainstay.server.kv;

import dev.mainstay.client.proto.AuthenticateRequest;
import dev.mainstay.client.proto.MemberListRequest;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.StatusRequest;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.gateway.Gateway;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// Restricts the etcd API on a non-voting member, as etcd does on a learner. It serves only its
/// status, serializable ranges, authentication and snapshots. etcd's clients take other calls to
/// another member.
///
/// Unlike etcd's learner, it also lists the members, which a joining node may ask it for. Our own
/// clients, which send the cluster's id, are not restricted.
final class LearnerLimits implements ServerInterceptor {

    private static final String BACKUP = "etcdserverpb.Maintenance/Snapshot";

    private static final Metadata.Key<String> CLUSTER =
            Metadata.Key.of("mainstay-cluster", Metadata.ASCII_STRING_MARSHALLER);

    private final Gateway gateway;
    private final MemberId self;

    LearnerLimits(Gateway gateway) {
        this.gateway = gateway;
        this.self = gateway.status().self();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        var method = call.getMethodDescriptor();
        if (!method.getFullMethodName().startsWith("etcdserverpb.")
                || method.getFullMethodName().equals(BACKUP)
                || metadata.containsKey(CLUSTER)
                || !gateway.membership().isReplica(self)) {
            return next.startCall(call, metadata);
        }
        if (method.getType() != MethodType.UNARY) {
            return refuse(call);
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, metadata)) {

            private boolean isRefused;

            @Override
            public void onMessage(Q request) {
                if (isAnswered(request)) {
                    super.onMessage(request);
                } else {
                    isRefused = true;
                    var _ = refuse(call);
                }
            }

            @Override
            public void onHalfClose() {
                if (!isRefused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static boolean isAnswered(Object request) {
        return switch (request) {
            case AuthenticateRequest _, StatusRequest _, MemberListRequest _ -> true;
            case RangeRequest range -> range.getSerializable();
            default -> false;
        };
    }

    private static <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call) {
        call.close(EtcdError.NOT_BY_LEARNERS.status(), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
