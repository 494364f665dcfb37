package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers.Fitness;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Transfers leadership to a voter of higher priority, once that voter has kept up with the log for
/// a while. Thread-safe.
///
/// Ratis' own priorities are not used. With them a voter refuses its vote to a candidate of lower
/// priority, and a leader yields to a member that has the log but has not applied it.
final class LeaderPreference {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderPreference.class);

    /// How long a voter must keep up before it gets the leadership.
    static final Duration PROBATION = Duration.ofSeconds(10);

    /// The probation doubles after each transfer, up to this time. So a preferred member that keeps
    /// failing as the leader interrupts writes only rarely.
    private static final Duration PROBATION_MAX = Duration.ofMinutes(5);

    /// A transfer no longer lengthens the probation after this time.
    private static final Duration MEMORY = Duration.ofMinutes(10);

    interface Transfer {
        void to(MemberId member) throws LogOperationException, InterruptedException;
    }

    private final Function<Member, Fitness> fitness;
    private final Transfer transfer;
    private final LongSupplier nanoTime;

    /// Guards the fields below.
    private final ReentrantLock lock = new ReentrantLock();

    /// Since when each voter of higher priority has kept up.
    private final Map<MemberId, Long> fitSince = new HashMap<>();

    /// The commit index at the previous check, which a voter must have applied to count as fit.
    private long committed;

    private long term;
    private long transferredAt;
    private long probationNanos = PROBATION.toNanos();

    /// @param fitness asks another member for its fitness; may block briefly
    LeaderPreference(Function<Member, Fitness> fitness, Transfer transfer, LongSupplier nanoTime) {
        this.fitness = fitness;
        this.transfer = transfer;
        this.nanoTime = nanoTime;
    }

    /// Checks the voters, and transfers leadership if one is due. Blocks; does nothing while
    /// another check is running.
    void check(RatisServer server) {
        if (!lock.tryLock()) {
            return;
        }
        try {
            var due = findDue(server);
            if (due != null) {
                handOver(due);
            }
        } finally {
            lock.unlock();
        }
    }

    private @Nullable MemberId findDue(RatisServer server) {
        long applied = committed;
        committed = server.division().getRaftLog().getLastCommittedIndex();
        long leading = server.leadingTerm();
        if (leading == 0 || leading != term) {
            term = leading;
            fitSince.clear();
            return null;
        }
        int own = server.configuredPriority(RatisTypes.memberId(server.peerId));
        var fit =
                server.membership().voters().stream()
                        .filter(voter -> server.priority(voter.id()) > own)
                        .filter(voter -> fitness.apply(voter).canLeadFrom(applied))
                        .map(Member::id)
                        .toList();
        long now = nanoTime.getAsLong();
        if (now - transferredAt > MEMORY.toNanos()) {
            probationNanos = PROBATION.toNanos();
        }
        fitSince.keySet().retainAll(fit);
        fit.forEach(id -> fitSince.putIfAbsent(id, now));
        return fit.stream()
                .filter(id -> now - fitSince.getOrDefault(id, now) >= probationNanos)
                .max(Comparator.comparingInt(server::priority))
                .orElse(null);
    }

    private void handOver(MemberId member) {
        fitSince.clear();
        transferredAt = nanoTime.getAsLong();
        probationNanos = Math.min(2 * probationNanos, PROBATION_MAX.toNanos());
        try {
            transfer.to(member);
            LOG.info("handed the leadership to {}, whose ha.leader_priority is higher", member);
        } catch (LogOperationException e) {
            LOG.warn(
                    "could not hand the leadership to the preferred {}: {}",
                    member,
                    e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
