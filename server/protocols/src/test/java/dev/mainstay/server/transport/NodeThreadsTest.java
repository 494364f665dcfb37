package dev.mainstay.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class NodeThreadsTest {

    /// The node can stop between a caller's check that it runs and the call of the timer.
    @Test
    void theTimerOfAStoppedNode_dropsNewTasks() throws Exception {
        var threads = new NodeThreads();
        var hasRun = new AtomicBoolean();
        threads.close();

        var _ = threads.timer().schedule(() -> hasRun.set(true), 0, TimeUnit.SECONDS);
        threads.timer().execute(() -> hasRun.set(true));

        assertThat(threads.timer().awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(hasRun).isFalse();
    }
}
