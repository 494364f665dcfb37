package dev.mainstay.jepsen.workload;

import dev.mainstay.client.Database;
import dev.mainstay.client.KeyValue;
import dev.mainstay.client.RangeResult;
import dev.mainstay.jepsen.history.CallMetadata;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// One workload's part of a [WorkloadTarget]: its key prefix, its clients and its random choices.
/// Immutable.
record WorkloadScope(WorkloadTarget site, String workload) {

    /// Returns the full key for a name within this workload.
    String key(Object name) {
        return root() + name;
    }

    /// Returns the prefix of all of this workload's keys.
    String root() {
        return site.prefix() + workload + "/";
    }

    RecordingClient client() {
        return new RecordingClient(site.recorder(), workload);
    }

    /// Returns a seeded random generator, which differs for each worker number `who`.
    RandomGenerator random(int who) {
        return new SplittableRandom(site.seed() * 31 + workload.hashCode() * 1_000L + who);
    }

    Database pinned(int node) {
        return site.pinned().get(node);
    }

    static CallMetadata at(int node, String mode) {
        return CallMetadata.node(WorkloadTarget.nodeName(node)).withMode(mode);
    }

    /// Parses an entry's value as a number.
    static long valueOf(KeyValue entry) {
        return Long.parseLong(entry.value().text());
    }

    static long valueOf(RangeResult found) {
        return found.entry().map(WorkloadScope::valueOf).orElse(0L);
    }

    static long modRevisionOf(RangeResult found) {
        return found.entry().map(KeyValue::modRevision).orElse(0L);
    }

    /// Returns the number at the end of the entry's key.
    static long lastOf(KeyValue entry) {
        var key = entry.key().text();
        return Long.parseLong(key.substring(key.lastIndexOf('/') + 1));
    }
}
