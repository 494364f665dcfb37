package dev.mainstay.server.gateway;

import static dev.mainstay.statemachine.mvcc.ClockJumps.TOLERANCE_MICROS;

import dev.mainstay.consensus.EntryClock;
import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.ClusterClock.Reading;
import dev.mainstay.server.gateway.ClusterClock.Sample;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.mvcc.ClockJumps;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Asks the voters for their clocks, keeps the [ClusterClock] by their answers, and reports the
/// clocks that are wrong. Thread-safe.
public final class ClockComparison implements EntryClock {

    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration PAUSE_IN_DOUBT = Duration.ofMillis(100);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);

    /// How long the first entry waits for the clocks of a majority, whose gRPC ports open later
    /// than their Raft ports.
    private static final Duration FIRST_WAIT = Duration.ofSeconds(10);

    /// How long clocks that disagree at the start wait for the other voters to break their tie.
    private static final Duration TIE_WAIT = Duration.ofSeconds(3);

    /// Reads another member's clocks.
    public interface Transport {

        /// Blocks, and returns nothing if the member does not answer in time.
        Optional<Reading> read(Member member, Duration timeout);
    }

    private final Gateway gateway;
    private final Transport transport;

    /// The proposer's thread only.
    private @Nullable Deadline firstWait;

    /// Runs from the first answers of a majority. Volatile: set by any thread that compares.
    private volatile @Nullable Deadline tieWait;

    public ClockComparison(Gateway gateway, Transport transport) {
        this.gateway = gateway;
        this.transport = transport;
    }

    /// Returns the pause before the next [#run].
    public Duration pause() {
        return gateway.clock().isInDoubt() ? PAUSE_IN_DOUBT : PAUSE;
    }

    /// Compares the clocks. Called periodically by one thread, which may block.
    public void run() {
        compare(!gateway.isStarting());
        if (gateway.leadingTerm() != 0 && gateway.clock().isKnown() && isEntryDue()) {
            var nothing = new Command.RaiseOutcomeFloor(gateway.newId(), gateway.since(), 0);
            gateway.write(nothing, Deadline.in(PAUSE), _ -> {});
        }
    }

    private void compare(boolean isCaughtUp) {
        var voters = gateway.membership().voters();
        var self = gateway.status().self();
        var others = voters.stream().filter(voter -> !voter.id().equals(self)).toList();
        var samples = List.copyOf(sample(others).values());
        int silent = others.size() - samples.size();
        var wait = tieWait;
        if (wait == null && silent * 2 < voters.size()) {
            tieWait = Deadline.in(TIE_WAIT);
        }
        boolean mayGuess = isCaughtUp && (silent == 0 || (wait != null && wait.hasPassed()));
        gateway.clock().agree(samples, voters.size(), others.size() < voters.size(), mayGuess);
    }

    private Map<Member, Sample> sample(List<Member> members) {
        var clock = gateway.clock();
        var samples = new ConcurrentHashMap<Member, Sample>();
        try (var threads = Threads.virtual("clock-sample").scope()) {
            for (var member : members) {
                threads.execute(() -> {
                    long asked = clock.monotonic();
                    transport
                            .read(member, ASK_TIMEOUT)
                            .ifPresent(answer -> samples.put(member, clock.sample(asked, answer)));
                });
            }
        }
        return samples;
    }

    /// Returns whether an idle cluster needs an entry, by which [ClockJumps] learns that the clock
    /// is behind the commit times, how far it has come, or that it has caught up.
    private boolean isEntryDue() {
        try (var view = gateway.store().openReadView()) {
            var recorded = view.history().clockJumps();
            long ahead = view.position().micros() - gateway.clock().micros();
            if (!recorded.isOpen()) {
                return ahead > TOLERANCE_MICROS;
            }
            long unrecorded = gateway.clock().micros() - recorded.jumps().getLast().last();
            return ahead < 0 || unrecorded > ClockJumps.UNRECORDED_MICROS / 4;
        }
    }

    @Override
    public long stamp(LongConsumer emptyEntry) {
        var clock = gateway.clock();
        if (!clock.isKnown() && firstWait == null) {
            firstWait = Deadline.in(FIRST_WAIT);
            var _ =
                    firstWait.awaitUninterruptibly(
                            Duration.ofMillis(20),
                            () -> {
                                compare(true);
                                return clock.isKnown();
                            });
        }
        return clock.stamp(emptyEntry);
    }

    /// Describes what is wrong with the clocks of some members, and with the commit times. Blocks.
    public List<String> problems(List<Member> members) {
        var problems = new ArrayList<String>();
        var samples = sample(members);
        for (var member : members) {
            var sample = samples.get(member);
            long skew = sample == null ? 0 : gateway.clock().skewOf(sample);
            if (Math.abs(skew) > TOLERANCE_MICROS) {
                problems.add(
                        String.format(
                                Locale.ROOT,
                                "the clock of %s is %.1f s %s the cluster's",
                                member.id().name(),
                                Math.abs(skew) / 1e6,
                                skew > 0 ? "ahead of" : "behind"));
            }
        }
        try (var view = gateway.store().openReadView()) {
            long now = gateway.clock().micros();
            long ahead = view.position().micros() - now;
            if (ahead > TOLERANCE_MICROS) {
                var jump = view.history().clockJumps(now).jumps().getLast();
                problems.add(
                        String.format(
                                Locale.ROOT,
                                "the clock is %.1f s behind the last commit time: AS OF and"
                                        + " restores may need an LSN for the commits until %s",
                                ahead / 1e6,
                                ClockJumps.timeText(jump.expectedEnd())));
            }
        }
        return problems;
    }

    private long commitsAheadMicros() {
        return Math.max(0, gateway.store().position().micros() - gateway.clock().micros());
    }

    /// Returns the metrics by name.
    public Map<String, Long> gauges() {
        return Map.of(
                "skew_micros",
                gateway.clock().skewMicros(),
                "commits_ahead_micros",
                commitsAheadMicros());
    }
}
