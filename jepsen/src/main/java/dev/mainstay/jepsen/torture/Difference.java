package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.workload.WorkloadTarget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The keys on which members differ, earliest divergence first.
///
/// @param lines one readable line per key
/// @param revisions the revisions of versions that only some members have
record Difference(List<String> lines, Set<Long> revisions) {

    /// Stands for keys that were not compared.
    static final Difference NONE = new Difference(List.of(), Set.of());

    private static final int KEYS_SHOWN = 5;
    private static final int VALUE_SHOWN = 40;

    /// The newest version of a key on one member.
    record Held(String value, long revision) {}

    private record Apart(
            String key, Map<String, List<String>> nodesByVersion, Set<Long> revisions) {

        long first() {
            return revisions.iterator().next();
        }

        String line() {
            return nodesByVersion.entrySet().stream()
                    .map(e -> e.getKey() + " on " + String.join(", ", e.getValue()))
                    .collect(Collectors.joining("; ", key + ": ", ""));
        }
    }

    /// @param members each member's keys and their newest versions
    static Difference between(List<Map<String, Held>> members) {
        var keys = new TreeSet<String>();
        members.forEach(member -> keys.addAll(member.keySet()));
        var apart = new ArrayList<Apart>();
        for (var key : keys) {
            var held = compareKey(key, members);
            if (held.nodesByVersion.size() > 1) {
                apart.add(held);
            }
        }
        apart.sort(Comparator.comparingLong(Apart::first));
        var lines = new ArrayList<String>();
        var revisions = new TreeSet<Long>();
        for (var key : apart.subList(0, Math.min(KEYS_SHOWN, apart.size()))) {
            lines.add(key.line());
            revisions.addAll(key.revisions);
        }
        if (apart.isEmpty()) {
            lines.add("all keys are equal: leases or settings are not");
        } else if (apart.size() > KEYS_SHOWN) {
            lines.add("and %d more keys".formatted(apart.size() - KEYS_SHOWN));
        }
        return new Difference(List.copyOf(lines), Set.copyOf(revisions));
    }

    private static Apart compareKey(String key, List<Map<String, Held>> members) {
        var nodes = new LinkedHashMap<String, List<String>>();
        var revisions = new TreeSet<Long>();
        for (int node = 0; node < members.size(); node++) {
            var held = members.get(node).get(key);
            nodes.computeIfAbsent(text(held), _ -> new ArrayList<>())
                    .add(WorkloadTarget.nodeName(node));
            if (held != null) {
                revisions.add(held.revision);
            }
        }
        return new Apart(key, nodes, revisions);
    }

    private static String text(@Nullable Held held) {
        if (held == null) {
            return "nothing";
        }
        var value = held.value;
        var shown = value.length() > VALUE_SHOWN ? value.substring(0, VALUE_SHOWN) + "…" : value;
        return "'%s' of revision %d".formatted(shown, held.revision);
    }
}
