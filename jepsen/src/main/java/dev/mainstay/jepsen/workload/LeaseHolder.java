package dev.mainstay.jepsen.workload;

import dev.mainstay.client.PutOptions;
import dev.mainstay.client.ReadMode;
import dev.mainstay.client.proto.LeaseGrantRequest;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.LeaseKeepAliveResponse;
import dev.mainstay.client.proto.LeaseRevokeRequest;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import dev.mainstay.support.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// A client that uses one lease after another. It grants the lease, attaches a key, renews it for a
/// while, and then revokes it or lets it expire, reading the key throughout. Used by one thread.
///
/// It renews over raw streams instead of the SDK, because every renewal must be in the history.
final class LeaseHolder {

    private static final int TTL_MIN = 2;
    private static final int TTL_MAX = 4;
    private static final int RENEWALS_MAX = 8;
    private static final int REVOKES_PERCENT = 30;
    // The client abandons a lease that has not expired after this long. The reads so far already
    // prove the violation.
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private enum Phase {
        NONE,
        GRANTED,
        ALIVE,
        ENDING
    }

    private final WorkloadScope scope;
    private final RecordingClient client;
    private final RandomGenerator random;
    private final AtomicLong leases;
    private final List<RawNode> nodes;

    private Phase phase = Phase.NONE;
    private long lease;
    private int renewalsLeft;
    private long ttlSeconds;
    private Deadline renewAt = Deadline.now();
    private Deadline giveUpAt = Deadline.now();

    LeaseHolder(WorkloadScope scope, int who, AtomicLong leases) {
        this.scope = scope;
        this.client = scope.client();
        this.random = scope.random(who);
        this.leases = leases;
        this.nodes =
                scope.site().endpoints().stream()
                        .limit(scope.site().voters())
                        .map(RawNode::new)
                        .toList();
    }

    void step() throws InterruptedException {
        switch (phase) {
            case NONE -> grant();
            case GRANTED -> attach();
            case ALIVE -> live();
            case ENDING -> awaitEnd();
        }
    }

    void close() {
        nodes.forEach(RawNode::close);
    }

    private String key() {
        return scope.key("lease/" + lease);
    }

    private RawNode anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private Duration timeout() {
        return scope.site().callTimeout();
    }

    private void grant() throws InterruptedException {
        lease = leases.incrementAndGet();
        ttlSeconds = random.nextInt(TTL_MIN, TTL_MAX + 1);
        var request = LeaseGrantRequest.newBuilder().setID(id()).setTTL(ttlSeconds).build();
        var node = anyNode();
        var granted =
                client.write(
                        LeaseWorkload.question("grant", ReplyEvents.tree(lease, ttlSeconds)),
                        () -> node.leases(timeout()).leaseGrant(request),
                        answer -> ReplyEvents.ok(ReplyEvents.tree(lease, answer.getTTL()), 0));
        if (granted.isPresent()) {
            renewalsLeft = random.nextInt(RENEWALS_MAX + 1);
            ttlSeconds = granted.get().getTTL();
            renewedNow();
            phase = Phase.GRANTED;
        }
    }

    /// Returns a lease id that differs from those of other runs on the same cluster.
    private long id() {
        return (scope.site().seed() * 1_000_003 + scope.site().prefix().hashCode()) << 24 >>> 1
                | lease;
    }

    private void renewedNow() {
        renewAt = Deadline.in(Duration.ofSeconds(ttlSeconds).dividedBy(3));
    }

    private void attach() throws InterruptedException {
        var tree = ReplyEvents.tree(lease);
        var options = PutOptions.DEFAULT.withLease(id());
        var attached =
                client.write(
                        LeaseWorkload.question("attach", tree),
                        () -> scope.site().database().put(key(), "", options),
                        put -> ReplyEvents.ok(tree, put.revision()));
        phase = attached.isPresent() ? Phase.ALIVE : Phase.NONE;
    }

    private void live() throws InterruptedException {
        if (!renewAt.hasPassed()) {
            var _ = readKey();
        } else if (renewalsLeft > 0) {
            renewalsLeft--;
            renewedNow();
            keepAlive();
        } else {
            if (random.nextInt(100) < REVOKES_PERCENT) {
                revoke();
            }
            giveUpAt = Deadline.in(PATIENCE);
            phase = Phase.ENDING;
        }
    }

    private void awaitEnd() throws InterruptedException {
        if (!readKey() || giveUpAt.hasPassed()) {
            phase = Phase.NONE;
        }
    }

    /// Reads the lease's key, and returns true if it may still exist.
    private boolean readKey() throws InterruptedException {
        var node = random.nextInt(nodes.size());
        var found =
                client.read(
                        new Invocation(
                                "look",
                                ReplyEvents.tree(lease, null),
                                WorkloadScope.at(node, "strict")),
                        () -> scope.pinned(node).get(key(), ReadMode.strict()),
                        answer ->
                                ReplyEvents.ok(
                                        ReplyEvents.tree(lease, answer.count()),
                                        answer.revision()));
        return found.isEmpty() || found.get().count() > 0;
    }

    private void revoke() throws InterruptedException {
        var tree = ReplyEvents.tree(lease);
        var request = LeaseRevokeRequest.newBuilder().setID(id()).build();
        var node = anyNode();
        var _ =
                client.write(
                        LeaseWorkload.question("revoke", tree),
                        () -> node.leases(timeout()).leaseRevoke(request),
                        _ -> ReplyEvents.ok(tree, 0));
    }

    private void keepAlive() throws InterruptedException {
        var node = anyNode();
        var _ =
                client.write(
                        LeaseWorkload.question("keepalive", ReplyEvents.tree(lease, null)),
                        () -> keepAliveOnce(node),
                        answer ->
                                ReplyEvents.ok(
                                        ReplyEvents.tree(lease, Math.max(0, answer.getTTL())), 0));
    }

    /// Sends one keep-alive on a new stream, and waits for the response.
    private LeaseKeepAliveResponse keepAliveOnce(RawNode node) throws InterruptedException {
        var result = new CompletableFuture<LeaseKeepAliveResponse>();
        var requests = node.leaseStreams().leaseKeepAlive(new FirstAnswer(result));
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id()).build());
        try {
            var answer = result.get(timeout().toMillis(), TimeUnit.MILLISECONDS);
            requests.onCompleted();
            return answer;
        } catch (TimeoutException e) {
            requests.onError(Status.CANCELLED.asException());
            throw Status.DEADLINE_EXCEEDED.asRuntimeException();
        } catch (ExecutionException e) {
            throw new StatusRuntimeException(Status.fromThrowable(e));
        }
    }

    private record FirstAnswer(CompletableFuture<LeaseKeepAliveResponse> result)
            implements StreamObserver<LeaseKeepAliveResponse> {

        @Override
        public void onNext(LeaseKeepAliveResponse answer) {
            var _ = result.complete(answer);
        }

        @Override
        public void onError(Throwable failure) {
            var _ = result.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            var _ =
                    result.completeExceptionally(
                            Status.UNAVAILABLE.withDescription("no answer").asException());
        }
    }
}
