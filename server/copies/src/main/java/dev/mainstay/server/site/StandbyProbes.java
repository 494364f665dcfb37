package dev.mainstay.server.site;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// The probes that a primary has sent to standby nodes. Belongs to the [SiteWatch]'s thread.
///
/// A round does not wait for a silent node, because the primary takes writes until another node's
/// answer shows a promotion. A slow node keeps its probe, whose answer counts in a later round.
///
/// @param <T> a node's answer
final class StandbyProbes<T> {
    private static final Duration ROUND_WAIT = Duration.ofMillis(300);

    private final Function<String, CompletableFuture<Optional<T>>> start;
    private final Map<String, CompletableFuture<Optional<T>>> open = new LinkedHashMap<>();

    /// @param start probes the node at an address, with a timeout
    StandbyProbes(Function<String, CompletableFuture<Optional<T>>> start) {
        this.start = start;
    }

    /// Asks the nodes that have no open probe, and returns all answers that have arrived since the
    /// last round, by address.
    Map<String, T> round(Collection<String> addresses) {
        var started =
                addresses.stream()
                        .filter(address -> !open.containsKey(address))
                        .map(address -> open.computeIfAbsent(address, start))
                        .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(started)
                .completeOnTimeout(null, ROUND_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        var answers = new LinkedHashMap<String, T>();
        for (var probes = open.entrySet().iterator(); probes.hasNext(); ) {
            var probe = probes.next();
            if (probe.getValue().isDone()) {
                probe.getValue().join().ifPresent(answer -> answers.put(probe.getKey(), answer));
                probes.remove();
            }
        }
        return answers;
    }

    /// Forgets the open probes, whose answers would be out of date at the next round.
    void abandon() {
        open.clear();
    }
}
