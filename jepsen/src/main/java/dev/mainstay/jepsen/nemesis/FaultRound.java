package dev.mainstay.jepsen.nemesis;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;

/// One fault, or two that overlap, as planned.
record FaultRound(Planned first, Optional<Overlap> second, Duration rest) {

    /// @param random the fault's own generator for choosing targets, so that its draws do not
    ///   affect later rounds
    record Planned(Nemesis nemesis, Duration lasts, SplittableRandom random) {}

    /// @param after the delay from the start of the first fault
    record Overlap(Planned planned, Duration after) {}

    /// Plans rounds from the seed alone, so the same seed gives the same rounds whatever the
    /// cluster does.
    ///
    /// Every nemesis begins a round or overlaps one before any begins a second round.
    static final class Planner {

        private final List<Nemesis> nemeses;
        private final FaultPace pace;
        private final int nodes;
        private final SplittableRandom random;
        private final ArrayDeque<Nemesis> deck = new ArrayDeque<>();

        Planner(List<Nemesis> nemeses, FaultPace pace, int nodes, long seed) {
            this.nemeses = List.copyOf(nemeses);
            this.pace = pace;
            this.nodes = nodes;
            this.random = new SplittableRandom(seed);
        }

        FaultRound next() {
            var first = plan(draw());
            var overlaps = pace.overlaps(random);
            var partners = nemeses.stream().filter(other -> fits(first.nemesis(), other)).toList();
            if (!overlaps || partners.isEmpty()) {
                return new FaultRound(first, Optional.empty(), pace.rest(random));
            }
            var second = plan(partners.get(random.nextInt(partners.size())));
            deck.remove(second.nemesis());
            var after = Duration.ofMillis(random.nextLong(first.lasts().toMillis() + 1));
            return new FaultRound(
                    first, Optional.of(new Overlap(second, after)), pace.rest(random));
        }

        private Planned plan(Nemesis nemesis) {
            return new Planned(nemesis, pace.fault(nemesis, random), random.split());
        }

        private Nemesis draw() {
            if (deck.isEmpty()) {
                var order = new ArrayList<>(nemeses);
                Collections.shuffle(order, Random.from(random));
                deck.addAll(order);
            }
            return deck.remove();
        }

        private boolean fits(Nemesis one, Nemesis other) {
            return !one.worksOn().equals(other.worksOn())
                    && one.takes(nodes) + other.takes(nodes) <= (nodes - 1) / 2;
        }
    }
}
