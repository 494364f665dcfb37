package dev.mainstay.server.site;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongSupplier;

/// Chooses the standby nodes that a primary asks in each round of its [SiteWatch]. Thread-safe.
///
/// A promotion first pauses every node of its site that answers, so any of those nodes shows it.
/// The nodes that are streaming are therefore asked in turn, and all others in every round. When a
/// node has stopped streaming, the next round asks all nodes.
final class StandbyRotation {

    /// While all nodes answer, rounds are half a second apart, and each node is asked at least
    /// every two seconds.
    private static final Duration VALIDITY = Duration.ofMillis(1_400);

    private final LongSupplier nanoTime;

    /// When each streaming node last answered, by address, the earliest first. Guarded by `this`.
    private final SequencedMap<String, Long> answeredNanos = new LinkedHashMap<>();

    StandbyRotation(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Returns those of the addresses that this round must ask.
    synchronized List<String> due(List<String> standbys) {
        answeredNanos.keySet().retainAll(standbys);
        var due = new ArrayList<>(standbys);
        answeredNanos.keySet().stream().skip(1).filter(this::isStreaming).forEach(due::remove);
        return due;
    }

    /// Records a round.
    ///
    /// @param streaming the nodes that have answered that they apply this primary's entries
    synchronized void note(Collection<String> asked, Set<String> streaming) {
        if (asked.stream()
                .anyMatch(at -> answeredNanos.containsKey(at) && !streaming.contains(at))) {
            answeredNanos.clear();
        } else {
            long now = nanoTime.getAsLong();
            asked.stream()
                    .filter(streaming::contains)
                    .forEach(at -> answeredNanos.putLast(at, now));
        }
    }

    /// Returns whether the node at this address has just answered that it is streaming.
    synchronized boolean isStreaming(String address) {
        var answered = answeredNanos.get(address);
        return answered != null && nanoTime.getAsLong() - answered < VALIDITY.toNanos();
    }
}
