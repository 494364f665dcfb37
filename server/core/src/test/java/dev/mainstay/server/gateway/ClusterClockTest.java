package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.mvcc.ClockJumps;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Voters whose clocks the test sets, on one true time.
class ClusterClockTest {

    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3_600 * SECOND;
    private static final long YEAR = 365 * 24 * HOUR;

    private long now = 1_800_000_000 * SECOND;
    private long lastCommit = now;
    private long roundTrip;
    private final List<Voter> voters = new ArrayList<>();

    private final class Voter {
        long error;
        boolean isDown;
        ClusterClock clock = newClock();

        ClusterClock newClock() {
            long started = now;
            return new ClusterClock(
                    () -> now + error, () -> (now - started) * 1_000, () -> lastCommit);
        }

        void compare() {
            var samples = new ArrayList<ClusterClock.Sample>();
            for (var other : voters) {
                if (!other.equals(this) && !other.isDown) {
                    long asked = clock.monotonic();
                    var answer = other.clock.report();
                    now += roundTrip;
                    samples.add(clock.sample(asked, answer));
                }
            }
            clock.agree(samples, voters.size(), true, true);
        }

        /// Returns the timestamps of the entries that the next commit appends.
        List<Long> commit() {
            var stamps = new ArrayList<Long>();
            stamps.add(clock.stamp(stamps::add));
            stamps.forEach(stamp -> lastCommit = Math.max(lastCommit + 1, stamp));
            return stamps;
        }
    }

    /// Starts voters whose clocks are off by so much, and returns the first.
    private Voter start(long... errors) {
        voters.clear();
        LongStream.of(errors)
                .forEach(error -> {
                    voters.add(new Voter());
                    voters.getLast().error = error;
                });
        return voters.getFirst();
    }

    private void compareAll() {
        now += SECOND;
        voters.stream().filter(voter -> !voter.isDown).forEach(Voter::compare);
    }

    private void assertTrueTime() {
        for (var voter : voters) {
            if (!voter.isDown) {
                assertThat(voter.commit()).containsExactly(now);
                assertThat(voter.clock.skewMicros()).isEqualTo(voter.error);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {5 * SECOND, -5 * SECOND, 2 * HOUR, -2 * HOUR, 9 * YEAR, -9 * YEAR})
    void aMinorityThatStartsWithWrongClocks_doesNotMoveTheTime(long error) {
        for (var errors :
                List.of(
                        new long[] {error, 0},
                        new long[] {error, 0, 0},
                        new long[] {error, 0, -error},
                        new long[] {error, error, 0, 0, 0})) {
            var first = start(errors);
            assertThat(first.commit()).as("before comparing").containsExactly(ClockJumps.UNKNOWN);
            compareAll();
            assertTrueTime();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {SECOND, -SECOND, 2 * HOUR, -2 * HOUR, 9 * YEAR})
    void aClockThatJumps_andJumpsBack_changesNothing_evenWithAVoterDown(long error) {
        for (int size = 2; size <= 5; size++) {
            var leader = start(new long[size]);
            compareAll();
            voters.getLast().isDown = size > 2;
            for (long next : List.of(error, 0L)) {
                leader.error = next;
                assertThat(leader.clock.isInDoubt()).isTrue();
                assertTrueTime();
                compareAll();
                assertThat(leader.clock.isInDoubt()).isFalse();
                assertTrueTime();
            }
        }
    }

    @Test
    void ofTwoVoters_theOneThatRestarts_takesTheOthersTime() {
        var restarted = start(0, 0);
        compareAll();
        now += HOUR;
        restarted.error = -10 * SECOND;
        restarted.clock = restarted.newClock();
        restarted.compare();
        assertTrueTime();
    }

    @Test
    void slowAnswers_areNoSkew() {
        var first = start(0, 0, 0);
        roundTrip = 900_000;
        compareAll();
        assertTrueTime();
        first.error = HOUR;
        compareAll();
        assertTrueTime();
    }

    @Test
    void aJumpOfTheMajority_isFollowed_andRecordedByOneLeader() {
        var leader = start(0, 0, 0);
        compareAll();
        voters.get(1).error = HOUR;
        voters.get(2).error = HOUR;
        compareAll();
        long jumped = now;
        now += SECOND;
        assertThat(leader.commit())
                .containsExactly(jumped, ClockJumps.UNKNOWN, jumped + HOUR, now + HOUR);
        assertThat(voters.get(1).commit()).containsExactly(now + HOUR);
        assertThat(leader.clock.steadyMicros()).isEqualTo(SECOND);
    }

    @Test
    void aSoleVoter_followsItsClock_butRecordsNoJumpThatNoEntryHasSeen() {
        var alone = start(0);
        compareAll();
        alone.error = YEAR;
        assertThat(alone.clock.micros()).isEqualTo(now + YEAR);
        alone.error = 0;
        assertTrueTime();
        alone.error = -HOUR;
        assertThat(alone.commit()).containsExactly(now, ClockJumps.UNKNOWN, now - HOUR, now - HOUR);
    }
}
