package dev.mainstay.server.site;

import dev.mainstay.consensus.ThrottledWarnings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Measures how long each node of a standby cluster and each replica has been silent, and how far a
/// standby is behind. No commit waits for these copies, so nothing else would show it.
///
/// Every voter measures, by its own monotonic clock, so that an election does not reset the ages.
/// Only the leader reports them. One thread at a time calls [#check]; any may read the results.
public final class CopyWatch {

    /// A restart or a burst of writes takes less.
    private static final Duration AGE_MAX = Duration.ofSeconds(30);

    private static final int SAMPLES_MAX = 1_000;

    /// How far one copy is behind.
    ///
    /// @param applied the copy's log index; null if the copy is silent
    /// @param sinceNanos when the copy fell silent, or when this node had the first entry that the
    ///   copy lacks
    record Lag(
            String address,
            boolean isStandby,
            @Nullable Long applied,
            long sinceNanos,
            long nowNanos) {

        Duration age() {
            return Duration.ofNanos(nowNanos - sinceNanos);
        }

        String describe() {
            return "the %s at %s %s at least %d s"
                    .formatted(
                            isStandby ? "standby" : "replica",
                            address,
                            applied == null ? "has been silent for" : "is behind by",
                            age().toSeconds());
        }
    }

    /// When this node was first seen at each index of the log.
    private final NavigableMap<Long, Long> reachedNanos = new TreeMap<>();

    /// The copies that were silent or lacked an entry at the last check, by address.
    private Map<String, Lag> behind = Map.of();

    private final ThrottledWarnings warnings = new ThrottledWarnings();

    /// Empty unless this node leads. Volatile: written by [#check].
    private volatile List<Lag> reported = List.of();

    /// Asks all copies.
    public void check(SiteNode node) {
        var gateway = node.gateway;
        var membership = gateway.membership();
        var standbys = node.standbys();
        var copies = new ArrayList<String>();
        if (!gateway.isReadOnly() && !membership.isReplica(node.self)) {
            copies.addAll(standbys);
            membership.members().stream()
                    .filter(member -> !membership.voters().contains(member))
                    .forEach(member -> copies.add(member.grpcAddress()));
        }
        long index = gateway.store().position().index();
        var applied = new HashMap<String, Long>();
        node.probe(copies)
                .forEach((address, probe) -> applied.put(address, probe.position().index()));
        var lags = measure(System.nanoTime(), index, copies, standbys, applied);
        reported = gateway.status().isLeader() ? lags : List.of();
        if (!problems().isEmpty() && warnings.isDue()) {
            LoggerFactory.getLogger(CopyWatch.class).warn("{}", String.join("; ", problems()));
        }
    }

    /// Returns a sentence for each copy that is too far behind.
    public List<String> problems() {
        return problems(reported);
    }

    static List<String> problems(List<Lag> lags) {
        return lags.stream()
                .filter(lag -> lag.age().compareTo(AGE_MAX) > 0)
                .map(Lag::describe)
                .toList();
    }

    /// Returns the age of each copy, by its gRPC address.
    public Map<String, Long> lagSeconds() {
        return reported.stream()
                .collect(Collectors.toMap(Lag::address, lag -> lag.age().toSeconds(), Math::max));
    }

    /// @param index how far this node has applied the log
    /// @param standbys the copies that must keep up. A replica may be delayed on purpose
    /// @param applied the index of each copy that has answered
    List<Lag> measure(
            long now,
            long index,
            List<String> copies,
            List<String> standbys,
            Map<String, Long> applied) {
        reachedNanos.putIfAbsent(index, now);
        if (reachedNanos.size() > SAMPLES_MAX) {
            reachedNanos.pollFirstEntry();
        }
        var before = behind;
        behind = new HashMap<>();
        var lags = new ArrayList<Lag>();
        for (var copy : copies) {
            boolean isStandby = standbys.contains(copy);
            var own = applied.get(copy);
            var lacked = own == null || !isStandby ? null : reachedNanos.higherEntry(own);
            long since = lacked == null ? now : lacked.getValue();
            // A copy that has not moved keeps its age, which may be older than every sample.
            var last = before.get(copy);
            if (last != null && Objects.equals(last.applied, own)) {
                since = last.sinceNanos;
            }
            var lag = new Lag(copy, isStandby, own, since, now);
            lags.add(lag);
            if (own == null || lacked != null) {
                behind.put(copy, lag);
            }
        }
        return lags;
    }
}
