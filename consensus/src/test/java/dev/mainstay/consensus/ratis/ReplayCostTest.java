package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplayCostTest {

    private long nanos;
    private final ReplayCost cost = new ReplayCost(1_000, () -> nanos);

    @Test
    void aFlushIsDue_afterManyBytes() {
        cost.add(999);
        assertThat(cost.isFlushDue()).isFalse();
        cost.add(1);
        assertThat(cost.isFlushDue()).isTrue();
    }

    @Test
    void aFlushIsDue_afterShortEntriesThatTookLong_alsoOnTwoThreadsInTurn() {
        nanos = ReplayCost.NANOS_MAX - 1;
        cost.add(1);
        nanos = 0;
        cost.add(1);
        assertThat(cost.isFlushDue()).isFalse();

        nanos = 1;
        cost.add(1);
        assertThat(cost.isFlushDue()).isTrue();

        cost.reset();
        cost.add(1);
        assertThat(cost.isFlushDue()).isFalse();
    }
}
