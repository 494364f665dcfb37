package dev.mainstay.server.job;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.service.JobStatus;
import dev.mainstay.sql.service.JobStatus.State;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// One of the [Jobs]: when it is due, and how its runs have ended. Thread-safe.
///
/// Runs fail now and then in a healthy cluster, for example during an election. So the journal and
/// `ha.health` report only a failure that lasts. A bug is written to the journal at once.
public final class Job {

    enum Kind {
        EVERYWHERE,
        ON_LEADER,
        ON_TIMER
    }

    private static final Logger LOG = LoggerFactory.getLogger(Job.class);
    private static final Duration DEFAULT_PAUSE = Duration.ofSeconds(1);

    /// The backoff begins with a second, and doubles at most this often.
    private static final int DOUBLINGS_MAX = 3;

    private static final long LASTING_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long STUCK_NANOS = Duration.ofMinutes(2).toNanos();
    private static final long WARNING_PAUSE_NANOS = Duration.ofMinutes(10).toNanos();
    private static final int MESSAGE_LENGTH_MAX = 1_000;

    final String name;
    final Kind kind;
    final Jobs.Task task;

    private Supplier<Duration> pause = () -> DEFAULT_PAUSE;
    private Supplier<List<String>> findings = List::of;
    private boolean isLong;

    private boolean isRunning;
    private boolean isStandby;
    private long begunNanos;
    private long endedNanos;
    private long backoffNanos;

    private int failures;
    private long firstFailureNanos;
    private boolean isFailing;

    private long warnedNanos;

    /// Whether the journal has a warning that no recovery has followed.
    private boolean hasWarned;

    // See `JobStatus` for these.
    private long lastRun;
    private long lastNanos;
    private long lastSuccess;
    private long failingSince;
    private JobStatus.@Nullable Failure lastError;

    /// When the run under way began, in Unix milliseconds.
    private long begunMillis;

    Job(String name, Kind kind, Jobs.Task task, long now) {
        this.name = name;
        this.kind = kind;
        this.task = task;
        endedNanos = now;
        warnedNanos = now - WARNING_PAUSE_NANOS;
    }

    /// Sets the pause before each run, which is a second by default.
    public Job every(Duration pause) {
        return every(() -> pause);
    }

    /// @param pause follows a setting; must not block
    public synchronized Job every(Supplier<Duration> pause) {
        this.pause = pause;
        return this;
    }

    /// Has `ha.health` show what the job has found wrong with something else. Finding that is no
    /// failure of the job.
    ///
    /// @param findings see [JobStatus]; must not block
    public synchronized Job reporting(Supplier<List<String>> findings) {
        this.findings = findings;
        return this;
    }

    /// Lets a run keep its thread for hours without counting as stuck.
    public synchronized Job mayRunLong() {
        isLong = true;
        return this;
    }

    /// Begins a run if one is due. The caller ends it with [#succeed], [#fail] or [#standBy].
    synchronized boolean claim(long now) {
        if (isStuck(now) && mayWarn(now)) {
            LOG.warn("the job \"{}\" has been running for {} s", name, seconds(now - begunNanos));
        }
        if (isRunning || now - endedNanos < Math.max(pause.get().toNanos(), backoffNanos)) {
            return false;
        }
        isRunning = true;
        begunNanos = now;
        begunMillis = System.currentTimeMillis();
        return true;
    }

    synchronized void succeed(long now) {
        if (hasWarned) {
            LOG.info("the job \"{}\" works again", name);
        }
        endRun(now);
        forgetFailures();
        lastSuccess = System.currentTimeMillis();
    }

    /// Ends a run that had nothing to do on this node.
    synchronized void standBy(long now) {
        isRunning = false;
        isStandby = true;
        endedNanos = now;
        forgetFailures();
    }

    synchronized void fail(long now, SqlException error) {
        endRun(now);
        var message = String.valueOf(error.getMessage());
        message = message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX));
        lastError = new JobStatus.Failure(System.currentTimeMillis(), error.code(), message);
        if (failures++ == 0) {
            firstFailureNanos = now;
            failingSince = lastError.at();
        }
        if (kind != Kind.ON_TIMER) {
            backoffNanos = DEFAULT_PAUSE.toNanos() << Math.min(failures - 1, DOUBLINGS_MAX);
        }
        isFailing = now - firstFailureNanos >= LASTING_NANOS;
        boolean warns = (isFailing || error.getCause() != null) && mayWarn(now);
        LOG.atLevel(warns ? Level.WARN : Level.DEBUG)
                .setCause(error.getCause())
                .log("the job \"{}\" fails, and is tried again: {}", name, message);
    }

    synchronized boolean isRunning() {
        return isRunning;
    }

    synchronized void endBackoff() {
        backoffNanos = 0;
    }

    private void endRun(long now) {
        if (isRunning) {
            lastRun = begunMillis;
            lastNanos = now - begunNanos;
        }
        isRunning = false;
        isStandby = false;
        // Counted from its end, a pause of one tick would always miss the next tick.
        endedNanos = kind == Kind.ON_TIMER ? begunNanos : now;
    }

    private void forgetFailures() {
        failures = 0;
        failingSince = 0;
        backoffNanos = 0;
        isFailing = false;
        hasWarned = false;
    }

    private boolean mayWarn(long now) {
        if (now - warnedNanos < WARNING_PAUSE_NANOS) {
            return false;
        }
        warnedNanos = now;
        hasWarned = true;
        return true;
    }

    private boolean isStuck(long now) {
        return isRunning && !isLong && now - begunNanos >= STUCK_NANOS;
    }

    private static long seconds(long nanos) {
        return Duration.ofNanos(nanos).toSeconds();
    }

    synchronized JobStatus status(long now) {
        return new JobStatus(
                name,
                kind == Kind.ON_LEADER,
                state(now),
                isRunning ? begunMillis : lastRun,
                lastNanos,
                lastSuccess,
                failures,
                failingSince,
                lastError,
                findings.get());
    }

    private State state(long now) {
        if (isStuck(now)) {
            return State.STUCK;
        }
        if (failures > 0) {
            return isFailing ? State.FAILING : State.RETRYING;
        }
        if (isRunning) {
            return State.RUNNING;
        }
        return isStandby ? State.STANDBY : State.IDLE;
    }
}
