package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.gateway.WakeUp;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.lock.PastGrants;
import dev.mainstay.sql.txn.store.LockPeers;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.ThreadOwner;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves SQL locks to a new leader. The leader asks each member to reclaim the locks of its
/// sessions ([#askOthers]), and the member first waits until it knows that leader ([#awaitTerm]).
/// Meanwhile [dev.mainstay.sql.txn.owner.LeaderLocks] grants no new lock. Blocking, any thread.
final class LockRecovery implements LockPeers {
    private static final Logger LOG = LoggerFactory.getLogger(LockRecovery.class);

    /// How long a member may take to show that it lives. The limit suits a distant member.
    private static final long ANSWER_MILLIS = 1_500;

    /// The same for a failed leader or a silent or impaired member, which may never answer while
    /// every writer waits.
    private static final long SUSPECT_ANSWER_MILLIS = 100;

    /// How long a member that lives may take to reclaim its locks.
    private static final long RECLAIM_MILLIS = 3_000;

    private static final long IMPAIRED_RECLAIM_MILLIS = 300;

    /// How long a member waits to learn a term that a majority knows. With a hung disk it never
    /// does.
    private static final Duration LEARN_TERM = Duration.ofMillis(500);

    private static final Duration POLL = Duration.ofMillis(50);

    private final Gateway gateway;
    private final LeaderLink link;
    private final BooleanSupplier hearsLeader;

    /// For each member, a term before which it relies on no advisory lock.
    private final Map<String, Long> leaseTerms = new ConcurrentHashMap<>();

    /// Belongs to the timer's thread.
    private long reportedTerm;

    /// The last other member that was seen to lead. Volatile: written by [#nodeStatus].
    private volatile @Nullable Leader former;

    private record Leader(MemberId id, long term) {}

    /// A term whose grants no member has known, so that further reclaims fail without a wait.
    /// Volatile: written by any reclaim.
    private volatile long unknownTerm;

    LockRecovery(Gateway gateway, LeaderLink link, BooleanSupplier hearsLeader) {
        this.gateway = gateway;
        this.link = link;
        this.hearsLeader = hearsLeader;
    }

    LeaderLink.NodeStatus nodeStatus() {
        var now = gateway.status();
        if (now.leader() != null && !now.self().equals(now.leader())) {
            former = new Leader(now.leader(), now.term());
        }
        return new LeaderLink.NodeStatus(
                now.self().toString(),
                now.leader(),
                now.term(),
                gateway.store().position().revision(),
                hearsLeader.getAsBoolean(),
                gateway.conditions().isSlow(now.self()));
    }

    @Override
    public boolean isOnlyVoter() {
        var members = gateway.membership();
        return members.voters().size() == 1
                && members.previous().isEmpty()
                && members.voters().getFirst().id().equals(gateway.status().self());
    }

    @Override
    public boolean followsAnother() {
        var now = gateway.status();
        return now.leader() != null
                && !now.self().equals(now.leader())
                && hearsLeader.getAsBoolean();
    }

    @Override
    public long electedTerm() {
        var now = gateway.status();
        return now.isLeader() ? now.term() : 0;
    }

    /// A read index is the proof. This node need not have applied it, so the wait for that gets no
    /// time.
    @Override
    public CompletableFuture<Boolean> confirmTerm(long term) {
        if (gateway.leadingTerm() != term) {
            return CompletableFuture.completedFuture(false);
        }
        var answer = new CompletableFuture<Readiness>();
        WakeUp<Readiness> ready = answer::complete;
        gateway.whenLeased(Deadline.now(), ready);
        return answer.thenApply(
                how -> !(how instanceof Readiness.NoLeader) && gateway.leadingTerm() == term);
    }

    /// Returns the members that can reclaim locks from this node.
    private List<Member> others() {
        var self = gateway.status().self();
        return gateway.membership().members().stream()
                .filter(one -> !one.id().equals(self))
                .toList();
    }

    private void forOthers(Consumer<Member> work) {
        try (var threads = Threads.virtual("sql-lock-recovery").scope()) {
            others().forEach(member -> threads.execute(() -> work.accept(member)));
        }
    }

    /// Asks all other members to reclaim their locks, and waits for them. Returns whether all have
    /// done so in time. Runs on the new leader.
    boolean askOthers(long term) {
        link.followLeader();
        var isComplete = new AtomicBoolean(true);
        long began = System.nanoTime();
        forOthers(member -> {
            if (!ask(member, term)) {
                isComplete.set(false);
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
                LOG.info("{} has not reclaimed its locks after {} ms", member.id().name(), millis);
            }
        });
        return isComplete.get();
    }

    private boolean hasFailed(Member member, long term) {
        return member.id().equals(failedLeader(term)) || gateway.conditions().isSilent(member.id());
    }

    private boolean ask(Member member, long term) {
        boolean isImpaired =
                gateway.conditions().isImpaired(member.id())
                        || gateway.conditions().isUnreliable(member.id());
        try {
            var _ =
                    link.progress(
                            member,
                            0,
                            0,
                            hasFailed(member, term) || isImpaired
                                    ? SUSPECT_ANSWER_MILLIS
                                    : ANSWER_MILLIS);
            return link.recovery(member, isImpaired ? IMPAIRED_RECLAIM_MILLIS : RECLAIM_MILLIS)
                    .reclaim(term);
        } catch (LostException | SqlException _) {
            // The member's sessions can still reclaim the locks that nobody else takes.
            return false;
        }
    }

    @Override
    public void awaitOlderLeases(long term, Deadline end) {
        var members = others();
        members.forEach(member ->
                Threads.virtual("sql-lock-recovery").start(() -> askForLeases(member, term, end)));
        var _ = end.awaitRoundTrip(() -> members.stream().noneMatch(one -> isAwaited(one, term)));
    }

    private boolean isAwaited(Member member, long term) {
        return leaseTerms.getOrDefault(member.id().toString(), 0L) < term && electedTerm() == term;
    }

    private void askForLeases(Member member, long term, Deadline end) {
        var early =
                member.id().equals(failedLeader(term))
                        ? Deadline.in(LockLease.WAIT_IF_REFUSED)
                        : end;
        do {
            if (hasLeftTermsBefore(member, term, end)
                    || (early.hasPassed() && ExitProbe.seemsDead(member))) {
                noteLeases(member.id().toString(), term);
            }
        } while (isAwaited(member, term) && end.park(POLL));
    }

    @Override
    public void noteLeases(String member, long term) {
        leaseTerms.merge(member, term, Math::max);
    }

    @Override
    public void reportLeases(LongPredicate hasLeftTermsBefore) {
        var now = gateway.status();
        if (now.term() <= reportedTerm || now.isLeader() || gateway.pullStatus() != null) {
            return;
        }
        for (var member : others()) {
            if (member.id().equals(now.leader()) && hasLeftTermsBefore.test(now.term())) {
                reportedTerm = now.term();
                link.recovery(member, 0).reportLeases(now.self().toString(), now.term());
            }
        }
    }

    /// A leader that has handed over for its slow network counts as failed. Its reclaim would take
    /// six round trips, for which every writer would wait.
    private @Nullable MemberId failedLeader(long term) {
        var last = former;
        return last == null
                        || last.term < gateway.termBefore(term)
                        || (gateway.offer().isSwitchoverTo(term)
                                && !gateway.conditions().hasSlowNetwork(last.id))
                ? null
                : last.id;
    }

    private boolean hasLeftTermsBefore(Member member, long term, Deadline end) {
        try {
            return link.recovery(member, end.remaining().toMillis() + 1).hasLeftTermsBefore(term);
        } catch (LostException | SqlException _) {
            return false;
        }
    }

    @Override
    public PastGrants pastGrants(long term, Map<Key, Integer> locks) {
        if (term == unknownTerm) {
            return PastGrants.UNKNOWN;
        }
        var first = new CompletableFuture<PastGrants>();
        Threads.virtual("sql-lock-recovery")
                .start(() -> {
                    forOthers(member -> askForGrants(member, term, locks, first));
                    if (first.complete(PastGrants.UNKNOWN)) {
                        unknownTerm = term;
                    }
                });
        return ThreadOwner.await(first);
    }

    private void askForGrants(
            Member member,
            long term,
            Map<Key, Integer> locks,
            CompletableFuture<PastGrants> first) {
        try {
            // Every writer waits for the reclaim that needs this answer.
            long millis =
                    hasFailed(member, gateway.status().term())
                            ? IMPAIRED_RECLAIM_MILLIS
                            : ANSWER_MILLIS;
            var answer = link.recovery(member, millis).pastGrants(term, locks);
            if (answer != PastGrants.UNKNOWN) {
                first.complete(answer);
            }
        } catch (LostException | SqlException _) {
            // Another member may have led in that term.
        }
    }

    /// Waits briefly until this member knows the leader of `term`, and then retires its lock stream
    /// of an older term. Returns whether the leader is known.
    boolean awaitTerm(long term) {
        boolean isKnown =
                Deadline.in(LEARN_TERM)
                        .awaitRoundTrip(() -> {
                            var now = gateway.status();
                            return now.term() > term
                                    || (now.term() == term && now.leader() != null);
                        });
        link.followLeader();
        return isKnown;
    }

    /// Asks the leader which sessions a session waits for.
    List<Integer> blockers(int session) {
        var id = gateway.status().leader();
        var leader = id == null ? null : gateway.membership().find(id).orElse(null);
        return leader == null ? List.of() : link.blockers(leader, session);
    }
}
