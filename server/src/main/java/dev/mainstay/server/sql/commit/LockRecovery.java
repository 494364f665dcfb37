package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;

/// Moves SQL locks to a new leader. The leader asks each member to reclaim the locks of its
/// sessions ([#askOthers]), and the member first waits until it knows that leader ([#awaitTerm]).
/// Meanwhile [dev.mainstay.sql.txn.owner.LeaderLocks] grants no new lock. Blocking, any thread.
final class LockRecovery {
    /// How long a member may take to show that it lives. After a switchover all members should
    /// answer, so the limit is long. After a failure the old leader may never answer while every
    /// writer waits, so the limit is short.
    private static final long SWITCHOVER_MILLIS = 1_500;

    private static final long FAILOVER_MILLIS = 100;

    /// How long a member that lives may take to reclaim its locks.
    private static final long RECLAIM_MILLIS = 5_000;

    private final Gateway gateway;
    private final FormatGate formats;
    private final LeaderLink link;

    LockRecovery(Gateway gateway, FormatGate formats, LeaderLink link) {
        this.formats = formats;
        this.gateway = gateway;
        this.link = link;
    }

    LeaderLink.NodeStatus nodeStatus() {
        var now = gateway.status();
        return new LeaderLink.NodeStatus(
                now.leader(), now.term(), gateway.store().position().revision(), formats::allows);
    }

    /// Asks all other members to reclaim their locks, and waits for them. Returns whether all have
    /// answered in time. Runs on the new leader.
    boolean askOthers(long term) {
        link.followLeader();
        if (!formats.allows(Feature.LOCK_TERMS)) {
            return true;
        }
        var self = gateway.status().self();
        long timeoutMillis =
                gateway.offer().isSwitchoverTo(term) ? SWITCHOVER_MILLIS : FAILOVER_MILLIS;
        var late = ConcurrentHashMap.<Member>newKeySet();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var member : gateway.membership().members()) {
                if (!member.id().equals(self)) {
                    threads.execute(() -> ask(member, term, timeoutMillis, late));
                }
            }
        }
        return late.isEmpty();
    }

    private void ask(Member member, long term, long timeoutMillis, Set<Member> late) {
        try {
            var _ = link.progress(member, 0, 0, timeoutMillis);
            link.recover(member, term, RECLAIM_MILLIS);
        } catch (LostException | SqlException _) {
            // The member's sessions can still reclaim the locks that nobody else takes.
            late.add(member);
        }
    }

    /// Waits a limited time until this member knows the leader of `term`, and then retires its lock
    /// stream of an older term. Runs on a member that the new leader has asked to reclaim.
    void awaitTerm(long term) {
        var _ =
                Deadline.in(Duration.ofMillis(RECLAIM_MILLIS))
                        .awaitRoundTrip(() -> {
                            var now = gateway.status();
                            return now.term() > term
                                    || (now.term() == term && now.leader() != null);
                        });
        link.followLeader();
    }

    /// Asks the leader which sessions a session waits for.
    List<Integer> blockers(int session) {
        var id = gateway.status().leader();
        var leader = id == null ? null : gateway.membership().find(id).orElse(null);
        return leader == null || !formats.allows(Feature.LOCK_TERMS)
                ? List.of()
                : link.blockers(leader, session);
    }
}
