package dev.mainstay.consensus;

import dev.mainstay.consensus.ReadIndex.NoLeader;
import dev.mainstay.consensus.ReadIndex.Reach;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Read indexes for any number of reads, in rounds; runs on the threads of its callers and of the
/// peers' answers, blocks none of them.
///
/// **A round on the leader**, in this order: take the own term T; be ready, that is have applied an
/// entry of T; take the committed index; ask every voter (of both configurations during a change)
/// for its term. When a majority of each configuration, this member included, says T, and the own
/// term still is T, the index is given out.
///
/// **Why it is right.** Suppose a command was acknowledged, to anyone, before a read arrived, and
/// the index does not cover it. Then a leader of another term acknowledged it. Not of a lower term:
/// this member has committed an entry of T, so everything committed in lower terms lies at or below
/// that entry, and the committed index was taken after it. So a leader of a term U > T was elected
/// before the read arrived. It had the votes of a majority, and *a vote raises the voter's term
/// before it is cast*: at that time a majority had reached U. Terms never go back, and every
/// majority of the asked configuration contains one of those voters (a configuration that this
/// member does not know cannot elect before a joint one, which it shares). Asked after the read
/// arrived, that voter says U or more, never T. So no majority says T.
///
/// It rests on three conditions: a member that lost its disk never returns under its old id
/// ([Identity]); a vote is durable before it is answered (`consensus.ratis` syncs the directory);
/// and one voter changes at a time, so that majorities of a configuration and of the next one meet.
///
/// **Only a round that has not been sent may be joined**: one is in flight, one is forming, and a
/// read always joins the forming one. A voter asked before the read arrived proves nothing.
///
/// **Not every voter is asked at first**, but those who made the last majority: that halves the
/// work of three members. The others are asked too when one of these says something else, or
/// nothing for a moment, and now and then anyway, since they may have become quicker.
///
/// **A round on a follower** asks the leader, by the same rule: the question leaves after every
/// read of the round arrived.
public final class ReadIndexRounds implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReadIndexRounds.class);

    private static final int WAITING_MAX = 1 << 16;

    /// An answer that takes longer is not waited for alone.
    private static final int SOON_MILLIS = 10;

    /// So many rounds in a row may spare the same voters.
    private static final int SPARING_ROUNDS = 100;

    /// What the rounds need to know of the own member. Every call answers at once, from any thread.
    public interface LocalMember {

        MemberId self();

        long term();

        /// Leads, and has applied an entry of its own term.
        boolean isReady();

        LogIndex committed();

        Membership membership();

        @Nullable Member leader();
    }

    /// Counts since the start.
    public record Counts(long rounds, long reads) {

        /// Reads that did not need a round of their own.
        public long joined() {
            return reads - rounds;
        }
    }

    private record Waiter(boolean hereOnly, Consumer<ReadIndex> done) {}

    private final LocalMember local;
    private final Peers peers;
    private final long timeoutNanos;
    private final IdleAwareTimer watch;
    private final LongAdder rounds = new LongAdder();
    private final LongAdder reads = new LongAdder();

    /// Guards the six fields below, and the fields of the round in flight.
    private final Object lock = new Object();

    private List<Waiter> forming = new ArrayList<>();
    private @Nullable Round inFlight;

    /// Some thread is in the loop of [#drive] and will look at `forming` again.
    private boolean isDriving;

    private boolean isClosed;

    /// Who made a majority when all were asked last, and how many rounds have asked only them
    /// since.
    private Set<MemberId> quick = Set.of();

    private int sparing;

    public ReadIndexRounds(
            LocalMember local, Peers peers, ScheduledExecutorService timer, Duration timeout) {
        this.local = local;
        this.peers = peers;
        this.timeoutNanos = timeout.toNanos();
        long period = Math.clamp(timeout.toMillis() / 4, 1, SOON_MILLIS);
        this.watch = new IdleAwareTimer(timer, period, this::lookAfterRound);
    }

    /// See [ReplicatedLog#readIndex].
    public void read(Consumer<ReadIndex> done) {
        join(new Waiter(false, done));
    }

    /// As [#read], but only if this member itself can prove that it leads: what a peer asks.
    public void readHere(Consumer<ReadIndex> done) {
        join(new Waiter(true, done));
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
            tell(waiter, new NoLeader(refused));
            return;
        }
        reads.increment();
        drive();
    }

    /// Sends the forming round, if none is in flight, and the next one, if that ended meanwhile.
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
            } catch (RuntimeException e) {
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

    /// This member leads no longer: the round in flight, if it is a leader's, cannot succeed.
    public void leadershipLost() {
        Round round;
        synchronized (lock) {
            round = inFlight;
        }
        if (round != null && round.isLeaders) {
            round.end(new NoLeader("leadership lost"));
        }
    }

    /// Whether a round is in flight.
    private boolean lookAfterRound() {
        Round round;
        synchronized (lock) {
            round = inFlight;
        }
        if (round != null) {
            long age = System.nanoTime() - round.sentNanos;
            if (age > timeoutNanos) {
                round.end(new NoLeader("no majority answered in time"));
            } else if (age > TimeUnit.MILLISECONDS.toNanos(SOON_MILLIS)) {
                round.askSpared();
            }
        }
        return round != null;
    }

    public Counts counts() {
        return new Counts(rounds.sum(), reads.sum());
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
        left.forEach(waiter -> tell(waiter, closing));
    }

    /// A reader that throws must not keep the others of its round from hearing.
    private static void tell(Waiter waiter, ReadIndex answer) {
        try {
            waiter.done.accept(answer);
        } catch (RuntimeException | Error e) {
            LOG.error("a reader cannot hear its read index: {}", answer, e);
        }
    }

    /// Whether `yes` holds more than half of `voters`; of nobody, never.
    static boolean isMajority(List<Member> voters, Set<MemberId> yes) {
        return count(voters, yes) * 2 > voters.size();
    }

    /// By both configurations during a change; there is no previous one otherwise.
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

    /// The reads that share one proof.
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
        private List<Member> spared = List.of();

        /// Written before the round is sent, read by other threads after.
        private volatile boolean isLeaders;

        Round(List<Waiter> waiters) {
            this.waiters = waiters;
        }

        void send() {
            // The order is the proof: see the class.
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
                if (isConfirmed(membership, quick) && sparing < SPARING_ROUNDS) {
                    sparing++;
                    spared = others.stream().filter(voter -> !quick.contains(voter.id())).toList();
                    spared.forEach(others::remove);
                }
            }
            hear(local.self(), myTerm);
            others.forEach(this::ask);
        }

        void askSpared() {
            List<Member> more;
            synchronized (lock) {
                more = spared;
                spared = List.of();
            }
            more.forEach(this::ask);
        }

        /// One that cannot even be asked must not keep the others from being a majority.
        private void ask(Member voter) {
            try {
                peers.term(voter, said -> hear(voter.id(), said));
            } catch (RuntimeException e) {
                LOG.warn("{} cannot be asked: {}", voter, e.toString());
                hear(voter.id(), Peers.NO_ANSWER);
            }
        }

        private void hear(MemberId voter, long said) {
            @Nullable ReadIndex result;
            synchronized (lock) {
                (said == term ? yes : no).add(voter);
                if (isOver) {
                    return;
                }
                if (isConfirmed(asked, yes)) {
                    if (spared.isEmpty()) {
                        quick = Set.copyOf(yes);
                        sparing = 0;
                    }
                    // Read again: the own vote in this round. A member that was opened anew in
                    // between still has the term, and does not lead in it any more.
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
            } else if (said != term) {
                askSpared();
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
            if (leader == null) {
                end(new NoLeader("no leader is known"));
            } else if (leader.id().equals(local.self())) {
                end(new NoLeader("the leader is not ready yet"));
            } else if (waiters.stream().allMatch(Waiter::hereOnly)) {
                end(new NoLeader("this member does not lead"));
            } else {
                peers.readIndex(leader, this::end);
            }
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
                boolean isMeant = isLeaders || !waiter.hereOnly || result instanceof NoLeader;
                tell(waiter, isMeant ? result : new NoLeader("this member does not lead"));
            }
            drive();
        }
    }
}
