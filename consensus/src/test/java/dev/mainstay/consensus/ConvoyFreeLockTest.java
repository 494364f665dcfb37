package dev.mainstay.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import dev.mainstay.support.ConvoyFreeLock;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;

/// Lies in this module because the tests of `support` have no virtual threads.
class ConvoyFreeLockTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ReentrantLock lock = new ConvoyFreeLock();

    @Test
    void aWaiter_passesAnEarlierOneThatGetsNoProcessor() throws InterruptedException {
        var isBusy = new AtomicBoolean(true);
        Thread starved;
        try {
            Thread later;
            lock.lock();
            try {
                starved = startWaiter(Thread.ofVirtual(), () -> {});
                occupyCarriers(isBusy);
                later = startWaiter(Thread.ofPlatform().daemon(), () -> {});
            } finally {
                lock.unlock();
            }

            assertThat(later.join(PATIENCE)).isTrue();
            assertThat(starved.isAlive()).isTrue();
        } finally {
            isBusy.set(false);
        }
        assertThat(starved.join(PATIENCE)).isTrue();
    }

    @Test
    void anInterrupt_doesNotEndTheWait_andIsKept() throws InterruptedException {
        var isHeldAndInterrupted = new AtomicBoolean();
        Runnable note =
                () ->
                        isHeldAndInterrupted.set(
                                lock.isHeldByCurrentThread() && Thread.interrupted());
        Thread waiter;
        lock.lock();
        try {
            waiter = startWaiter(Thread.ofPlatform().daemon(), note);
            waiter.interrupt();
            Await.until(() -> !waiter.isInterrupted());
        } finally {
            lock.unlock();
        }

        assertThat(waiter.join(PATIENCE)).isTrue();
        assertThat(isHeldAndInterrupted).isTrue();
    }

    private Thread startWaiter(Thread.Builder kind, Runnable underLock) {
        var waiter =
                kind.start(() -> {
                    lock.lock();
                    try {
                        underLock.run();
                    } finally {
                        lock.unlock();
                    }
                });
        Await.until(() -> lock.hasQueuedThread(waiter));
        return waiter;
    }

    /// Keeps all other virtual threads from running while `isBusy` is true.
    private static void occupyCarriers(AtomicBoolean isBusy) throws InterruptedException {
        int carriers =
                ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)
                        .getParallelism();
        var running = new CountDownLatch(carriers);
        for (int i = 0; i < carriers; i++) {
            Thread.startVirtualThread(() -> {
                running.countDown();
                while (isBusy.get()) {
                    Thread.onSpinWait();
                }
            });
        }
        running.await();
    }
}
