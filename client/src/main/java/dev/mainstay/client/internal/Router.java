package dev.mainstay.client.internal;

import dev.mainstay.client.internal.RpcMethod.Route;
import dev.mainstay.client.proto.MemberStatus;
import dev.mainstay.client.proto.MembersRequest;
import dev.mainstay.client.proto.MembersResponse;
import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Chooses the node for each attempt. Thread-safe. Its knowledge is only a hint: nodes forward what
/// they cannot decide, so a wrong hint costs one hop or one attempt.
///
/// From this client, an advertised address may lead to another cluster or to another product, such
/// as etcd. So it gets no call before it has answered with the id of the seeds' cluster.
public final class Router {

    /// A node may wait for silent members for a second before it answers.
    private static final long QUESTION_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long ROUND_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long ROUND_PERIOD_SECONDS = 5;

    /// With it, a node of another cluster refuses a request. See `mainstay.proto`.
    static final Metadata.Key<String> CLUSTER =
            Metadata.Key.of("mainstay-cluster", Metadata.ASCII_STRING_MARSHALLER);

    private final ClusterConnection cluster;
    private final boolean discovers;
    private final List<NodeConnection> seeds;
    private final @Nullable NodeConnection preferred;

    /// Every node ever heard of, by address; a cluster has few.
    private final ConcurrentHashMap<String, NodeConnection> known = new ConcurrentHashMap<>();

    /// The nodes that the application has named, and those that have answered with [#clusterId].
    private final Set<NodeConnection> verified = ConcurrentHashMap.newKeySet();

    private final Set<NodeConnection> verifying = ConcurrentHashMap.newKeySet();

    /// True during a discovery round and the gap after it.
    private final AtomicBoolean asking = new AtomicBoolean();

    // Replaced as a whole by the round in flight; read on every call.
    private volatile List<NodeConnection> candidates;
    private volatile List<NodeConnection> unverified = List.of();
    private volatile @Nullable NodeConnection leader;
    private volatile NodeConnection home;

    /// The id of the first cluster that responded. The client then talks to no other, because an
    /// address can pass to a node of a cluster that lacks what this client has written and seen.
    private volatile @Nullable String clusterId;

    Router(
            ClusterConnection cluster,
            List<String> seeds,
            boolean discovers,
            @Nullable String preferred) {
        this.cluster = cluster;
        this.discovers = discovers;
        var nodes = new ArrayList<NodeConnection>(seeds.size());
        for (var address : seeds) {
            nodes.add(node(address));
        }
        this.seeds = List.copyOf(nodes);
        candidates = this.seeds;
        this.preferred = preferred == null ? null : node(preferred);
        home =
                this.preferred == null
                        ? nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()))
                        : this.preferred;
        verified.addAll(nodes);
        verified.add(home);
    }

    void start() {
        discover();
        cluster.repeat(this::discover, ROUND_PERIOD_SECONDS);
    }

    /// Returns the headers for a request. The object is new each time, because gRPC adds to it.
    public Metadata headers() {
        var headers = new Metadata();
        var id = clusterId;
        if (id != null) {
            headers.put(CLUSTER, id);
        }
        return headers;
    }

    public NodeConnection node(String address) {
        return known.computeIfAbsent(address, a -> new NodeConnection(a, cluster));
    }

    /// Returns the home node, which serves reads until it fails.
    public NodeConnection home() {
        return home;
    }

    /// Returns the node to try next. `last` is the node of the failed attempt, or null for the
    /// first attempt.
    public NodeConnection choose(Route route, @Nullable NodeConnection last) {
        long now = System.nanoTime();
        var first = route == Route.LEADER ? leader : null;
        if (first != null && first != last && first.isUsable(now)) {
            return first;
        }
        var second = home;
        if (second != last && second.isUsable(now)) {
            return second;
        }
        var other = another(candidates, last, now);
        if (second.liveness().isSuspect(now)) {
            home = other;
        }
        return other;
    }

    /// Returns true if a call that leaves `node` has another node to go to.
    boolean hasAlternativeTo(NodeConnection node) {
        return another(candidates, node, System.nanoTime()) != node;
    }

    private static NodeConnection another(
            List<NodeConnection> nodes, @Nullable NodeConnection last, long now) {
        int start = ThreadLocalRandom.current().nextInt(nodes.size());
        @Nullable NodeConnection best = null;
        for (int i = 0; i < nodes.size(); i++) {
            var node = nodes.get((start + i) % nodes.size());
            if (node == last || node.liveness().isSuspect(now)) {
                continue;
            }
            if (node.isUsable(now)) {
                return node;
            }
            if (best == null || node.notBefore() - best.notBefore() < 0) {
                best = node;
            }
        }
        if (best != null) {
            return best;
        }
        return last == null ? nodes.get(start) : last;
    }

    /// Like [#choose], but returns one of `avoided` only if no other node may answer.
    public NodeConnection chooseExcept(Route route, Set<NodeConnection> avoided) {
        var usual = choose(route, null);
        if (!avoided.contains(usual)) {
            return usual;
        }
        var others = candidates.stream().filter(node -> !avoided.contains(node)).toList();
        return others.isEmpty() ? usual : another(others, usual, System.nanoTime());
    }

    /// Records that a node did not respond.
    public void failed(NodeConnection node) {
        if (node == leader) {
            leader = null;
        }
        if (node == home) {
            home = another(candidates, node, System.nanoTime());
        }
        discover();
    }

    /// Records that a node knows no leader.
    public void leaderless() {
        leader = null;
        discover();
    }

    private void discover() {
        if (asking.compareAndSet(false, true)) {
            var order = new ArrayList<>(candidates);
            int turn = ThreadLocalRandom.current().nextInt(order.size());
            Collections.rotate(order, turn);
            long now = System.nanoTime();
            // Unresponsive nodes go last. The node that reads should return to goes first.
            order.sort(Comparator.comparing(node -> !node.isUsable(now)));
            var first = preferred == null ? home : preferred;
            if (first == preferred ? !first.liveness().isSuspect(now) : first.isUsable(now)) {
                order.remove(first);
                order.add(0, first);
            }
            unverified.forEach(this::verify);
            new DiscoveryRound(order).askNext();
        }
    }

    private void askForMembers(NodeConnection node, Receiver<MembersResponse> receiver) {
        cluster.start(
                RpcMethods.MEMBERS_ONCE,
                MembersRequest.getDefaultInstance(),
                System.nanoTime() + QUESTION_NANOS,
                node,
                receiver);
    }

    private void verify(NodeConnection node) {
        if (!verifying.add(node)) {
            return;
        }
        askForMembers(
                node,
                new Receiver<>() {
                    @Override
                    public void answered(MembersResponse answer, NodeConnection from) {
                        if (Long.toUnsignedString(answer.getClusterId()).equals(clusterId)) {
                            verified.add(node);
                            learn(answer);
                        }
                        verifying.remove(node);
                    }

                    @Override
                    public void failed(CallFailure fault) {
                        verifying.remove(node);
                    }
                });
    }

    /// One discovery round: asks the nodes in turn until one knows the leader.
    private final class DiscoveryRound implements Receiver<MembersResponse> {

        private final List<NodeConnection> order;
        private int next;

        DiscoveryRound(List<NodeConnection> order) {
            this.order = order;
        }

        void askNext() {
            if (next == order.size()) {
                end();
                return;
            }
            askForMembers(order.get(next++), this);
        }

        @Override
        public void answered(MembersResponse answer, NodeConnection from) {
            var id = Long.toUnsignedString(answer.getClusterId());
            if (clusterId != null && !id.equals(clusterId)) {
                // The node belongs to another cluster. A proxy may have dropped the header that
                // would have made it refuse.
                Router.this.failed(from);
                askNext();
                return;
            }
            clusterId = id;
            if (learn(answer)) {
                if (from == preferred) {
                    home = from;
                }
                end();
            } else {
                askNext();
            }
        }

        @Override
        public void failed(CallFailure fault) {
            askNext();
        }

        private void end() {
            cluster.schedule(() -> asking.set(false), ROUND_GAP_NANOS, () -> {});
        }
    }

    /// Adopts the members and the leader from a response. Returns true if the node knows a leader.
    private boolean learn(MembersResponse answer) {
        var nodes = new ArrayList<NodeConnection>();
        var others = new ArrayList<NodeConnection>();
        @Nullable NodeConnection leading = null;
        for (var member : answer.getMembersList()) {
            var node = nodeOf(member);
            if (node == null) {
                continue;
            }
            if (!verified.contains(node)) {
                others.add(node);
                continue;
            }
            nodes.add(node);
            if (!member.getSqlAddress().isEmpty()) {
                node.liveness().shareWith(Liveness.ofSql(member.getSqlAddress()));
            }
            if (member.getName().equals(answer.getLeader())) {
                leading = node;
            }
        }
        // Seeds stay as a last resort: an advertised address may not be reachable from here.
        for (var seed : seeds) {
            if (!nodes.contains(seed)) {
                nodes.add(seed);
            }
        }
        candidates = List.copyOf(nodes);
        if (leading != null) {
            leader = leading;
        }
        unverified = List.copyOf(others);
        others.forEach(this::verify);
        return !answer.getLeader().isEmpty();
    }

    private @Nullable NodeConnection nodeOf(MemberStatus member) {
        if (member.getPending() || member.getGrpcAddress().isEmpty()) {
            return null;
        }
        return discovers ? node(member.getGrpcAddress()) : known.get(member.getGrpcAddress());
    }

    void close() {
        known.values().forEach(NodeConnection::close);
    }
}
