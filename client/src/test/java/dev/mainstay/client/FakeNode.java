package dev.mainstay.client;

import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.CommitRequest;
import dev.mainstay.client.proto.CommitResponse;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.LeaseGrantRequest;
import dev.mainstay.client.proto.LeaseGrantResponse;
import dev.mainstay.client.proto.LeaseGrpc;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.LeaseKeepAliveResponse;
import dev.mainstay.client.proto.LeaseRevokeRequest;
import dev.mainstay.client.proto.LeaseRevokeResponse;
import dev.mainstay.client.proto.LeaseTimeToLiveRequest;
import dev.mainstay.client.proto.LeaseTimeToLiveResponse;
import dev.mainstay.client.proto.MaintenanceGrpc;
import dev.mainstay.client.proto.MemberStatus;
import dev.mainstay.client.proto.MembersRequest;
import dev.mainstay.client.proto.MembersResponse;
import dev.mainstay.client.proto.OutcomeRequest;
import dev.mainstay.client.proto.OutcomeResponse;
import dev.mainstay.client.proto.ReadMode;
import dev.mainstay.client.proto.ReadRequest;
import dev.mainstay.client.proto.ReadResponse;
import dev.mainstay.client.proto.ResponseHeader;
import dev.mainstay.client.proto.StatusRequest;
import dev.mainstay.client.proto.StatusResponse;
import dev.mainstay.client.proto.StoreGrpc;
import dev.mainstay.client.proto.TransferRequest;
import dev.mainstay.client.proto.TransferResponse;
import dev.mainstay.client.proto.TxnRequest;
import dev.mainstay.client.proto.TxnResponse;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A fake node, which answers from the cluster's state unless a test has planned another [Fate].
final class FakeNode {

    /// What happens to one call.
    enum Fate {
        SERVE,
        /// The call is executed, and its response is lost.
        SERVE_AND_LOSE,
        /// The request is lost before it is executed.
        LOSE,
        NO_LEADER,
        /// No answer, ever.
        HANG,
        EXPIRED,
        NO_SPACE,
        TOO_MANY_OPERATIONS,
        NO_LEASE
    }

    private final FakeCluster cluster;
    private final String serverName;
    private final String address;
    private final Queue<Fate> fates = new ConcurrentLinkedQueue<>();

    // Set by tests, read by calls.
    private volatile Fate standing = Fate.SERVE;
    private volatile Duration membersAfter = Duration.ZERO;
    private volatile long clusterId = 7;
    private volatile boolean checksCluster = true;
    private volatile boolean wasNamed;
    private volatile boolean isFrozen;
    private volatile @Nullable Server server;

    final List<CommitRequest> commits = new CopyOnWriteArrayList<>();
    final List<CommitRequest> repetitions = new CopyOnWriteArrayList<>();
    final List<ReadRequest> reads = new CopyOnWriteArrayList<>();
    final List<Long> renewals = new CopyOnWriteArrayList<>();
    final List<Long> revocations = new CopyOnWriteArrayList<>();
    final AtomicInteger strictRevisionReads = new AtomicInteger();
    final AtomicInteger probes = new AtomicInteger();
    final FakeWatches watches;

    FakeNode(FakeCluster cluster, String serverName, String address) {
        this.cluster = cluster;
        this.serverName = serverName;
        this.address = address;
        this.watches = new FakeWatches(cluster);
        start();
    }

    void start() {
        try {
            server =
                    InProcessServerBuilder.forName(serverName)
                            .directExecutor()
                            .addService(new Store())
                            .addService(new Admin())
                            .addService(new Lease())
                            .addService(new Maintenance(cluster::header))
                            .addService(new Kv())
                            .addService(health())
                            .addService(watches)
                            .intercept(new SameCluster())
                            .build()
                            .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void stop() {
        var running = server;
        if (running != null) {
            running.shutdownNow();
        }
    }

    ReadRequest lastRead() {
        return reads.get(reads.size() - 1);
    }

    /// Sets the fates of the next commits, reads, grants and renewals, in their order.
    void plan(Fate... next) {
        fates.addAll(List.of(next));
    }

    /// Sets the fate of all calls for which none is planned.
    void always(Fate fate) {
        standing = fate;
    }

    void answerMembersAfter(Duration delay) {
        membersAfter = delay;
    }

    void belongTo(long otherCluster) {
        clusterId = otherCluster;
    }

    /// Makes the node serve calls that name another cluster, as etcd would.
    void ignoreClusterHeader() {
        checksCluster = false;
    }

    /// Whether a request has named its cluster.
    boolean wasNamed() {
        return wasNamed;
    }

    /// Makes the node ignore all new calls and send no events, or ends that state.
    void setFrozen(boolean frozen) {
        isFrozen = frozen;
    }

    void feed() {
        if (!isFrozen) {
            watches.feed();
        }
    }

    private Fate next() {
        var planned = fates.poll();
        return planned == null ? standing : planned;
    }

    private <A> void meet(Fate fate, StreamObserver<A> to, Supplier<A> work) {
        switch (fate) {
            case SERVE -> {
                to.onNext(work.get());
                to.onCompleted();
            }
            case SERVE_AND_LOSE -> {
                var unused = work.get();
                fail(to, Status.UNAVAILABLE.withDescription("connection reset"));
            }
            case LOSE -> fail(to, Status.UNAVAILABLE.withDescription("connection reset"));
            case NO_LEADER -> fail(to, Status.UNAVAILABLE.withDescription("etcdserver: no leader"));
            case HANG -> {}
            case EXPIRED ->
                    fail(to, Status.FAILED_PRECONDITION.withDescription("transaction id expired"));
            case NO_SPACE ->
                    fail(
                            to,
                            Status.RESOURCE_EXHAUSTED.withDescription(
                                    "etcdserver: mvcc: database space exceeded"));
            case TOO_MANY_OPERATIONS ->
                    fail(
                            to,
                            Status.INVALID_ARGUMENT.withDescription(
                                    "etcdserver: too many operations in txn request"));
            case NO_LEASE ->
                    fail(
                            to,
                            Status.NOT_FOUND.withDescription(
                                    "etcdserver: requested lease not found"));
        }
    }

    private static void fail(StreamObserver<?> to, Status status) {
        to.onError(status.asRuntimeException());
    }

    /// Checks the cluster id of each call, as a real node does.
    private final class SameCluster implements ServerInterceptor {

        private static final Metadata.Key<String> CLUSTER =
                Metadata.Key.of("mainstay-cluster", Metadata.ASCII_STRING_MARSHALLER);

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (isFrozen) {
                return new ServerCall.Listener<>() {};
            }
            var meant = headers.get(CLUSTER);
            wasNamed |= meant != null;
            if (meant == null || !checksCluster || meant.equals(Long.toString(clusterId))) {
                return next.startCall(call, headers);
            }
            call.close(
                    Status.FAILED_PRECONDITION.withDescription(
                            "this node belongs to another cluster: 8, not 7"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }

    private ServerServiceDefinition health() {
        var check =
                AdminGrpc.getMembersMethod().toBuilder()
                        .setFullMethodName("grpc.health.v1.Health/Check")
                        .build();
        return ServerServiceDefinition.builder("grpc.health.v1.Health")
                .addMethod(
                        check,
                        ServerCalls.asyncUnaryCall((request, to) -> {
                            probes.incrementAndGet();
                            meet(Fate.SERVE, to, MembersResponse::getDefaultInstance);
                        }))
                .build();
    }

    static final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {

        private final Supplier<ResponseHeader> header;

        Maintenance(Supplier<ResponseHeader> header) {
            this.header = header;
        }

        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> to) {
            to.onNext(StatusResponse.newBuilder().setHeader(header.get()).build());
            to.onCompleted();
        }
    }

    private final class Kv extends KVGrpc.KVImplBase {

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> to) {
            strictRevisionReads.incrementAndGet();
            meet(next(), to, () -> TxnResponse.newBuilder().setHeader(cluster.header()).build());
        }
    }

    private final class Store extends StoreGrpc.StoreImplBase {

        @Override
        public void commit(CommitRequest request, StreamObserver<CommitResponse> to) {
            commits.add(request);
            var fate = next();
            meet(fate, to, () -> cluster.commit(request));
            if (fate == Fate.SERVE && request.getRepeatedAttempt()) {
                repetitions.add(request);
            }
        }

        @Override
        public void read(ReadRequest request, StreamObserver<ReadResponse> to) {
            reads.add(request);
            meet(
                    request.getMode() == ReadMode.LOCAL ? Fate.SERVE : next(),
                    to,
                    () ->
                            ReadResponse.newBuilder()
                                    .setRange(cluster.range(request.getRange()))
                                    .setStalenessMillis(-1)
                                    .build());
        }

        @Override
        public void outcome(OutcomeRequest request, StreamObserver<OutcomeResponse> to) {
            var known = cluster.outcome(request.getId());
            var answer = OutcomeResponse.newBuilder().setState(OutcomeResponse.State.ABORTED);
            answer.setRevision(cluster.revision());
            if (known != null) {
                answer.setState(OutcomeResponse.State.COMMITTED)
                        .setRevision(known.getTxn().getHeader().getRevision());
            }
            to.onNext(answer.build());
            to.onCompleted();
        }
    }

    private final class Admin extends AdminGrpc.AdminImplBase {

        @Override
        public void members(MembersRequest request, StreamObserver<MembersResponse> to) {
            var answer =
                    MembersResponse.newBuilder()
                            .setClusterId(clusterId)
                            .setLeader(cluster.leader());
            for (var member : List.of(FakeCluster.A, FakeCluster.B, FakeCluster.C)) {
                answer.addMembers(
                        MemberStatus.newBuilder()
                                .setName(member)
                                .setGrpcAddress(member)
                                .setRole(member.equals(cluster.leader()) ? "leader" : "follower"));
            }
            if (membersAfter.compareTo(Duration.ZERO) > 0) {
                CompletableFuture.delayedExecutor(membersAfter.toMillis(), TimeUnit.MILLISECONDS)
                        .execute(() -> answer(answer.build(), to));
            } else {
                answer(answer.build(), to);
            }
        }

        private void answer(MembersResponse answer, StreamObserver<MembersResponse> to) {
            to.onNext(answer);
            to.onCompleted();
        }

        @Override
        public void transfer(TransferRequest request, StreamObserver<TransferResponse> to) {
            meet(
                    next(),
                    to,
                    () -> {
                        cluster.leader(request.getTarget());
                        return TransferResponse.newBuilder().setLeader(address).build();
                    });
        }
    }

    private final class Lease extends LeaseGrpc.LeaseImplBase {

        @Override
        public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> to) {
            boolean exists;
            synchronized (cluster) {
                exists = cluster.leases.containsKey(request.getID());
            }
            if (exists) {
                fail(
                        to,
                        Status.FAILED_PRECONDITION.withDescription(
                                "etcdserver: lease already exists"));
                return;
            }
            meet(
                    next(),
                    to,
                    () -> {
                        synchronized (cluster) {
                            cluster.leases.put(request.getID(), request.getTTL());
                        }
                        return LeaseGrantResponse.newBuilder()
                                .setID(request.getID())
                                .setTTL(request.getTTL())
                                .build();
                    });
        }

        @Override
        public void leaseRevoke(
                LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> to) {
            revocations.add(request.getID());
            boolean existed;
            synchronized (cluster) {
                existed = cluster.leases.remove(request.getID()) != null;
            }
            meet(existed ? next() : Fate.NO_LEASE, to, LeaseRevokeResponse::getDefaultInstance);
        }

        @Override
        public void leaseTimeToLive(
                LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> to) {
            to.onNext(LeaseTimeToLiveResponse.newBuilder().setTTL(-1).build());
            to.onCompleted();
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
                StreamObserver<LeaseKeepAliveResponse> to) {
            return new StreamObserver<>() {
                @Override
                public void onNext(LeaseKeepAliveRequest request) {
                    renewals.add(request.getID());
                    renew(request.getID(), to);
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {
                    to.onCompleted();
                }
            };
        }

        private void renew(long id, StreamObserver<LeaseKeepAliveResponse> to) {
            long ttl;
            synchronized (cluster) {
                ttl = cluster.leases.getOrDefault(id, 0L);
            }
            switch (next()) {
                case SERVE ->
                        to.onNext(
                                LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(ttl).build());
                case HANG -> {}
                default -> fail(to, Status.UNAVAILABLE.withDescription("etcdserver: no leader"));
            }
        }
    }
}
