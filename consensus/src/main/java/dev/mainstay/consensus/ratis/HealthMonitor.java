package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Ballast;
import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.LogSettings;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks this member's health several times a second: free disk space, a hanging disk, and a group
/// that Ratis has closed. It uses several threads, because asking a hanging disk for its free space
/// hangs too.
final class HealthMonitor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    private static final long PERIOD_MILLIS = 200;

    /// Compactions must leave a quarter of the reserve free for the log.
    private static final int KEPT_FOR_LOG = 4;

    private static final int FAIL_AFTER_STALLS = 15;
    private static final int DEAD_CHECKS_MAX = 15;
    private static final int UNWRITTEN_CHECKS_MAX = 50;
    private static final Duration NEVER = Duration.ofDays(10_000);
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<@Nullable RatisServer> current;
    private final TestHooks.Disk disk;
    private final Path directory;
    private final long reserveBytes;
    private final Ballast ballast;
    private final HealthActions actions;
    private final GroupChanges.Followers followers;
    private final SyncProbe syncs;
    private final StallDetector stall;

    /// Detects that this leader has not stored entries that a majority of followers has stored.
    private final StallDetector loneStall;

    private final StallDetector applyStall;
    private final ScheduledExecutorService healthThread = Threads.platform("health").timer();
    private final ScheduledExecutorService diskThread = Threads.platform("disk-space").timer();

    /// Written by the disk thread, read by proposers.
    private volatile long free = Long.MAX_VALUE;

    /// Written by the health thread and read by any thread, as is the next field.
    private volatile long applyStalledSeconds;

    private volatile long logStalledMillis;

    // Consecutive checks that found Ratis closed. Several must agree, because Ratis reports its own
    // reason a moment after closing. Health thread only.
    private int deadChecks;
    private int unwrittenChecks;

    // Disk thread only.
    private long shortenedNanos = System.nanoTime() - AGAIN_NANOS;

    HealthMonitor(
            Supplier<@Nullable RatisServer> current,
            TestHooks.Disk disk,
            LogSettings settings,
            GroupChanges.Followers followers,
            HealthActions actions) {
        this.followers = followers;
        this.current = current;
        this.disk = disk;
        this.directory = settings.directory();
        this.reserveBytes = settings.diskReserveBytes();
        this.ballast = new Ballast(directory, reserveBytes);
        var stalled = settings.diskStallTimeout();
        this.syncs = new SyncProbe(disk, directory, System::nanoTime);
        this.stall = new StallDetector(NEVER, stalled.multipliedBy(FAIL_AFTER_STALLS));
        this.loneStall = new StallDetector(stalled, NEVER);
        // Compactions may keep the state's disk busy for a while. Exiting would not help, since the
        // same entries would have to be applied again.
        this.applyStall = new StallDetector(stalled.multipliedBy(5), NEVER);
        this.actions = actions;
    }

    void start() {
        checkSpace();
        syncs.start();
        repeat(healthThread, this::checkServer);
        repeat(diskThread, this::checkSpace);
    }

    private void repeat(ScheduledExecutorService thread, Runnable check) {
        var _ =
                thread.scheduleWithFixedDelay(
                        () -> checkOrFail(check),
                        PERIOD_MILLIS,
                        PERIOD_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    /// Catches exceptions, which would silently cancel the periodic task.
    private void checkOrFail(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException e) {
            LOG.error("the health of this member cannot be watched", e);
            actions.failed("the health of this member cannot be watched: " + e);
        }
    }

    boolean isDiskFull() {
        return !hasRoomFor(Footprint.GROWS);
    }

    boolean hasRoomFor(Footprint footprint) {
        return footprint.hasRoom(free, reserveBytes);
    }

    /// Releases ballast if needed, immediately before a write of the vote or the log. Queries the
    /// disk only if it is nearly full.
    void makeRoom() {
        try {
            if (isDiskFull() && ballast.release(disk.freeBytes(directory))) {
                LOG.warn("the disk is full: a part of {}/ballast makes room for Raft", directory);
            }
        } catch (IOException e) {
            LOG.warn("cannot make room in {}: {}", directory, e.toString());
        }
    }

    private void checkSpace() {
        try {
            boolean wasFull = isDiskFull();
            free = disk.freeBytes(directory);
            actions.setCompactionSpace(Math.max(0, free - reserveBytes / KEPT_FOR_LOG));
            if (isDiskFull() != wasFull) {
                LOG.warn(
                        isDiskFull()
                                ? "less than {} bytes (disk.reserve) are free on {}: while it"
                                        + " leads, this node refuses writes"
                                : "more than {} bytes are free on {} again",
                        reserveBytes,
                        directory);
            }
            if (ballast.releaseSpare(free)) {
                LOG.warn("the disk is full: a part of {}/ballast is given up", directory);
            } else {
                ballast.grow(free, reserveBytes);
            }
        } catch (IOException e) {
            LOG.warn("cannot see the free space of {}: {}", directory, e.toString());
        }
        long now = System.nanoTime();
        if (isDiskFull() && now - shortenedNanos > AGAIN_NANOS) {
            // With writes refused, nothing else triggers a purge.
            shortenedNanos = now;
            actions.shortenLog(hasRoomToWrite());
        }
    }

    /// Returns whether there is space for a flush, which takes space before it frees any, and stops
    /// the member if it finds none. The threshold is below that for deletes, so that the space of
    /// the last accepted deletes can still be reclaimed.
    private boolean hasRoomToWrite() {
        return free >= reserveBytes / 8 * 3;
    }

    private boolean isLeading() {
        var server = current.get();
        return server != null && server.division().getInfo().isLeader();
    }

    private void checkServer() {
        var server = current.get();
        if (server == null || server.isClosing()) {
            return;
        }
        if (ExitUtils.isTerminated()) {
            // Ratis tried to exit the process, which RatisThreads prevents so that we can report
            // the reason.
            actions.failed("Raft has failed: " + ExitUtils.getFirstExitException());
            return;
        }
        deadChecks = server.isDead() ? deadChecks + 1 : 0;
        if (deadChecks > 0) {
            if (deadChecks == DEAD_CHECKS_MAX) {
                actions.failed("Raft has stopped on this node");
            }
            return;
        }
        if (isVoteUnwritten(server)) {
            actions.failed("cannot write this member's vote to disk");
        }
        checkLog(server);
        checkApply(server);
    }

    /// Steps down only if the others would commit sooner without this leader. When all disks are
    /// slow, an election would give each of them more to write, and the next leader would stall
    /// too.
    private void checkLog(RatisServer server) {
        // Read the flush index first, so that a flush between the two reads does not look like a
        // stall.
        long flushed = server.division().getRaftLog().getFlushIndex();
        long now = System.nanoTime();
        if (stall.check(now, server.lastIndex(), flushed) == StallDetector.Advice.FAIL) {
            actions.failed("the disk hangs: no write of the log ends");
        }
        logStalledMillis = TimeUnit.NANOSECONDS.toMillis(stall.stalledNanos());
        long elsewhere = isLeading() ? storedByOthers(server) : flushed;
        if (loneStall.check(now, elsewhere, flushed) == StallDetector.Advice.STEP_DOWN) {
            stepDown(server, "its disk hangs");
        }
    }

    /// Returns the index up to which a majority without this leader has stored the log, or -1.
    private long storedByOthers(RatisServer server) {
        var voters = server.voters();
        return voters.stream()
                .filter(voter -> !voter.getId().equals(server.peerId))
                .map(voter -> followers.matchIndex(RatisTypes.memberId(voter.getId())).value())
                .sorted(Comparator.reverseOrder())
                .skip(voters.size() / 2)
                .findFirst()
                .orElse(-1L);
    }

    /// See [dev.mainstay.consensus.LogCondition#syncMillis].
    long syncMillis() {
        long stalled = logStalledMillis;
        return Math.max(syncs.millis(), stalled >= SyncProbe.HANG_MILLIS ? stalled : 0);
    }

    /// Steps down if apply has stalled, because such a leader can serve no client.
    private void checkApply(RatisServer server) {
        long applied = server.division().getInfo().getLastAppliedIndex();
        long committed = server.division().getRaftLog().getLastCommittedIndex();
        var advice = applyStall.check(System.nanoTime(), committed, applied);
        applyStalledSeconds = TimeUnit.NANOSECONDS.toSeconds(applyStall.stalledNanos());
        if (advice == StallDetector.Advice.STEP_DOWN) {
            LOG.warn(
                    "nothing was applied to this node's state for {} s: {} entries wait",
                    applyStalledSeconds,
                    committed - applied);
            stepDown(server, "it applies no log entries");
        }
    }

    /// Steps down, unless no other member could take over.
    private void stepDown(RatisServer server, String why) {
        if (server.voters().size() > 1) {
            actions.stepDown(why);
        }
    }

    /// Returns how long committed entries have been waiting without any being applied.
    long applyStalledSeconds() {
        return applyStalledSeconds;
    }

    /// Returns true when the own vote has stayed unwritten for ten seconds, which a merely slow
    /// disk would not need.
    private boolean isVoteUnwritten(RatisServer server) {
        try {
            unwrittenChecks = server.isVoteUnwritten() ? unwrittenChecks + 1 : 0;
        } catch (IOException e) {
            LOG.warn("the own vote cannot be read", e);
            unwrittenChecks++;
        }
        return unwrittenChecks == UNWRITTEN_CHECKS_MAX;
    }

    @Override
    public void close() {
        syncs.close();
        healthThread.shutdownNow();
        diskThread.shutdownNow();
    }
}
