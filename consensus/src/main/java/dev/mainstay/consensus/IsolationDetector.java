package dev.mainstay.consensus;

import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects that this leader is cut off from the majority, so that clients fail fast instead of
/// timing out. Safety does not depend on it: such a leader can neither commit nor confirm a read.
///
/// Missing Raft responses are not enough evidence, since followers may be slow or this process may
/// have been paused. So after half an election timeout the detector also probes the followers for
/// their terms.
public final class IsolationDetector implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(IsolationDetector.class);

    /// Checks per election timeout.
    static final int CHECKS = 20;

    /// How many probes must go unanswered, however much time has passed.
    private static final int PROBES = 8;

    private final ToLongFunction<MemberId> silentMillis;
    private final BiConsumer<Member, LongConsumer> terms;
    private final long timeoutMillis;
    private final LongSupplier nanoTime;

    /// A separate thread, because reading the log's status may block while the disk hangs.
    private final ScheduledExecutorService timer = Threads.platform("isolation").timer();

    /// When each voter last confirmed this leader's term. Written by any thread.
    private final Map<MemberId, Long> answered = new ConcurrentHashMap<>();

    // Timer thread only, as are the next two fields.
    private long ledTerm = -1;
    private long ledNanos;
    private int probes;

    /// Written by the timer thread, read by any thread.
    private volatile boolean isCutOff;

    /// When a majority last answered this member as its leader. Written by the timer thread.
    private volatile long majorityNanos;

    /// @param silentMillis the time since a member last responded to this leader
    /// @param terms see [Peers#term]
    public IsolationDetector(
            ToLongFunction<MemberId> silentMillis,
            BiConsumer<Member, LongConsumer> terms,
            Duration electionTimeout,
            LongSupplier nanoTime) {
        this.silentMillis = silentMillis;
        this.terms = terms;
        this.timeoutMillis = electionTimeout.toMillis();
        this.nanoTime = nanoTime;
        majorityNanos = nanoTime.getAsLong();
    }

    /// See [ReplicatedLog#isCutOff].
    public boolean isCutOff() {
        return isCutOff;
    }

    /// See [ReplicatedLog#majoritySilentMillis].
    public long majoritySilentMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - majorityNanos);
    }

    public void start(ReplicatedLog log) {
        long period = Math.max(1, timeoutMillis / CHECKS);
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> checkSafely(log), period, period, TimeUnit.MILLISECONDS);
    }

    /// Catches exceptions, which would silently cancel the periodic task.
    private void checkSafely(ReplicatedLog log) {
        try {
            check(log.status(), log.membership());
        } catch (RuntimeException e) {
            isCutOff = false;
            LOG.debug("whether this member is cut off is looked at later", e);
        }
    }

    void check(MemberStatus status, Membership membership) {
        if (status.isLeader() && status.term() != ledTerm) {
            ledTerm = status.term();
            ledNanos = nanoTime.getAsLong();
            answered.clear();
        }
        boolean isLastLeader =
                status.term() == ledTerm && (status.isLeader() || status.leader() == null);
        long now = nanoTime.getAsLong();
        long silent = isLastLeader ? majoritySilentMillis(status.self(), membership) : 0;
        if (status.isLeader()) {
            majorityNanos = now - TimeUnit.MILLISECONDS.toNanos(silent);
        }
        probes = silent < timeoutMillis / 2 ? 0 : Math.min(probes, PROBES) + 1;
        if (probes > 0) {
            probe(status, membership);
        }
        boolean wasCutOff = isCutOff;
        isCutOff = probes > PROBES && silent >= timeoutMillis - timeoutMillis / CHECKS;
        if (isCutOff && !wasCutOff) {
            LOG.warn("no majority answers this leader: it refuses strict SQL reads and writes");
        }
    }

    private void probe(MemberStatus status, Membership membership) {
        for (var voter : membership.voters()) {
            if (!voter.id().equals(status.self())) {
                terms.accept(
                        voter,
                        term -> {
                            if (term == status.term()) {
                                answered.put(voter.id(), nanoTime.getAsLong());
                            }
                        });
            }
        }
    }

    private long majoritySilentMillis(MemberId self, Membership membership) {
        return membership.voters().stream()
                .mapToLong(voter -> voter.id().equals(self) ? 0 : silentMillis(voter.id()))
                .sorted()
                .skip(membership.voters().size() / 2)
                .findFirst()
                .orElse(0);
    }

    private long silentMillis(MemberId member) {
        long nanos = nanoTime.getAsLong() - answered.getOrDefault(member, ledNanos);
        return Math.min(TimeUnit.NANOSECONDS.toMillis(nanos), silentMillis.applyAsLong(member));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
