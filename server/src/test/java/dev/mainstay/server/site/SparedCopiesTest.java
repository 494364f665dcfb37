package dev.mainstay.server.site;

import static dev.mainstay.server.site.SuccessorNotice.ESTABLISHED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SparedCopiesTest {

    private static final long COPY = 5_000;

    private long nanos = TimeUnit.DAYS.toNanos(1);
    private boolean hasMajority = true;
    private final SparedCopies spared = new SparedCopies(() -> nanos, () -> hasMajority);

    private void serve(int seconds) {
        for (int i = 0; i < seconds; i++) {
            pause(1);
            spared.noteLeader();
        }
    }

    private void pause(int seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void aCopy_isSpared_onlyIfItIsSeenToBegin_whileAMajorityHasServedSinceTheRestore() {
        assertThat(spared.spares(COPY, 0)).as("by a node that returns").isFalse();
        serve(100);
        assertThat(spared.spares(COPY, ESTABLISHED)).as("after a partition").isFalse();
        assertThat(spared.spares(COPY, 200_000)).as("an earlier restore").isFalse();
        hasMajority = false;
        assertThat(spared.spares(COPY, 10_000)).as("without a majority").isFalse();
        hasMajority = true;
        pause(5);
        assertThat(spared.spares(COPY, 10_000)).as("during a break").isFalse();
        serve(2);
        assertThat(spared.spares(COPY, 10_000)).as("after a break").isFalse();
        serve(20);
        assertThat(spared.spares(COPY, 10_000)).isTrue();
        assertThat(spared.spares(COPY + 1, ESTABLISHED)).as("another copy").isFalse();
    }

    @Test
    void aCopy_staysSparedThroughAnElection_butNotThroughAnOutage() {
        spared.add(COPY);
        serve(100);
        pause(20);
        assertThat(spared.spares(COPY, ESTABLISHED)).isTrue();
        pause(60);
        assertThat(spared.spares(COPY, ESTABLISHED)).isFalse();
        serve(100);
        assertThat(spared.spares(COPY, ESTABLISHED)).isFalse();
    }
}
