package dev.mainstay.server.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.JobStatus;
import dev.mainstay.sql.service.JobStatus.State;
import dev.mainstay.statemachine.storage.StorageFailure;
import dev.mainstay.support.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// The scheduler of background jobs, under a clock that the test moves.
class JobsTest {

    private final AtomicLong clock = new AtomicLong();
    private final AtomicBoolean leads = new AtomicBoolean(true);
    private final CompletableFuture<StorageFailure> halted = new CompletableFuture<>();
    private final Jobs jobs = new Jobs(clock::get, leads::get, () -> false, halted::complete);
    private final AtomicInteger runs = new AtomicInteger();

    /// Lets a second pass, and waits until the named jobs have ended the runs that were due.
    private void tick(Job... awaited) {
        clock.addAndGet(Duration.ofSeconds(1).toNanos());
        jobs.startDue();
        for (var job : awaited) {
            Await.until("the run ends", () -> !job.isRunning());
        }
    }

    private JobStatus status(Job job) {
        return job.status(clock.get());
    }

    private String lastCode(Job job) {
        return Objects.requireNonNull(status(job).lastError()).code();
    }

    private static int recurse(int depth) {
        return depth < 0 ? 0 : recurse(depth + 1) + 1;
    }

    @Test
    void aJob_failsAlone_whateverItThrows() {
        var deep = jobs.everywhere("deep", () -> runs.addAndGet(recurse(0)));
        var large =
                jobs.everywhere("large", () -> runs.addAndGet(new long[Integer.MAX_VALUE].length));
        var wrong =
                jobs.onTimer(
                        "wrong",
                        () -> {
                            throw new AssertionError("wrong");
                        });
        var sound = jobs.everywhere("sound", runs::incrementAndGet);

        tick(deep, large, sound);
        tick(deep, large, sound);

        assertThat(runs).hasValue(2);
        assertThat(lastCode(deep)).isEqualTo("54001");
        assertThat(lastCode(large)).isEqualTo("53200");
        assertThat(lastCode(wrong)).isEqualTo("XX000");
        assertThat(status(wrong).failures()).isEqualTo(2);
        assertThat(halted).isNotDone();
    }

    @Test
    void aFailingJob_backsOff_needsAttentionWhenThatLasts_andRecovers() {
        var isBroken = new AtomicBoolean(true);
        var seconds = new ArrayList<Long>();
        var job =
                jobs.everywhere(
                        "job",
                        () -> {
                            seconds.add(TimeUnit.NANOSECONDS.toSeconds(clock.get()));
                            if (isBroken.get()) {
                                throw new SqlException(SqlState.DISK_FULL, "full");
                            }
                        });

        tick(job);
        assertThat(status(job).state()).isEqualTo(State.RETRYING);
        for (int i = 1; i < 32; i++) {
            tick(job);
        }
        assertThat(seconds).containsExactly(1L, 2L, 4L, 8L, 16L, 24L, 32L);
        assertThat(status(job).state()).isEqualTo(State.FAILING);
        assertThat(jobs.gauges()).containsEntry("failing", 1L);

        isBroken.set(false);
        jobs.retryFailed();
        tick(job);
        assertThat(status(job).state()).isEqualTo(State.IDLE);
        assertThat(status(job).failures()).isZero();
        assertThat(lastCode(job)).isEqualTo("53100");
    }

    @Test
    void aSlowJob_holdsUpNoOther_andCountsAsStuckUnlessItMayRunLong() {
        var release = new CountDownLatch(1);
        var slow = jobs.everywhere("slow", release::await);
        var lengthy = jobs.everywhere("long", release::await).mayRunLong();
        var quick = jobs.everywhere("quick", runs::incrementAndGet);

        tick(quick);
        clock.addAndGet(Duration.ofMinutes(5).toNanos());
        tick(quick);

        assertThat(runs).hasValue(2);
        assertThat(status(slow).state()).isEqualTo(State.STUCK);
        assertThat(status(lengthy).state()).isEqualTo(State.RUNNING);
        release.countDown();
        Await.until("the run ends", () -> status(slow).state() == State.IDLE);
    }

    @Test
    void aJobOfTheLeader_stopsRunningAndFailing_whenItsNodeFollows() {
        var job =
                jobs.onLeader(
                        "job",
                        () -> {
                            runs.incrementAndGet();
                            throw new SqlException(SqlState.DISK_FULL, "full");
                        });
        tick(job);

        leads.set(false);
        tick(job);

        assertThat(runs).hasValue(1);
        assertThat(status(job).state()).isEqualTo(State.STANDBY);
    }

    @Test
    void aFailingDisk_endsTheNode() throws Exception {
        jobs.everywhere(
                "job",
                () -> {
                    throw new StorageFailure("unreadable");
                });

        tick();

        assertThat(halted.get(1, TimeUnit.MINUTES)).hasMessage("unreadable");
    }
}
