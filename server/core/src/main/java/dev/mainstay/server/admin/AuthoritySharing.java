package dev.mainstay.server.admin;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Struct;
import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.StandbyAddresses;
import dev.mainstay.server.peer.Rpcs;
import dev.mainstay.server.security.Audit;
import dev.mainstay.server.security.AuthorityKeys;
import dev.mainstay.server.security.Tls;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives every member the keys of the cluster's certificate authority, so that any survivor can
/// admit a new host.
///
/// The keys stay out of the log, and so out of backups. They cannot be requested: a member that has
/// them offers them over TLS to the addresses in the membership. So a removed member, whose
/// certificate may still be valid, does not get the keys of a new authority.
public final class AuthoritySharing {

    private static final Logger LOG = LoggerFactory.getLogger(AuthoritySharing.class);
    private static final String NAME = "mainstay.peer.Authority";
    private static final long ANSWER_SECONDS = 5;

    /// The first request has the authority's certificates. If the response is true, a second one
    /// has its keys.
    private static final MethodDescriptor<Struct, BoolValue> OFFER =
            Rpcs.method(
                    NAME,
                    "Offer",
                    MethodDescriptor.MethodType.UNARY,
                    Struct.getDefaultInstance(),
                    BoolValue.getDefaultInstance());

    /// How long a node is not offered the same keys again. It may have lost them meanwhile.
    private static final Duration REPEAT = Duration.ofSeconds(10);

    /// @param node a member's id, or the address of a standby node
    private record Offer(String node, String certificates) {}

    /// The offers that nodes have answered, and when each is due again. Guarded by `isOffering`.
    private final Map<Offer, Deadline> answered = new HashMap<>();

    private final AuthorityKeys keys;
    private final Tls tls;
    private final AtomicBoolean isOffering = new AtomicBoolean();

    public AuthoritySharing(AuthorityKeys keys, Tls tls) {
        this.keys = keys;
        this.tls = tls;
    }

    /// Offers the keys to every other member, and to the standby clusters. Called periodically by a
    /// thread that may block.
    ///
    /// @param channels by gRPC address; must use TLS
    public void offer(Gateway gateway, Function<String, Channel> channels) {
        if (!keys.arePresent() || !isOffering.compareAndSet(false, true)) {
            return;
        }
        try {
            answered.values().removeIf(Deadline::hasPassed);
            var certificates = keys.certificates();
            for (var member : gateway.membership().members()) {
                if (!member.id().equals(gateway.status().self())
                        && !sparesLeader(gateway, member)) {
                    offer(
                            new Offer(member.id().toString(), certificates),
                            member.id().name(),
                            channels.apply(member.grpcAddress()));
                }
            }
            if (gateway.status().isLeader()) {
                // A standby must be able to admit new hosts once it is promoted.
                new StandbyAddresses(gateway.clusterId())
                        .in(gateway.store())
                        .forEach(address ->
                                offer(
                                        new Offer(address, certificates),
                                        address,
                                        channels.apply(address)));
            }
        } catch (IOException e) {
            LOG.debug("the authority is offered later: {}", e.getMessage());
        } finally {
            isOffering.set(false);
        }
    }

    /// Returns whether an offer would pass between the leader and a cascading replica, although
    /// another voter can relay the keys.
    private static boolean sparesLeader(Gateway gateway, Member member) {
        var members = gateway.membership();
        var status = gateway.status();
        return members.voters().size() > 1
                && (status.isLeader()
                        ? members.isCascading(member.id())
                        : members.isCascading(status.self())
                                && member.id().equals(status.leader()));
    }

    private void offer(Offer offer, String node, Channel channel) {
        if (answered.containsKey(offer)) {
            return;
        }
        try {
            if (send(channel, Map.of(AuthorityKeys.CERTIFICATES, offer.certificates))) {
                var _ = send(channel, keys.read());
                Audit.change(null, "this node's folder", "ShareAuthority " + node);
            }
            answered.put(offer, Deadline.in(REPEAT));
        } catch (IOException | StatusRuntimeException e) {
            // The member is down.
            LOG.debug("{} is offered the authority later: {}", node, e.getMessage());
        }
    }

    private static boolean send(Channel channel, Map<String, String> files) {
        var options = CallOptions.DEFAULT.withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS);
        return ClientCalls.blockingUnaryCall(channel, OFFER, options, JoinService.struct(files))
                .getValue();
    }

    public ServerServiceDefinition definition() {
        var handler =
                ServerCalls.<Struct, BoolValue>asyncUnaryCall((offer, answer) ->
                        Threads.virtual("authority-offer").start(() -> answer(offer, answer)));
        return ServerServiceDefinition.builder(NAME).addMethod(OFFER, handler).build();
    }

    private synchronized void answer(Struct offer, StreamObserver<BoolValue> answer) {
        try {
            var files = JoinService.fields(offer);
            boolean isWanted = keys.wants(files.getOrDefault(AuthorityKeys.CERTIFICATES, ""));
            if (isWanted && files.size() > 1) {
                keys.write(files);
                tls.reload();
                LOG.info("has the keys of the cluster's authority now");
            }
            answer.onNext(BoolValue.of(isWanted));
            answer.onCompleted();
        } catch (IOException | RuntimeException e) {
            LOG.warn("the keys of the cluster's authority were not stored: {}", e.toString());
            answer.onError(Status.INTERNAL.asException());
        }
    }
}
