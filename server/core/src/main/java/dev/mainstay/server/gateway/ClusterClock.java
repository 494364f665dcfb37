package dev.mainstay.server.gateway;

import static dev.mainstay.statemachine.mvcc.ClockJumps.TOLERANCE_MICROS;
import static dev.mainstay.statemachine.mvcc.ClockJumps.UNKNOWN;

import dev.mainstay.consensus.EntryClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The cluster's time as this node knows it, in microseconds since 1970. Thread-safe.
///
/// The time runs by the monotonic clock, and moves only as far as the wall clocks of a majority of
/// the voters demand. So it is their median if all have answered, a jump of one clock changes
/// nothing even before the next comparison, and of two clocks that disagree the steady one wins.
/// While this node's wall clock is close to that time, the wall clock is used, so that a commit
/// lies between the values of `now()` before and after it.
///
/// An *offset* is a time minus this process's monotonic clock.
public final class ClusterClock implements EntryClock {

    /// How far the wall clock may be from the cluster's time, and still stand for it.
    private static final long CLOSE_MICROS = 100_000;

    /// A member's answer about its clocks.
    ///
    /// @param clusterMicros its idea of the cluster's time; `UNKNOWN` if it has none
    public record Reading(long wallMicros, long clusterMicros) {}

    /// The bounds of a wall clock's offset, which are as far apart as the request took.
    ///
    /// @param skew how far that clock is ahead of its member's idea of the cluster's time, if any
    record Sample(long low, long high, @Nullable Long skew) {

        long nearestTo(long offset) {
            return Math.clamp(offset, low, high);
        }
    }

    /// @param isAlone whether this node is the only voter
    /// @param wallOffset that of this node's wall clock when the clocks were compared
    /// @param since the monotonic time of the last jump, or of the first agreement
    private record Agreement(long offset, boolean isAlone, long wallOffset, long since) {}

    /// The net jump since the last entry that this node has stamped.
    private record Jump(long from, long distance) {}

    private final LongSupplier wallMicros;
    private final LongSupplier nanoTime;
    private final LongSupplier commitMicros;

    /// Null until a majority has answered. Volatile: written under the monitor.
    private volatile @Nullable Agreement agreement;

    /// Guarded by `this`.
    private @Nullable Jump unrecorded;

    /// @param commitMicros the commit time of the last applied entry
    public ClusterClock(LongSupplier wallMicros, LongSupplier nanoTime, LongSupplier commitMicros) {
        this.wallMicros = wallMicros;
        this.nanoTime = nanoTime;
        this.commitMicros = commitMicros;
    }

    /// Returns a clock on this machine's clocks.
    static ClusterClock ofSystem(LongSupplier commitMicros) {
        return new ClusterClock(EntryClock::systemMicros, System::nanoTime, commitMicros);
    }

    public boolean isKnown() {
        return agreement != null;
    }

    /// Returns the cluster's time, or this node's wall clock while that is not known.
    public long micros() {
        return reading().time();
    }

    /// Returns how far this node's wall clock is ahead of the cluster's time.
    public long skewMicros() {
        var now = reading();
        return now.wall - now.time;
    }

    public Reading report() {
        boolean isKnown = isKnown();
        var now = reading();
        return new Reading(now.wall, isKnown ? now.time : UNKNOWN);
    }

    /// Returns for how long this process has seen the cluster's time run without a jump.
    public long steadyMicros() {
        var known = agreement;
        return known == null ? 0 : monotonic() - known.since;
    }

    private record Times(long wall, long time) {}

    private Times reading() {
        long wall = wallMicros.getAsLong();
        var known = agreement;
        if (known == null || Math.abs(monotonic() + known.offset - wall) <= CLOSE_MICROS) {
            return new Times(wall, wall);
        }
        if (known.isAlone) {
            // A sole voter follows its clock at once.
            agree(List.of(), 1, true, true);
        }
        // The thread may only have paused between the two clocks.
        long offset = Objects.requireNonNull(agreement).offset;
        long own = ownSample().nearestTo(offset);
        long now = monotonic();
        return new Times(now + own, now + offset);
    }

    /// Returns whether the clocks should be compared at once.
    boolean isInDoubt() {
        var known = agreement;
        return known == null
                || Math.abs(ownSample().nearestTo(known.wallOffset) - known.wallOffset)
                        > CLOSE_MICROS;
    }

    @Override
    public long stamp(LongConsumer emptyEntry) {
        if (!isKnown()) {
            // A new cluster has no commit time that could stand in.
            return commitMicros.getAsLong() == 0 ? wallMicros.getAsLong() : UNKNOWN;
        }
        long now;
        Jump jump;
        synchronized (this) {
            now = micros();
            jump = unrecorded;
            unrecorded = null;
        }
        // After a later commit, another leader has recorded the jump.
        if (jump != null
                && Math.abs(jump.distance) > TOLERANCE_MICROS
                && commitMicros.getAsLong() <= jump.from + CLOSE_MICROS) {
            emptyEntry.accept(jump.from);
            emptyEntry.accept(UNKNOWN);
            emptyEntry.accept(jump.from + jump.distance);
        }
        return now;
    }

    long monotonic() {
        return nanoTime.getAsLong() / 1_000;
    }

    /// Converts an answer that has just arrived.
    ///
    /// @param asked the [#monotonic] time before the request
    Sample sample(long asked, Reading answer) {
        return new Sample(
                answer.wallMicros - monotonic(),
                answer.wallMicros - asked,
                answer.clusterMicros == UNKNOWN
                        ? null
                        : (Long) (answer.wallMicros - answer.clusterMicros));
    }

    private Sample ownSample() {
        long before = monotonic();
        return sample(before, new Reading(wallMicros.getAsLong(), UNKNOWN));
    }

    /// Returns how far a sampled clock is certainly ahead of the cluster's time, or behind it.
    long skewOf(Sample sample) {
        var known = agreement;
        return known == null ? 0 : sample.nearestTo(known.offset) - known.offset;
    }

    /// Sets the time from one comparison of the clocks.
    ///
    /// @param others the other voters that have answered
    /// @param isVoter whether this node's own clock counts
    /// @param mayGuess whether the last commit time may break a tie after the start
    synchronized void agree(List<Sample> others, int voters, boolean isVoter, boolean mayGuess) {
        var own = ownSample();
        var samples = new ArrayList<>(others);
        if (isVoter) {
            samples.add(own);
        }
        var known = agreement;
        long wall = own.nearestTo(known == null ? own.high : known.offset);
        long confirming =
                samples.stream()
                        .filter(sample -> Math.abs(sample.nearestTo(wall) - wall) <= CLOSE_MICROS)
                        .count();
        long offset;
        if (confirming * 2 > voters) {
            offset = wall;
        } else if (known != null) {
            offset = median(samples, voters, known.offset);
        } else {
            var guess = samples.size() * 2 > voters ? firstGuess(samples, mayGuess) : null;
            if (guess == null) {
                return;
            }
            offset = median(samples, voters, guess);
        }
        long now = monotonic();
        boolean hasJumped = known != null && Math.abs(offset - known.offset) > TOLERANCE_MICROS;
        if (known != null && hasJumped) {
            noteJump(new Jump(now + known.offset, offset - known.offset));
        }
        long since = known == null || hasJumped ? now : known.since;
        agreement = new Agreement(offset, isVoter && voters == 1, wall, since);
    }

    private void noteJump(Jump jump) {
        var earlier = unrecorded;
        if (earlier == null || commitMicros.getAsLong() > earlier.from + CLOSE_MICROS) {
            unrecorded = jump;
        } else {
            long net = earlier.distance + jump.distance;
            unrecorded = Math.abs(net) > TOLERANCE_MICROS ? new Jump(earlier.from, net) : null;
        }
    }

    /// Returns the median offset. The time so far votes for each silent voter, and breaks a tie.
    private static long median(List<Sample> samples, int voters, long current) {
        var votes = new long[voters | 1];
        for (int i = 0; i < votes.length; i++) {
            votes[i] = i < samples.size() ? samples.get(i).nearestTo(current) : current;
        }
        Arrays.sort(votes);
        return votes[votes.length / 2];
    }

    /// Returns the offset that stands for the time so far after a start: the time of a member that
    /// knows it, or else the clock that is nearest to the last commit.
    private @Nullable Long firstGuess(List<Sample> samples, boolean mayGuess) {
        for (var sample : samples) {
            if (sample.skew != null) {
                return sample.low - sample.skew;
            }
        }
        long lastCommit = commitMicros.getAsLong() - monotonic();
        return mayGuess
                ? samples.stream()
                        .map(Sample::low)
                        .min(Comparator.comparingLong(offset -> Math.abs(offset - lastCommit)))
                        .orElse(null)
                : null;
    }
}
