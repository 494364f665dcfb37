package dev.mainstay.sql.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.plan.UncheckedLoops;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Statements that allocate without ever checking for interrupts.
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HeapWatchdogTest {

    private static final long MB = 1 << 20;

    private final AtomicLong used = new AtomicLong(800 * MB);
    private final NodeHeap heap = new NodeHeap(used::get, 900 * MB, () -> {});
    private final Thread watchdog = HeapWatchdog.start(heap);

    private record Session(long bytes, Runnable onStop) implements HeapUser.Owner {
        @Override
        public DeepSize.Size measure() {
            return new DeepSize.Size(bytes, true);
        }

        @Override
        public void wake() {
            onStop.run();
        }

        @Override
        public void terminate() {}
    }

    @AfterEach
    void endShortage() throws InterruptedException {
        watchdog.interrupt();
        watchdog.join();
        used.set(0);
        heap.noteShortage();
    }

    private static void run(HeapUser user, Runnable statement) {
        user.begin();
        try {
            statement.run();
        } finally {
            user.close();
        }
    }

    @Test
    void runaway_thatHoldsTheMost_getsAnError() {
        var user = heap.register(new Session(700 * MB, () -> {}));

        assertThatThrownBy(() -> run(user, () -> UncheckedLoops.allocateWhile(() -> true)))
                .hasMessage("the statement held the most memory");
    }

    @Test
    void runaway_goesOn_whenAnotherSessionGivesWay() {
        var large = heap.register(new Session(790 * MB, () -> used.set(10 * MB)));
        var small = heap.register(new Session(0, () -> {}));
        large.begin();

        run(small, () -> UncheckedLoops.allocateWhile(() -> used.get() > 10 * MB));

        assertThat(large.isStopped()).isTrue();
        large.close();
    }

    @Test
    void runaway_isNotAborted_whileItHoldsAMonitor() {
        var user = heap.register(new Session(700 * MB, () -> {}));
        long end = HeapUser.allocatedByThread() + 500 * MB;
        var hasLeftMonitor = new boolean[1];
        Runnable statement =
                () -> {
                    synchronized (this) {
                        UncheckedLoops.allocateWhile(() -> HeapUser.allocatedByThread() < end);
                    }
                    hasLeftMonitor[0] = true;
                    UncheckedLoops.allocateWhile(() -> true);
                };

        assertThatThrownBy(() -> run(user, statement)).isInstanceOf(OutOfMemoryError.class);
        assertThat(hasLeftMonitor[0]).isTrue();
    }

    @Test
    @Tag("long")
    void runaway_isStopped_beforeTheRealHeapIsExhausted() {
        var user = NodeHeap.OF_PROCESS.register(new Session(0, () -> {}));

        assertThatThrownBy(() -> run(user, UncheckedLoops::fillHeap))
                .hasMessage("the statement held the most memory");
    }
}
