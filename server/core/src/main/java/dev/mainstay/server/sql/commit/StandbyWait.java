package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.sql.remote.MemberProgress;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.store.ReplayControl;
import dev.mainstay.sql.txn.store.SyncStandbyRule;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/// Makes a commit wait until its synchronous standbys have it, like PostgreSQL's `syncrep.c`. Each
/// member has at most one progress request in flight, shared by all waiting commits. Any thread.
final class StandbyWait {

    private static final long CHECK_MILLIS = 20;
    private static final Duration POLL = Duration.ofNanos(300_000);
    private static final Duration REPLY_DELAY_MAX = Duration.ofMillis(500);

    /// After this long `FIRST` moves on to the next name, because the connection to a member that
    /// hangs or is cut off does not break. Well above the time for which a member delays its reply.
    private static final long SILENCE_MILLIS = 1_500;

    private final Gateway gateway;
    private final LeaderLink link;
    private final ReentrantLock monitor = new ReentrantLock();
    private final Condition progressed = monitor.newCondition();

    /// Guarded by `monitor`, like the fields of the values.
    private final Map<MemberId, Watched> watched = new HashMap<>();

    private static final class Watched {

        private MemberProgress reached = MemberProgress.NONE;
        private boolean isSilent;
        private boolean isAsked;
        private long wantedFlushed;
        private long wantedApplied;

        private boolean isBehind() {
            return reached.flushed() < wantedFlushed || reached.applied() < wantedApplied;
        }
    }

    StandbyWait(Gateway gateway, LeaderLink link) {
        this.gateway = gateway;
        this.link = link;
    }

    /// Returns this member's progress for another member, after a brief wait for both indexes.
    MemberProgress report(long flushed, long applied, ReplayControl replay) {
        var reached =
                localProgress(gateway, flushed, applied).withPressure(gateway.store().pressure());
        var shown = replay.position();
        return shown == null ? reached : reached.showing(shown.index());
    }

    /// Waits briefly until this member has reached both indexes, and returns its progress. Only
    /// entries known to be committed count as flushed: beyond them a former leader may have
    /// different entries.
    private static MemberProgress localProgress(Gateway gateway, long flushed, long applied) {
        var end = Deadline.in(REPLY_DELAY_MAX);
        while (true) {
            var now = localProgress(gateway);
            boolean isReached = now.flushed() >= flushed && now.applied() >= applied;
            if (isReached || !end.park(POLL)) {
                return now;
            }
        }
    }

    private static MemberProgress localProgress(Gateway gateway) {
        var status = gateway.status();
        return new MemberProgress(
                Math.min(status.flushed().value(), status.committed().value()),
                status.applied().value(),
                status.applied().value(),
                0);
    }

    /// See [dev.mainstay.sql.txn.store.ReplicatedStore#awaitStandbys].
    boolean await(SyncStandbyRule rule, BooleanSupplier keepsWaiting) {
        long index = gateway.store().position().index();
        while (true) {
            monitor.lock();
            try {
                if (isMet(rule, index)) {
                    return true;
                }
                var _ = progressed.await(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } finally {
                monitor.unlock();
            }
            if (!keepsWaiting.getAsBoolean()) {
                return false;
            }
        }
    }

    private boolean isMet(SyncStandbyRule rule, long index) {
        var membership = gateway.membership();
        if (rule.count() == 0) {
            var voters = membership.voters();
            long have = voters.stream().filter(voter -> has(voter, index, true)).count();
            return have > voters.size() / 2;
        }
        var leader = gateway.status().leader();
        // A member without a vote may be named, too.
        var named =
                membership.members().stream()
                        .filter(member -> !member.id().equals(leader))
                        .filter(member -> rule.priorities().applyAsInt(member.id().name()) > 0)
                        .sorted(
                                Comparator.comparingInt(
                                        member -> rule.priorities().applyAsInt(member.id().name())))
                        .toList();
        // Ask all of them, to learn which ones answer.
        var having = named.stream().filter(voter -> has(voter, index, rule.isApplied())).toList();
        return rule.isAny()
                ? having.size() >= rule.count()
                : haveFirst(rule.count(), named, having);
    }

    private boolean haveFirst(int count, List<Member> named, List<Member> having) {
        int found = 0;
        for (var member : named) {
            if (having.contains(member)) {
                found++;
                if (found == count) {
                    return true;
                }
            } else if (!isSilent(member)) {
                return false;
            }
        }
        return false;
    }

    private boolean isSilent(Member member) {
        var known = watched.get(member.id());
        return known != null && known.isSilent;
    }

    /// Returns whether a member is known to have reached `index`; if not, asks it in the
    /// background.
    private boolean has(Member member, long index, boolean isApplied) {
        if (member.id().equals(gateway.status().self())) {
            var own = localProgress(gateway);
            return (isApplied ? own.applied() : own.flushed()) >= index;
        }
        var known = watched.computeIfAbsent(member.id(), _ -> new Watched());
        if ((isApplied ? known.reached.applied() : known.reached.flushed()) >= index) {
            return true;
        }
        if (isApplied) {
            known.wantedApplied = Math.max(known.wantedApplied, index);
        } else {
            known.wantedFlushed = Math.max(known.wantedFlushed, index);
        }
        if (!known.isAsked) {
            known.isAsked = true;
            Threads.virtual("sql-copies").start(() -> ask(member, known));
        }
        return false;
    }

    private void ask(Member member, Watched known) {
        boolean isMore = true;
        while (isMore) {
            var answer = progress(member, known);
            boolean isAnswered = !answer.equals(MemberProgress.NONE);
            monitor.lock();
            try {
                known.isSilent = !isAnswered;
                if (isAnswered) {
                    known.reached = answer;
                }
                // A commit that still waits for a silent member asks again.
                isMore = isAnswered && known.isBehind();
                known.isAsked = isMore;
                progressed.signalAll();
            } finally {
                monitor.unlock();
            }
        }
    }

    private MemberProgress progress(Member member, Watched known) {
        long flushed;
        long applied;
        monitor.lock();
        try {
            flushed = known.wantedFlushed;
            applied = known.wantedApplied;
        } finally {
            monitor.unlock();
        }
        try {
            return link.progress(member, flushed, applied, SILENCE_MILLIS);
        } catch (LostException | SqlException _) {
            return MemberProgress.NONE;
        }
    }
}
