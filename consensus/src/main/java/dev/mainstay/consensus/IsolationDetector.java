package dev.mainstay.consensus;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out that a leader has been cut off, so that its clients need not wait for their timeouts.
/// No safety rests on it: such a leader can neither commit nor prove a read.
///
/// Raft's silence alone is not enough, since followers may be slow and this process may have stood
/// still. So from half the election timeout on they are also asked for their terms.
public final class IsolationDetector implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(IsolationDetector.class);

    /// In an election timeout.
    static final int LOOKS = 20;

    /// So many questions go unanswered first, whatever the clock says.
    private static final int QUESTIONS = 8;

    private final ToLongFunction<MemberId> silentMillis;
    private final BiConsumer<Member, LongConsumer> terms;
    private final long timeoutMillis;
    private final LongSupplier nanoTime;

    /// Its own: a log whose disk hangs may not say how it stands.
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("isolation").daemon().factory());

    /// When each has last said that it is in the term of this leader. Any thread.
    private final Map<MemberId, Long> answered = new ConcurrentHashMap<>();

    // The thread that looks only.
    private long ledTerm = -1;
    private long ledNanos;
    private int questions;

    /// Written by the thread that looks, read by all.
    private volatile boolean isCutOff;

    /// @param silentMillis since a member has last answered what this one sent as leader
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
    }

    /// See [ReplicatedLog#isCutOff].
    public boolean isCutOff() {
        return isCutOff;
    }

    public void start(ReplicatedLog log) {
        long period = Math.max(1, timeoutMillis / LOOKS);
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> lookAt(log), period, period, TimeUnit.MILLISECONDS);
    }

    /// The timer would keep an exception to itself, and never look again.
    private void lookAt(ReplicatedLog log) {
        try {
            look(log.standing(), log.membership());
        } catch (RuntimeException e) {
            isCutOff = false;
            LOG.debug("whether this member is cut off is looked at later", e);
        }
    }

    void look(MemberStatus standing, Membership membership) {
        if (standing.isLeader() && standing.term() != ledTerm) {
            ledTerm = standing.term();
            ledNanos = nanoTime.getAsLong();
            answered.clear();
        }
        boolean isLastLeader =
                standing.term() == ledTerm && (standing.isLeader() || standing.leader() == null);
        long silent = isLastLeader ? majoritySilentMillis(standing.self(), membership) : 0;
        questions = silent < timeoutMillis / 2 ? 0 : Math.min(questions, QUESTIONS) + 1;
        if (questions > 0) {
            ask(standing, membership);
        }
        boolean wasCutOff = isCutOff;
        isCutOff = questions > QUESTIONS && silent >= timeoutMillis - timeoutMillis / LOOKS;
        if (isCutOff && !wasCutOff) {
            LOG.warn("no majority answers this leader: it refuses strict SQL reads and writes");
        }
    }

    private void ask(MemberStatus standing, Membership membership) {
        for (var voter : membership.voters()) {
            if (!voter.id().equals(standing.self())) {
                terms.accept(
                        voter,
                        term -> {
                            if (term == standing.term()) {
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
