package dev.mainstay.client.jdbc;

import dev.mainstay.client.internal.Liveness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What the connections to one list of hosts know about the cluster. Thread-safe. The roles of the
/// nodes are only a hint, because every node serves every transaction.
///
/// Only the *seeds*, the addresses in the URL, say which cluster is meant. From this client an
/// advertised address may lead to any other.
final class Members {

    /// How long a node is the last choice after it has failed.
    private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// The same for an advertised address that has answered, but seems to lead elsewhere.
    private static final long MISLEADING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Map<List<Object>, Members> SHARED = new ConcurrentHashMap<>();

    /// What a node says of itself and its cluster. Members are named by their advertised addresses.
    ///
    /// @param leader empty if the node knows none
    /// @param isReadOnly whether the whole cluster was a standby or was fenced. A fence may be
    ///   lifted at any time
    record Report(
            String cluster,
            long term,
            String self,
            String leader,
            boolean isReadOnly,
            List<String> members) {

        static final Report NONE = new Report("", 0, "", "", true, List.of());

        static Report of(Message message) {
            var fields = message.fields().stream().map(Message::text).toList();
            return new Report(
                    fields.get(0),
                    Long.parseLong(fields.get(1)),
                    fields.get(2),
                    fields.get(3),
                    Boolean.parseBoolean(fields.get(4)),
                    fields.subList(5, fields.size()));
        }

        /// Returns whether the session can never commit. A standby site takes writes only after its
        /// nodes have started again, under another name of the cluster.
        boolean isOfStandbySite() {
            return cluster.endsWith(".standby");
        }
    }

    private final List<String> seeds;
    private final boolean discovers;

    /// The advertised address of the node that has last answered at an address.
    private final Map<String, String> advertised = new ConcurrentHashMap<>();

    /// The cluster that each seed has led to at its last login.
    private final Map<String, String> named = new ConcurrentHashMap<>();

    private final Map<String, Long> avoidedUntil = new ConcurrentHashMap<>();
    private volatile Report newest = Report.NONE;

    private Members(Options options) {
        seeds = options.seeds();
        discovers = options.discoversMembers();
    }

    static Members of(Options options) {
        // A socket factory may take the same hosts to another network.
        var key =
                List.of(
                        options.seeds(),
                        options.discoversMembers(),
                        options.properties().getProperty("socketFactory", ""),
                        options.properties().getProperty("socketFactoryArg", ""));
        return SHARED.computeIfAbsent(List.copyOf(key), unused -> new Members(options));
    }

    /// @param isLogin false for the report of an open session, whose address may lead elsewhere by
    ///   now
    synchronized void learn(String address, Report report, boolean isLogin) {
        if (isLogin && isSeed(address)) {
            named.put(address, report.cluster);
        }
        if (!isNamed(report.cluster)) {
            return;
        }
        advertised.put(address, report.self);
        boolean isNewer =
                report.cluster.equals(newest.cluster)
                        ? report.term >= newest.term && !report.leader.isEmpty()
                        : !report.isReadOnly || newest.isReadOnly || !isNamed(newest.cluster);
        if (isNewer && report.term > newest.term) {
            // A node that has just won an election is back.
            avoidedUntil
                    .keySet()
                    .removeIf(one -> advertised.getOrDefault(one, one).equals(report.leader));
        }
        if (isNewer) {
            newest = report;
        }
        if (discovers) {
            // This looks up the members' names before a failover needs them.
            report.members.forEach(Liveness::ofSql);
        }
    }

    boolean isSeed(String address) {
        return seeds.contains(address);
    }

    /// Returns whether a seed leads to this cluster.
    boolean isNamed(String cluster) {
        return named.containsValue(cluster);
    }

    /// Returns whether any node has ever answered.
    boolean isKnown() {
        return !advertised.isEmpty();
    }

    void failed(String address) {
        avoidedUntil.put(address, System.nanoTime() + AVOIDED_NANOS);
    }

    void misleads(String address) {
        avoidedUntil.put(address, System.nanoTime() + MISLEADING_NANOS);
    }

    /// Returns the seeds, and the members that no seed is known to lead to.
    List<String> addresses() {
        var all = new LinkedHashSet<>(seeds);
        if (discovers) {
            var others = new ArrayList<>(newest.members);
            seeds.stream()
                    .filter(seed -> !hasFailed(seed))
                    .forEach(seed -> others.remove(advertised.get(seed)));
            all.addAll(others);
        }
        return List.copyOf(all);
    }

    /// Returns all addresses, the best first.
    List<String> candidates(boolean wantsFollower) {
        var ranks = new HashMap<String, Integer>();
        for (var address : addresses()) {
            int health = Liveness.ofSql(address).isSilent() ? 8 : hasFailed(address) ? 4 : 0;
            ranks.put(address, health + roleRank(address, wantsFollower));
        }
        var all = new ArrayList<>(ranks.keySet());
        Collections.shuffle(all);
        all.sort(Comparator.comparing(address -> ranks.getOrDefault(address, 0)));
        return all;
    }

    /// Like [#candidates], for a new connection. It asks the seeds first, because they may lead to
    /// another cluster than the one whose members are known.
    List<String> firstCandidates() {
        var all = new ArrayList<>(candidates(false));
        var first =
                all.stream().filter(one -> isSeed(one) && !Liveness.ofSql(one).isSilent()).toList();
        all.removeAll(first);
        all.addAll(0, first);
        return all;
    }

    /// Returns 0 for the wanted role, and 3 for a node of another cluster, such as a second site.
    /// Only a whole login shows that such a node cannot take over a session.
    private int roleRank(String address, boolean wantsFollower) {
        if (hasRole(address, wantsFollower)) {
            return 0;
        }
        if (isUnexplored(address)) {
            return 1;
        }
        return newest.members.contains(advertised.getOrDefault(address, address)) ? 2 : 3;
    }

    /// Returns whether a session has no reason to leave this address.
    boolean suits(String address, boolean wantsFollower) {
        return hasRole(address, wantsFollower) && !hasFailed(address);
    }

    /// Returns an address that may suit, or null.
    @Nullable String better(boolean wantsFollower) {
        var best = candidates(wantsFollower).get(0);
        return !hasFailed(best) && (hasRole(best, wantsFollower) || isUnexplored(best))
                ? best
                : null;
    }

    private boolean hasRole(String address, boolean wantsFollower) {
        var known = newest;
        var member = advertised.getOrDefault(address, address);
        return known.members.contains(member) && known.leader.equals(member) != wantsFollower;
    }

    private boolean isUnexplored(String address) {
        return !advertised.containsKey(address) && !newest.members.contains(address);
    }

    /// A failed node counts as such until it answers a probe, so that no transaction waits for it.
    private boolean hasFailed(String address) {
        var until = avoidedUntil.get(address);
        if (until == null) {
            return false;
        }
        if (System.nanoTime() - until > 0) {
            var liveness = Liveness.ofSql(address);
            if (liveness.isAnswering()) {
                avoidedUntil.remove(address, until);
                return false;
            }
            liveness.probe();
        }
        return true;
    }
}
