package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.sql.remote.MemberProgress;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Slows bulk work down to the speed at which the members apply and compact it. Thread-safe.
///
/// The members that count are this one, the leader, and the majority that is best off. So one slow
/// follower delays no load, and after a failover there is a member that is ready to lead. Every
/// wait has a limit: under the highest pressure a load crawls, but neither stops nor fails.
final class BulkPacing {
    /// The pause for each megabyte at a pressure of 1. It grows with the cube of the pressure.
    private static final double NANOS_PER_MEGABYTE = 1e9;

    private static final double PRESSURE_MAX = 1.5;
    private static final Duration LAG_MAX = Duration.ofSeconds(5);
    private static final Duration LAG_POLL = Duration.ofNanos(500_000);
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long REPORT_MILLIS = 1_500;

    /// Smaller commands are paced together, since each pacing may cost a round trip.
    private static final long PACED_BYTES_MIN = 32 << 10;

    private final Gateway gateway;
    private final LeaderLink link;
    private final Duration timeout;
    private final BulkRevisions loads = new BulkRevisions();
    private final AtomicLong unpacedBytes = new AtomicLong();
    private final Map<MemberId, MemberProgress> reports = new ConcurrentHashMap<>();

    /// The members to which a request for a report is on its way.
    private final Set<MemberId> asked = ConcurrentHashMap.newKeySet();

    /// The index that this member had applied at the last [#pace]. Volatile: written by all
    /// sessions that wait.
    private volatile long earlierIndex = -1;

    /// @param timeout how long a command waits for a leader
    BulkPacing(Gateway gateway, LeaderLink link, Duration timeout) {
        this.gateway = gateway;
        this.link = link;
        this.timeout = timeout;
    }

    /// Opens a paced pipeline for the commands of one load or one large transaction.
    BulkCommands open() {
        return new BulkCommands(gateway, this::await, loads, timeout);
    }

    /// Waits until the members can take a command of this size. Obeys [Interrupts].
    void await(long bytes) {
        if (unpacedBytes.addAndGet(bytes) >= PACED_BYTES_MIN) {
            pace(unpacedBytes.getAndSet(0));
        }
    }

    private void pace(long bytes) {
        long index = earlierIndex;
        earlierIndex = gateway.store().position().index();
        var lag = ClusterWait.of(WaitEvent.BULK_PACING, LAG_MAX);
        var _ = lag.until(LAG_POLL, () -> hasMajorityApplied(index));
        long began = System.nanoTime();
        // The pause ends early if the pressure falls meanwhile.
        var wait = ClusterWait.withoutDeadline(WaitEvent.BULK_PACING);
        for (long left = pauseNanos(pressure(), bytes); left > 0; ) {
            var _ = wait.pause(Duration.ofNanos(Math.min(left, STEP_NANOS)));
            gateway.membership().voters().forEach(voter -> ask(voter, index));
            left = pauseNanos(pressure(), bytes) - (System.nanoTime() - began);
        }
    }

    static long pauseNanos(double pressure, long bytes) {
        double limited = Math.min(pressure, PRESSURE_MAX);
        return (long) (limited * limited * limited * NANOS_PER_MEGABYTE * bytes / (1 << 20));
    }

    private boolean hasMajorityApplied(long index) {
        var voters = gateway.membership().voters();
        int count = 0;
        for (var voter : voters) {
            if (isSelf(voter.id()) || report(voter.id()).stored() >= index) {
                count++;
            } else {
                ask(voter, index);
            }
        }
        return count > voters.size() / 2 || gateway.isCutOff();
    }

    private double pressure() {
        var status = gateway.status();
        var sorted =
                gateway.membership().voters().stream()
                        .mapToDouble(voter -> pressure(voter.id()))
                        .sorted()
                        .toArray();
        double ofMajority = sorted.length == 0 ? 0 : sorted[sorted.length / 2];
        var leader = status.leader();
        double ofLeader = leader == null ? 0 : pressure(leader);
        return Math.max(pressure(status.self()), Math.max(ofLeader, ofMajority));
    }

    private double pressure(MemberId member) {
        return isSelf(member) ? gateway.store().pressure() : report(member).pressure();
    }

    private boolean isSelf(MemberId member) {
        return member.equals(gateway.status().self());
    }

    private MemberProgress report(MemberId member) {
        return reports.getOrDefault(member, MemberProgress.NONE);
    }

    /// Asks another member in the background for a report, which it delays briefly until it has
    /// applied `index`.
    private void ask(Member member, long index) {
        if (isSelf(member.id()) || !asked.add(member.id())) {
            return;
        }
        Threads.virtual("sql-pacing")
                .start(() -> {
                    try {
                        reports.put(member.id(), link.progress(member, -1, index, REPORT_MILLIS));
                    } catch (LockOwner.LostException | SqlException _) {
                        reports.remove(member.id());
                        // A member that refuses connections must not be asked in a tight loop.
                        LockSupport.parkNanos(10 * STEP_NANOS);
                    } finally {
                        asked.remove(member.id());
                    }
                });
    }
}
