package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Ballast;
import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.LogSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks, several times a second, whether this member still can do its work: space on the disk, a
/// disk that hangs, a group that Ratis closed. Two threads of its own, because asking a hanging
/// disk for its free space hangs too.
final class HealthMonitor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    private static final long PERIOD_MILLIS = 200;

    /// Of the reserve, a quarter stays free whatever the state is doing.
    private static final int KEPT_FOR_LOG = 4;

    private static final int FAIL_AFTER_STALLS = 15;
    private static final int DEAD_LOOKS_MAX = 15;
    private static final int UNWRITTEN_LOOKS_MAX = 50;
    private static final Duration NEVER = Duration.ofDays(10_000);
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SELDOM_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// What is done about it; each call returns at once.
    interface Remedies {

        /// Hands leadership over, if this member leads and another one has room on its disk.
        void handOver(String why);

        /// Lets all of the log go that the durable state covers.
        ///
        /// @param mayWrite whether there is space to make more of the state durable first
        void shortenLog(boolean mayWrite);

        /// The state may take so much for a while.
        void spareSpace(long bytes);

        /// Gives leadership up, if this member leads, whoever gets it.
        void stepDown(String why);

        void failed(String reason);
    }

    private final Supplier<@Nullable RatisServer> current;
    private final TestHooks.Disk disk;
    private final Path directory;
    private final long reserveBytes;
    private final Ballast ballast;
    private final Remedies remedies;
    private final StallDetector stall;
    private final StallDetector applyStall;
    private final ScheduledExecutorService lifeThread = thread("health");
    private final ScheduledExecutorService diskThread = thread("disk-space");

    /// Written by the disk thread, read by proposers.
    private volatile long free = Long.MAX_VALUE;

    /// Written by the health thread, read by whoever asks.
    private volatile long applyStalledSeconds;

    // Health thread only. More than one look: what Ratis closes it also explains, a moment later.
    private int deadLooks;
    private int unwrittenLooks;

    // Disk thread only.
    private long handedOverNanos = System.nanoTime() - AGAIN_NANOS;
    private long handOverPause = AGAIN_NANOS;
    private long shortenedNanos = System.nanoTime() - AGAIN_NANOS;

    HealthMonitor(
            Supplier<@Nullable RatisServer> current,
            TestHooks.Disk disk,
            LogSettings settings,
            Remedies remedies) {
        this.current = current;
        this.disk = disk;
        this.directory = settings.directory();
        this.reserveBytes = settings.diskReserveBytes();
        this.ballast = new Ballast(directory, reserveBytes);
        var stalled = settings.diskStallTimeout();
        this.stall = new StallDetector(stalled, stalled.multipliedBy(FAIL_AFTER_STALLS));
        // The state's disk may be busy with merging for a while. Nothing would be better for an end
        // of the process: it had to apply the same again.
        this.applyStall = new StallDetector(stalled.multipliedBy(5), NEVER);
        this.remedies = remedies;
    }

    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name(name).daemon().factory());
    }

    void start() {
        lookAtSpace();
        repeat(lifeThread, this::lookAtLife);
        repeat(diskThread, this::lookAtSpace);
    }

    private void repeat(ScheduledExecutorService thread, Runnable look) {
        var _ =
                thread.scheduleWithFixedDelay(
                        () -> lookOrFail(look),
                        PERIOD_MILLIS,
                        PERIOD_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    /// The executor would keep an exception to itself, and never look again.
    private void lookOrFail(Runnable look) {
        try {
            look.run();
        } catch (RuntimeException e) {
            LOG.error("the health of this member cannot be watched", e);
            remedies.failed("the health of this member cannot be watched: " + e);
        }
    }

    boolean isDiskFull() {
        return !hasRoomFor(Footprint.GROWS);
    }

    boolean hasRoomFor(Footprint footprint) {
        return footprint.hasRoom(free, reserveBytes);
    }

    /// The vote or the log is about to be written, by the calling thread or soon after it returns.
    /// Asks the disk only if that is nearly full.
    void makeRoom() {
        try {
            if (isDiskFull() && ballast.giveUp(disk.freeBytes(directory))) {
                LOG.warn("the disk is full: a part of {}/ballast makes room for Raft", directory);
            }
        } catch (IOException e) {
            LOG.warn("cannot make room in {}: {}", directory, e.toString());
        }
    }

    private void lookAtSpace() {
        try {
            boolean wasFull = isDiskFull();
            free = disk.freeBytes(directory);
            remedies.spareSpace(Math.max(0, free - reserveBytes / KEPT_FOR_LOG));
            if (isDiskFull() != wasFull) {
                LOG.warn(
                        isDiskFull()
                                ? "less than {} bytes (disk.reserve) are free on {}: while it"
                                        + " leads, this node refuses writes"
                                : "more than {} bytes are free on {} again",
                        reserveBytes,
                        directory);
            }
            if (ballast.giveUpSpare(free)) {
                LOG.warn("the disk is full: a part of {}/ballast is given up", directory);
            } else {
                ballast.grow(free, reserveBytes);
            }
        } catch (IOException e) {
            LOG.warn("cannot see the free space of {}: {}", directory, e.toString());
        }
        if (!isDiskFull()) {
            handOverPause = AGAIN_NANOS;
            return;
        }
        long now = System.nanoTime();
        if (now - handedOverNanos > handOverPause && isLeading()) {
            // Ever more seldom: the others' disks may be as full, and each change of leader costs
            // the clients something, and gives every lease its whole time.
            handedOverNanos = now;
            handOverPause = Math.min(2 * handOverPause, SELDOM_NANOS);
            remedies.handOver("its disk is nearly full");
        }
        if (now - shortenedNanos > AGAIN_NANOS) {
            // Nothing is written any more that would lead to it.
            shortenedNanos = now;
            remedies.shortenLog(hasRoomToWrite());
        }
    }

    /// Making the state durable takes space before any is given back, and a state that finds none
    /// ends the member. This bound lies below that for deletes: otherwise they could end where
    /// nothing gives space back.
    private boolean hasRoomToWrite() {
        return free >= reserveBytes / 8 * 3;
    }

    private boolean isLeading() {
        var server = current.get();
        return server != null && server.division().getInfo().isLeader();
    }

    private void lookAtLife() {
        var server = current.get();
        if (server == null || server.isClosing()) {
            return;
        }
        if (ExitUtils.isTerminated()) {
            // Ratis wanted to end the process; RatisServer keeps it from doing so with no word.
            remedies.failed("Raft has failed: " + ExitUtils.getFirstExitException());
            return;
        }
        deadLooks = server.isDead() ? deadLooks + 1 : 0;
        if (deadLooks > 0) {
            if (deadLooks == DEAD_LOOKS_MAX) {
                remedies.failed("Raft has stopped on this node");
            }
            return;
        }
        if (isVoteUnwritten(server)) {
            remedies.failed("cannot write this member's vote to disk");
        }
        // Flushed first: what is flushed between the two calls must not look like a stall.
        long flushed = server.division().getRaftLog().getFlushIndex();
        switch (stall.look(System.nanoTime(), server.lastIndex(), flushed)) {
            case NONE -> {}
            case STEP_DOWN -> remedies.stepDown("its disk hangs");
            case FAIL -> remedies.failed("the disk hangs: no write of the log ends");
        }
        lookAtApply(server);
    }

    /// A leader whose state takes nothing cannot answer anybody.
    private void lookAtApply(RatisServer server) {
        long applied = server.division().getInfo().getLastAppliedIndex();
        long committed = server.division().getRaftLog().getLastCommittedIndex();
        var advice = applyStall.look(System.nanoTime(), committed, applied);
        applyStalledSeconds = TimeUnit.NANOSECONDS.toSeconds(applyStall.stalledNanos());
        if (advice == StallDetector.Advice.STEP_DOWN) {
            LOG.warn(
                    "nothing was applied to this node's state for {} s: {} entries wait",
                    applyStalledSeconds,
                    committed - applied);
            remedies.stepDown("its state takes nothing");
        }
    }

    /// For how long entries have been waiting to be applied, and none was.
    long applyStalledSeconds() {
        return applyStalledSeconds;
    }

    /// For ten seconds: a slow disk writes it in the end.
    private boolean isVoteUnwritten(RatisServer server) {
        try {
            unwrittenLooks = server.isVoteUnwritten() ? unwrittenLooks + 1 : 0;
        } catch (IOException e) {
            LOG.warn("the own vote cannot be read", e);
            unwrittenLooks++;
        }
        return unwrittenLooks == UNWRITTEN_LOOKS_MAX;
    }

    @Override
    public void close() {
        lifeThread.shutdownNow();
        diskThread.shutdownNow();
    }
}
