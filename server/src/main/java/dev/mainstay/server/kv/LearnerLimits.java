package dev.mainstay.server.kv;

import dev.mainstay.client.proto.AuthenticateRequest;
import dev.mainstay.client.proto.MemberListRequest;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.StatusRequest;
import dev.mainstay.server.gateway.Gateway;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// What a member without a vote answers of etcd's API: its status, reads that need not be strict,
/// signing on and a backup. Etcd's clients go on to another member then.
///
/// It also lists the members, unlike etcd's: a new one may ask it for the way. And it answers our
/// own clients all they ask: they name the cluster that they talk to.
final class LearnerLimits implements ServerInterceptor {

    private static final String BACKUP = "etcdserverpb.Maintenance/Snapshot";

    private static final Metadata.Key<String> CLUSTER =
            Metadata.Key.of("mainstay-cluster", Metadata.ASCII_STRING_MARSHALLER);

    private final Gateway gateway;

    LearnerLimits(Gateway gateway) {
        this.gateway = gateway;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        var method = call.getMethodDescriptor();
        if (!method.getFullMethodName().startsWith("etcdserverpb.")
                || method.getFullMethodName().equals(BACKUP)
                || metadata.containsKey(CLUSTER)
                || !gateway.membership().isReplica(gateway.standing().self())) {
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
