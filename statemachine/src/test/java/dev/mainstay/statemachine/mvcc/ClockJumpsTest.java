package dev.mainstay.statemachine.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.mvcc.ClockJumps.Interval;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Times are given in seconds.
class ClockJumpsTest implements ClockJumps.CommitTimes {

    private static final long SECOND = 1_000_000;

    private final TreeSet<Long> commits = new TreeSet<>();
    private ClockJumps jumps = ClockJumps.NONE;

    @Override
    public long floor(long micros) {
        return Objects.requireNonNullElse(commits.floor(micros), Long.MIN_VALUE);
    }

    @Override
    public long higher(long micros) {
        return Objects.requireNonNullElse(commits.higher(micros), Long.MAX_VALUE);
    }

    private void stamp(long... seconds) {
        for (long second : seconds) {
            long previous = commits.isEmpty() ? 0 : commits.last();
            jumps = jumps.after(previous, second * SECOND);
            commits.add(Math.max(previous + 1, second * SECOND));
        }
    }

    private @Nullable Interval at(long seconds) {
        return jumps.unreliableAt(seconds * SECOND, this);
    }

    private static Interval between(long from, long until) {
        return new Interval(from * SECOND, until * SECOND);
    }

    @Test
    void aSkippedTime_isUnreliable_butAnIdleOneIsNot() {
        stamp(100, 500, ClockJumps.UNKNOWN, 900);
        assertThat(at(300)).isNull();
        assertThat(at(700)).isEqualTo(between(500, 900));
        assertThat(at(900)).isNull();
    }

    @Test
    void aJumpThatIsUndone_spoilsTheTimesInBetween() {
        stamp(100, ClockJumps.UNKNOWN, 105, 110, 120, 130, 140, 135, 141);
        assertThat(at(115)).isEqualTo(between(100, 141));
        assertThat(at(99)).isNull();
    }

    @Test
    void aClockThatIsBehind_spoilsTheTimesThatItShowsAgain_andThoseThatItMisses() {
        stamp(1_000, 2_000, 3_000, 4_000, 5_000, 2_500, 2_600, 5_100);
        assertThat(at(2_550)).isEqualTo(between(2_000, 3_000));
        assertThat(at(3_500)).isNull();
        assertThat(at(5_050)).isEqualTo(between(5_000, 5_100));
    }

    @Test
    void aJumpThatLasts_endsWhereTheClockWillCatchUp_andStillSpoilsLaterTimes() {
        stamp(100, 7_300, 110, 120);
        assertThat(at(115)).isEqualTo(between(100, 7_301));
        assertThat(jumps.jumps().getLast().expectedEnd()).isEqualTo(7_301 * SECOND);
        assertThat(at(7_400)).isNotNull();
    }

    @Test
    void ofManyJumps_noneIsForgotten() {
        for (long second = 10; second < 2_000; second += 10) {
            stamp(second, ClockJumps.UNKNOWN, second + 2);
        }
        assertThat(jumps.jumps()).hasSize(64);
        for (long second = 11; second < 2_000; second += 10) {
            assertThat(at(second)).as("%d", second).isNotNull();
        }
        assertThat(at(1_985)).isNull();
    }
}
