package dev.mainstay.consensus.ratis;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// Keeps the Ratis role of a replica, or of a promoted replica, in step with the newest
/// configuration in its log. Thread-safe.
///
/// Raft's rule is that a member acts on its newest configuration, committed or not. Ratis'
/// listeners fall short of that:
///
/// - A replica that has joined stays in the state STARTING until its process exits. If it is
///   promoted meanwhile, it never votes.
/// - A promoted replica votes only from the last entry of the change on, but the others need its
///   vote from the first entry on. If the leader died in between, no leader could ever be elected.
/// - A leader that has added a replica waits for it in every later change, and drops it when one of
///   those changes fails.
final class ReplicaRole {

    private static final String REASON = "the configuration";

    private final RaftServer.Division division;

    /// The configuration that the role was last checked against. Checking it twice is harmless.
    private volatile @Nullable RaftConfiguration seen;

    ReplicaRole(RaftServer.Division division) {
        this.division = division;
    }

    /// Updates the role after the log may have changed. This is cheap while the configuration is
    /// the same, and does nothing in a group without replicas.
    void follow() {
        var configuration = division.getRaftConf();
        // The same object: most calls end here.
        if (isSame(configuration, seen)) {
            return;
        }
        // Ratis' own lock, under which it changes configuration and role.
        synchronized (division) {
            var newest = division.getRaftConf();
            applyRole(newest);
            seen = newest;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(RaftConfiguration one, @Nullable RaftConfiguration other) {
        return one == other;
    }

    private void applyRole(RaftConfiguration newest) {
        var self = division.getId();
        var part = division.getInfo().getCurrentRole();
        boolean isReplica = newest.getPeer(self, RaftPeerRole.LISTENER) != null;
        boolean isVoter =
                newest.getCurrentPeers().stream().anyMatch(peer -> peer.getId().equals(self));
        if (part == RaftPeerRole.LEADER
                || part == RaftPeerRole.CANDIDATE
                || !(isReplica || (part == RaftPeerRole.LISTENER && isVoter))) {
            return;
        }
        // A replica under promotion is in both halves of the change, and counts as a voter.
        var due = isVoter ? RaftPeerRole.FOLLOWER : RaftPeerRole.LISTENER;
        var life = division.getInfo().getLifeCycleState();
        if (life == LifeCycle.State.STARTING) {
            RatisInternals.START_AS_PEER.invoke(division, due);
        } else if (life == LifeCycle.State.RUNNING && part != due) {
            RatisInternals.SET_ROLE.invoke(division, due, REASON);
        }
    }

    /// Marks a replica as caught up, so that the leader does not wait for it in later changes.
    static void hasJoined(FollowerInfo replica) {
        RatisInternals.CATCH_UP.invoke(replica);
    }
}
