package dev.mainstay.server.job;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.Containment;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.service.JobStatus;
import dev.mainstay.statemachine.storage.StorageFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The list of a node's background jobs, and their scheduler. Thread-safe.
///
/// Each run has a thread of [SqlThreads] to itself and a [Containment] around it, so no job waits
/// for another, and a job fails alone. Two runs of one job never overlap, and each run sees what
/// the one before has written. Only a [StorageFailure] ends the node.
public final class Jobs {

    /// How often the timer looks for jobs that are due.
    public static final Duration TICK = Duration.ofMillis(50);

    /// One run of a job.
    @FunctionalInterface
    public interface Task {
        void run() throws IOException, InterruptedException;
    }

    private final List<Job> jobs = new CopyOnWriteArrayList<>();
    private final LongSupplier clock;
    private final BooleanSupplier leads;
    private final BooleanSupplier isStopping;
    private final Consumer<StorageFailure> halt;

    /// @param clock [System#nanoTime]
    /// @param leads whether this node leads a cluster that takes writes; must not block
    /// @param isStopping whether the node closes what the jobs use, so that errors mean nothing
    public Jobs(
            LongSupplier clock,
            BooleanSupplier leads,
            BooleanSupplier isStopping,
            Consumer<StorageFailure> halt) {
        this.clock = clock;
        this.leads = leads;
        this.isStopping = isStopping;
        this.halt = halt;
    }

    /// Adds a job that runs on every node and may block.
    public Job everywhere(String name, Task task) {
        return add(name, Job.Kind.EVERYWHERE, task);
    }

    /// Adds a job that runs while this node leads, and may block.
    public Job onLeader(String name, Task task) {
        return add(name, Job.Kind.ON_LEADER, task);
    }

    /// Adds a job that runs on the timer's thread. It must neither block nor touch users' values.
    /// It enforces deadlines, so it does not back off.
    public Job onTimer(String name, Runnable task) {
        return add(name, Job.Kind.ON_TIMER, task::run);
    }

    private Job add(String name, Job.Kind kind, Task task) {
        assert jobs.stream().noneMatch(job -> job.name.equals(name)) : name;
        var job = new Job(name, kind, task, clock.getAsLong());
        jobs.add(job);
        return job;
    }

    /// Begins to run the jobs.
    public void start(ScheduledExecutorService timer) {
        long millis = TICK.toMillis();
        var _ = timer.scheduleWithFixedDelay(this::startDue, millis, millis, TimeUnit.MILLISECONDS);
    }

    /// Starts the jobs that are due. Throws nothing, since the timer would never call it again.
    void startDue() {
        long now = clock.getAsLong();
        for (var job : jobs) {
            attempt(job, () -> startIfDue(job, now));
        }
    }

    private void startIfDue(Job job, long now) {
        if (!job.claim(now)) {
            return;
        }
        if (job.kind == Job.Kind.ON_TIMER) {
            runTask(job);
            job.succeed(clock.getAsLong());
        } else if (job.kind == Job.Kind.ON_LEADER && !leads.getAsBoolean()) {
            job.standBy(now);
        } else {
            SqlThreads.execute(job.name, () -> attempt(job, () -> runContained(job)));
        }
    }

    private void runContained(Job job) {
        Containment.run(() -> runTask(job));
        job.succeed(clock.getAsLong());
    }

    private static void runTask(Job job) {
        try {
            job.task.run();
        } catch (IOException e) {
            throw new SqlException(SqlState.IO_ERROR, e.toString());
        } catch (InterruptedException _) {
            throw new SqlException(SqlState.QUERY_CANCELED, "the job was interrupted");
        }
    }

    private void attempt(Job job, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            if (isStopping.getAsBoolean()) {
                job.standBy(clock.getAsLong());
            } else if (e instanceof StorageFailure failure) {
                halt.accept(failure);
            } else {
                job.fail(clock.getAsLong(), SqlException.of(e));
            }
        }
    }

    /// Ends the backoff of all jobs, because the cause of their failures may be gone.
    public void retryFailed() {
        jobs.forEach(Job::endBackoff);
    }

    public List<JobStatus> statuses() {
        long now = clock.getAsLong();
        return jobs.stream().map(job -> job.status(now)).toList();
    }

    public Map<String, Long> gauges() {
        return Map.of(
                "failing", statuses().stream().filter(job -> job.state().needsAttention()).count());
    }
}
