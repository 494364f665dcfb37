package dev.mainstay.server.site;

import dev.mainstay.sql.error.SqlErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The leader's job that fails while a node of a standby cluster, or a replica, is silent, or while
/// a standby lacks old entries. No commit waits for these copies, so nothing else would show it.
/// Ages are measured by this node's monotonic clock alone. Used by one thread at a time.
public final class CopyWatch {
    /// A restart or a burst of writes takes less.
    private static final Duration AGE_MAX = Duration.ofSeconds(30);

    private static final int SAMPLES_MAX = 1_000;

    /// When this node was first seen at each index of the log.
    private final NavigableMap<Long, Long> reachedNanos = new TreeMap<>();

    /// Since when each address has not answered.
    private final Map<String, Long> silentNanos = new HashMap<>();

    /// Asks all copies, and throws if one is silent or behind.
    public void check(SiteNode node) {
        var standbys = node.standbys();
        var membership = node.gateway.membership();
        var copies = new ArrayList<>(standbys);
        membership.members().stream()
                .filter(member -> !membership.voters().contains(member))
                .forEach(member -> copies.add(member.grpcAddress()));
        long index = node.gateway.store().position().index();
        var applied = new HashMap<String, Long>();
        node.probe(copies)
                .forEach((address, probe) -> applied.put(address, probe.position().index()));
        var problems = problems(System.nanoTime(), index, copies, standbys, applied);
        if (!problems.isEmpty()) {
            throw SqlErrors.wrongState(String.join("; ", problems));
        }
    }

    /// @param index how far this node has applied the log
    /// @param standbys the copies that must keep up. A replica may be delayed on purpose
    /// @param applied the index of each copy that has answered
    List<String> problems(
            long now,
            long index,
            List<String> copies,
            List<String> standbys,
            Map<String, Long> applied) {
        reachedNanos.putIfAbsent(index, now);
        if (reachedNanos.size() > SAMPLES_MAX) {
            reachedNanos.pollFirstEntry();
        }
        silentNanos.keySet().removeIf(copy -> applied.containsKey(copy) || !copies.contains(copy));
        var problems = new ArrayList<String>();
        for (var copy : copies) {
            boolean isStandby = standbys.contains(copy);
            var own = applied.get(copy);
            var lacked = own == null || !isStandby ? null : reachedNanos.higherEntry(own);
            long since =
                    own == null
                            ? silentNanos.computeIfAbsent(copy, _ -> now)
                            : lacked == null ? now : lacked.getValue();
            var age = Duration.ofNanos(now - since);
            if (age.compareTo(AGE_MAX) > 0) {
                problems.add(
                        "the %s at %s %s at least %d s"
                                .formatted(
                                        isStandby ? "standby" : "replica",
                                        copy,
                                        own == null ? "has been silent for" : "is behind by",
                                        age.toSeconds()));
            }
        }
        return problems;
    }
}
