package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.workload.Worker;
import dev.mainstay.jepsen.workload.Workload;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Runs the workers of all workloads, each on its own thread and at its own rate.
public final class Workers {

    private final CountDownLatch stop = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final double load;

    public Workers() {
        this(1);
    }

    /// @param load the share of its rate at which a worker runs, unless its workload judges time
    Workers(double load) {
        this.load = load;
    }

    /// Starts a worker's thread.
    public void start(Workload workload, Worker worker) {
        Thread.Builder kind =
                workload.judgesTime() ? Thread.ofPlatform().daemon() : Thread.ofVirtual();
        var thread =
                kind.name(workload.name() + "-" + threads.size())
                        .unstarted(() -> work(workload, worker));
        threads.add(thread);
        thread.start();
    }

    private void work(Workload workload, Worker worker) {
        try (worker) {
            double rate = worker.stepsPerSecond() * (workload.judgesTime() ? 1 : load);
            long interval = (long) (1e9 / rate);
            // Staggers the workers' first steps.
            long next =
                    System.nanoTime() + ThreadLocalRandom.current().nextLong(Math.max(1, interval));
            while (!stop.await(next - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                worker.step();
                // A delayed worker does not catch up afterwards, which would hide the length of the
                // delay.
                next = Math.max(next + interval, System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | AssertionError e) {
            problems.add(
                    "a worker of %s failed: %s".formatted(workload.name(), ErrorSummary.of(e)));
        }
    }

    /// Lets every worker finish its step, and interrupts those that take too long. Returns all
    /// worker problems since the start.
    public List<String> stop(Duration patience) throws InterruptedException {
        stop.countDown();
        var deadline = Deadline.in(patience);
        for (var thread : threads) {
            thread.join(deadline.remaining());
        }
        for (var thread : threads) {
            // The cluster is healed and every call has a time limit, so the step must end.
            if (thread.isAlive() && !thread.join(patience)) {
                problems.add("a call never ended: " + thread.getName());
            }
        }
        threads.forEach(Thread::interrupt);
        for (var thread : threads) {
            if (!thread.join(patience)) {
                problems.add("a worker does not stop: " + thread.getName());
            }
        }
        return List.copyOf(problems);
    }
}
