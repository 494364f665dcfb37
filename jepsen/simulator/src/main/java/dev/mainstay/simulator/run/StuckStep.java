package dev.mainstay.simulator.run;

import dev.mainstay.simulator.machine.Scheduler;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;

/// Ends the JVM if a simulated thread never ends its step. No simulated time passes in an endless
/// loop, so only a real thread can notice one.
final class StuckStep {

    private static final Duration POLL = Duration.ofSeconds(1);

    /// Processor time, so that a busy or suspended machine does not count.
    private static final Duration STEP_MAX = Duration.ofSeconds(30);

    private StuckStep() {}

    /// Watches the scheduler that the caller runs, until the returned thread is interrupted.
    static Thread watch(Scheduler scheduler, long seed) {
        var threads = ManagementFactory.getThreadMXBean();
        long carrier = Thread.currentThread().threadId();
        return Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try {
                        awaitStuck(scheduler, () -> threads.getThreadCpuTime(carrier));
                        System.out.println(Scheduler.runningStack());
                        System.out.println(
                                "INVALID (a thread of seed %d is in an endless loop)"
                                        .formatted(seed));
                        Runtime.getRuntime().halt(1);
                    } catch (InterruptedException _) {
                        // The simulation has ended.
                    }
                });
    }

    private static void awaitStuck(Scheduler scheduler, LongSupplier usedNanos)
            throws InterruptedException {
        long step = -1;
        long began = usedNanos.getAsLong();
        while (usedNanos.getAsLong() - began < STEP_MAX.toNanos()) {
            Thread.sleep(POLL);
            if (step != scheduler.steps()) {
                step = scheduler.steps();
                began = usedNanos.getAsLong();
            }
        }
    }
}
