package dev.mainstay.sql.extension;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The versions of an extension, and the update scripts between them. Version names have no order
/// of age. Of equally short paths PostgreSQL's is chosen, so that the same scripts run.
public final class VersionGraph {

    private final SortedMap<String, SortedSet<String>> updates = new TreeMap<>();
    private final SortedSet<String> installable = new TreeSet<>();

    VersionGraph() {}

    void addInstallScript(String version) {
        installable.add(version);
        updates.putIfAbsent(version, new TreeSet<>());
    }

    void addUpdateScript(String from, String to) {
        updates.computeIfAbsent(from, _ -> new TreeSet<>()).add(to);
        updates.putIfAbsent(to, new TreeSet<>());
    }

    public List<String> all() {
        return List.copyOf(updates.keySet());
    }

    /// Returns the versions that an installation passes, the first of which has an installation
    /// script; null if there is no way.
    public @Nullable List<String> installPath(String version) {
        List<String> best = null;
        for (var start : installable) {
            var path = shortestPath(start, version, installable);
            if (path != null && (best == null || path.size() <= best.size())) {
                best = path;
            }
        }
        return best;
    }

    /// Returns the versions that an update passes, with both ends; null if there is no way.
    public @Nullable List<String> updatePath(String from, String to) {
        return shortestPath(from, to, Set.of());
    }

    /// Searches breadth first. Each version is reached from the predecessor with the least name.
    private @Nullable List<String> shortestPath(String from, String to, Set<String> avoided) {
        var previous = new HashMap<String, String>();
        previous.put(from, from);
        SortedSet<String> level = new TreeSet<>(Set.of(from));
        while (!level.isEmpty() && !previous.containsKey(to)) {
            var next = new TreeSet<String>();
            for (var version : level) {
                for (var target : updates.getOrDefault(version, new TreeSet<>())) {
                    if (!avoided.contains(target)
                            && previous.putIfAbsent(target, version) == null) {
                        next.add(target);
                    }
                }
            }
            level = next;
        }
        if (!previous.containsKey(to)) {
            return null;
        }
        var path = new ArrayList<>(List.of(to));
        while (!path.getFirst().equals(from)) {
            path.addFirst(previous.getOrDefault(path.getFirst(), from));
        }
        return path;
    }
}
