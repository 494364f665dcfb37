package dev.mainstay.consensus;

import dev.mainstay.consensus.ReadIndex.NoLeader;
import dev.mainstay.consensus.ReadIndex.Reach;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements Raft's ReadIndex, with concurrent reads batched into rounds. It runs on the threads
/// of callers and of peer responses, and blocks none of them.
///
/// **A round on the leader** has these steps, in order. Read the own term T. Check readiness: an
/// entry of T has been applied. Read the commit index. Ask the voters (of both configurations
/// during a change) for their terms. Return the index when a majority of each configuration,
/// including this member, reports T and the own term is still T.
///
/// **Why this is correct.** Suppose a command was acknowledged before a read arrived, and the index
/// does not cover it. Then a leader of another term acknowledged it. That term is not lower: this
/// member has committed an entry of T, all commits of lower terms precede that entry, and the
/// commit index was read afterwards. So a leader of a term U > T was elected before the read
/// arrived. It had the votes of a majority, and *a voter raises its term before it votes*, so a
/// majority had reached U by then. Terms never decrease, and every majority of the asked
/// configuration contains one of those voters. (A configuration unknown to this member can elect
/// only after a joint configuration that includes the known one.) Asked after the read arrived,
/// that voter reports U or more. So no majority reports T.
///
/// The proof needs three conditions. A member that lost its disk never returns under its old id
/// ([Identity]). A vote is durable before it is sent (`consensus.ratis` syncs the directory). Only
/// one voter changes at a time, so the majorities of consecutive configurations intersect.
///
/// **A read may join only a round that has not been sent**, because a voter that was asked before
/// the read arrived proves nothing. One round is in flight while the next one forms.
///
/// **A round first asks only the voters of the last majority**, which halves the work in a group of
/// three. It asks the others too if one of those voters reports another term or is slow, and
/// periodically in case the others have become faster.
///
/// **A round on a follower** asks the leader, by the same rule: the request is sent after all reads
/// of the round have arrived.
public final class ReadIndexRounds implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReadIndexRounds.class);

    /// A round may wait this long for slow members, so [Peers] must not give up sooner.
    public static final Duration ANSWER_TIME_MAX = Duration.ofSeconds(3);

    /// After answers that took this long, rounds keep off the event loops, which may be the cause.
    private static final Duration SLOW = Duration.ofMillis(100);

    private static final int WAITING_MAX = 1 << 16;

    /// After this long without a majority, the skipped voters are asked too.
    private static final int SOON_MILLIS = 10;

    /// How many consecutive rounds may skip the same voters.
    private static final int SKIPPING_ROUNDS = 100;

    /// The local Raft state that a round needs. Every method is thread-safe and returns at once.
    public interface LocalMember {

        MemberId self();

        long term();

        /// Returns whether this member leads and has applied an entry of its own term.
        boolean isReady();

        LogIndex committed();

        Membership membership();

        @Nullable Member leader();
    }

    /// A way to ask voters for their terms, with the guarantees of [Peers#term].
    public interface Terms {

        void ask(Member voter, LongConsumer answer);

        default void close() {}
    }

    /// Counts since the start.
    public record Counts(long rounds, long reads) {

        /// Reads that did not need a round of their own.
        public long joined() {
            return reads - rounds;
        }
    }

    /// The method by which a read has arrived.
    private enum Kind {
        PLAIN,
        FOR_THREAD,
        LEASED,
        HERE
    }

    private record Waiter(Kind kind, Consumer<ReadIndex> done) {

        boolean hereOnly() {
            return kind == Kind.HERE;
        }

        boolean isThread() {
            return kind == Kind.FOR_THREAD || kind == Kind.LEASED;
        }
    }

    private final LocalMember local;
    private final Peers peers;
    private final Terms terms;
    private final RoundTimeout timeout;
    private final IdleAwareTimer watch;
    private final LongAdder rounds = new LongAdder();
    private final LongAdder reads = new LongAdder();

    /// Guards the six fields below, and the fields of the round in flight.
    private final Object lock = new Object();

    private List<Waiter> forming = new ArrayList<>();
    private @Nullable Round inFlight;

    /// Whether a thread is in the loop of [#drive], and so will check `forming` again.
    private boolean isDriving;

    private boolean isClosed;

    /// The voters that formed the majority when all were last asked. The next field counts the
    /// rounds that have asked only them since.
    private Set<MemberId> lastMajority = Set.of();

    private int skippingRounds;

    public ReadIndexRounds(
            LocalMember local, Peers peers, ScheduledExecutorService timer, Duration timeout) {
        this(local, peers, peers::term, timer, timeout);
    }

    /// Takes ownership of `terms`, which serves the rounds that begin with a [#readForThread].
    public ReadIndexRounds(
            LocalMember local,
            Peers peers,
            Terms terms,
            ScheduledExecutorService timer,
            Duration timeout) {
        this.terms = terms;
        this.local = local;
        this.peers = peers;
        this.timeout = new RoundTimeout(timeout);
        long period = Math.clamp(timeout.toMillis() / 4, 1, SOON_MILLIS);
        this.watch = new IdleAwareTimer(timer, period, this::checkRound);
    }

    /// See [ReplicatedLog#readIndex].
    public void read(Consumer<ReadIndex> done) {
        join(new Waiter(Kind.PLAIN, done));
    }

    /// See [ReplicatedLog#readIndexForThread].
    public void readForThread(Consumer<ReadIndex> done) {
        join(new Waiter(Kind.FOR_THREAD, done));
    }

    /// See [ReplicatedLog#readIndexLeased].
    public void readLeased(Consumer<ReadIndex> done) {
        join(new Waiter(Kind.LEASED, done));
    }

    /// Like [#read], but succeeds only if this member is the leader. Serves requests from peers.
    public void readHere(Consumer<ReadIndex> done) {
        join(new Waiter(Kind.HERE, done));
    }

    private void join(Waiter waiter) {
        String refused = null;
        synchronized (lock) {
            if (isClosed) {
                refused = "shutting down";
            } else if (forming.size() >= WAITING_MAX) {
                refused = "too many reads are waiting";
            } else {
                forming.add(waiter);
            }
        }
        if (refused != null) {
            deliver(waiter, new NoLeader(refused));
            return;
        }
        reads.increment();
        drive();
    }

    /// Sends the forming round unless one is in flight, and repeats while rounds complete
    /// immediately.
    private void drive() {
        synchronized (lock) {
            if (isDriving) {
                return;
            }
            isDriving = true;
        }
        for (var round = next(); round != null; round = next()) {
            rounds.increment();
            watch.wake();
            try {
                round.send();
            } catch (RuntimeException | OutOfMemoryError e) {
                // Else no later round would ever be sent.
                LOG.error("the other members cannot be asked", e);
                round.end(new NoLeader("the other members cannot be asked: " + e.getMessage()));
            }
        }
    }

    private @Nullable Round next() {
        synchronized (lock) {
            if (inFlight != null || forming.isEmpty()) {
                isDriving = false;
                return null;
            }
            inFlight = new Round(forming);
            forming = new ArrayList<>();
            return inFlight;
        }
    }

    /// Fails the round in flight if this member sent it as the leader.
    public void leadershipLost() {
        Round round;
        synchronized (lock) {
            round = inFlight;
        }
        if (round != null && round.isLeaders) {
            round.end(new NoLeader("leadership lost"));
        }
    }

    /// Times out or widens a slow round. Returns whether a round is in flight.
    private boolean checkRound() {
        Round round;
        synchronized (lock) {
            round = inFlight;
        }
        if (round != null) {
            long now = System.nanoTime();
            long age = now - round.sentNanos;
            if (age > SLOW.toNanos() && round.hasAskedFormerLeader()) {
                round.end(new NoLeader("another member leads"));
            } else if (age > timeout.nanos(now)) {
                round.end(new NoLeader("no majority answered in time"));
            } else if (age > TimeUnit.MILLISECONDS.toNanos(SOON_MILLIS)) {
                round.askSkipped();
            }
        }
        return round != null;
    }

    public Counts counts() {
        return new Counts(rounds.sum(), reads.sum());
    }

    public void collectGauges(Map<String, Double> into) {
        var now = counts();
        into.put("readindex.rounds", (double) now.rounds());
        into.put("readindex.reads", (double) now.reads());
        into.put("readindex.joined", (double) now.joined());
    }

    @Override
    public void close() {
        Round round;
        List<Waiter> left;
        synchronized (lock) {
            isClosed = true;
            round = inFlight;
            left = forming;
            forming = new ArrayList<>();
        }
        var closing = new NoLeader("shutting down");
        if (round != null) {
            round.end(closing);
        }
        left.forEach(waiter -> deliver(waiter, closing));
        terms.close();
    }

    /// Runs a reader's callback. An exception in it must not affect the other readers of the round.
    private static void deliver(Waiter waiter, ReadIndex answer) {
        try {
            waiter.done.accept(answer);
        } catch (RuntimeException | Error e) {
            LOG.error("a reader cannot hear its read index: {}", answer, e);
        }
    }

    /// Returns whether `yes` holds more than half of `voters`. An empty list has no majority.
    static boolean isMajority(List<Member> voters, Set<MemberId> yes) {
        return count(voters, yes) * 2 > voters.size();
    }

    /// Returns whether `yes` is a majority of the voters and, during a change, of the previous
    /// voters.
    private static boolean isConfirmed(Membership asked, Set<MemberId> yes) {
        return isMajority(asked.voters(), yes)
                && (asked.previous().isEmpty() || isMajority(asked.previous(), yes));
    }

    private static int count(List<Member> voters, Set<MemberId> ids) {
        int count = 0;
        for (var voter : voters) {
            if (ids.contains(voter.id())) {
                count++;
            }
        }
        return count;
    }

    /// The reads that share one confirmation of leadership.
    private final class Round {

        private final List<Waiter> waiters;
        private final long sentNanos = System.nanoTime();
        private final Set<MemberId> yes = new HashSet<>();
        private final Set<MemberId> no = new HashSet<>();
        private Membership asked = Membership.NONE;
        private long term;
        private LogIndex index = LogIndex.NONE;
        private boolean isOver;

        /// Voters that were not asked yet.
        private List<Member> skipped = List.of();

        /// Written before the round is sent, read by other threads after.
        private volatile boolean isLeaders;

        /// Null on the leader. Volatile for the same reason.
        private volatile @Nullable MemberId askedLeader;

        Round(List<Waiter> waiters) {
            this.waiters = waiters;
        }

        void send() {
            // The proof in the class comment depends on this order.
            long myTerm = local.term();
            if (!local.isReady()) {
                askLeader();
                return;
            }
            var committed = local.committed();
            var membership = local.membership();
            isLeaders = true;
            var others = new HashSet<Member>(membership.voters());
            others.addAll(membership.previous());
            others.removeIf(voter -> voter.id().equals(local.self()));
            synchronized (lock) {
                term = myTerm;
                index = committed;
                asked = membership;
                if (isConfirmed(membership, lastMajority) && skippingRounds < SKIPPING_ROUNDS) {
                    skippingRounds++;
                    skipped =
                            others.stream()
                                    .filter(voter -> !lastMajority.contains(voter.id()))
                                    .toList();
                    skipped.forEach(others::remove);
                }
            }
            recordTerm(local.self(), myTerm);
            others.forEach(this::ask);
        }

        void askSkipped() {
            List<Member> more;
            synchronized (lock) {
                more = skipped;
                skipped = List.of();
            }
            more.forEach(this::ask);
        }

        /// Asks one voter. A failure to send counts as no response, so that the others can still
        /// form a majority.
        private void ask(Member voter) {
            try {
                boolean isSlow = timeout.slowestNanos(sentNanos) > SLOW.toNanos();
                Terms way = isSlow || waiters.getFirst().isThread() ? terms : peers::term;
                way.ask(voter, reportedTerm -> recordTerm(voter.id(), reportedTerm));
            } catch (RuntimeException e) {
                LOG.warn("{} cannot be asked: {}", voter, e.toString());
                recordTerm(voter.id(), Peers.NO_ANSWER);
            }
        }

        private void recordTerm(MemberId voter, long reportedTerm) {
            @Nullable ReadIndex result;
            synchronized (lock) {
                boolean wasConfirmed = isConfirmed(asked, yes);
                (reportedTerm == term ? yes : no).add(voter);
                if (!wasConfirmed && isConfirmed(asked, yes)) {
                    timeout.answered(sentNanos, System.nanoTime());
                }
                if (isOver) {
                    return;
                }
                if (isConfirmed(asked, yes)) {
                    if (skipped.isEmpty()) {
                        lastMajority = Set.copyOf(yes);
                        skippingRounds = 0;
                    }
                    // Check the own term and role again: a member whose Raft server restarted
                    // meanwhile keeps the term but no longer leads it.
                    result =
                            local.term() == term && local.isReady()
                                    ? new Reach(index)
                                    : new NoLeader("another term began");
                } else {
                    result =
                            isPossible()
                                    ? null
                                    : new NoLeader(
                                            "no majority confirms the leader of term " + term);
                }
            }
            if (result != null) {
                end(result);
            } else if (reportedTerm != term) {
                askSkipped();
            }
        }

        private boolean isPossible() {
            return canReach(asked.voters())
                    && (asked.previous().isEmpty() || canReach(asked.previous()));
        }

        private boolean canReach(List<Member> voters) {
            return (voters.size() - count(voters, no)) * 2 > voters.size();
        }

        private void askLeader() {
            var leader = local.leader();
            askedLeader = leader == null ? null : leader.id();
            if (leader == null) {
                end(new NoLeader("no leader is known"));
            } else if (leader.id().equals(local.self())) {
                end(new NoLeader("the leader is not ready yet"));
            } else if (waiters.stream().allMatch(Waiter::hereOnly)) {
                end(new NoLeader("this member does not lead"));
            } else if (waiters.stream().allMatch(waiter -> waiter.kind == Kind.LEASED)) {
                peers.leasedReadIndex(leader, this::recordAnswer);
            } else {
                peers.readIndex(leader, this::recordAnswer);
            }
        }

        private void recordAnswer(ReadIndex result) {
            if (result instanceof Reach) {
                timeout.answered(sentNanos, System.nanoTime());
            }
            end(result);
        }

        boolean hasAskedFormerLeader() {
            var leader = askedLeader == null ? null : local.leader();
            return leader != null && !leader.id().equals(askedLeader);
        }

        void end(ReadIndex result) {
            synchronized (lock) {
                if (isOver) {
                    return;
                }
                isOver = true;
                assert inFlight == this : "a round ended that is not in flight";
                inFlight = null;
            }
            for (var waiter : waiters) {
                boolean isMeant = isLeaders || !waiter.hereOnly() || result instanceof NoLeader;
                deliver(waiter, isMeant ? result : new NoLeader("this member does not lead"));
            }
            drive();
        }
    }
}
