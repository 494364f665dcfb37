package dev.mainstay.consensus.ratis;

import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// A do-nothing substitute for a surplus [Appender] that Ratis creates.
///
/// A leader elected during a promotion finds the replica in both halves of the joint configuration:
/// as a new voter and as an old listener. Ratis creates an appender for each and fails on the
/// second, after which the member holds leadership but never serves. A promoted replica that is
/// itself elected would replicate to itself. In both cases the surplus appender is replaced by this
/// one, under a distinct name.
final class IdleAppender extends LogAppenderBase {

    private final RaftPeerId name;

    private IdleAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        super(division, leader, follower);
        this.name = RaftPeerId.valueOf(follower.getId() + "-before");
    }

    /// Returns a substitute, or null if the follower needs a real appender. Called under Ratis'
    /// lock.
    ///
    /// @param last the substitute that was returned most recently
    static @Nullable IdleAppender instead(
            RaftServer.Division division,
            LeaderState leader,
            FollowerInfo follower,
            @Nullable IdleAppender last) {
        var id = follower.getId();
        if (id.equals(division.getId())) {
            forget(leader, id);
            return new IdleAppender(division, leader, follower);
        }
        // Of the two appenders, Ratis counts the acknowledgements of the second.
        boolean isSecond =
                last != null
                        && last.getLeaderState().equals(leader)
                        && last.getFollower().getId().equals(id);
        return isPromoted(division, id) && !isSecond
                ? new IdleAppender(division, leader, follower)
                : null;
    }

    private static boolean isPromoted(RaftServer.Division division, RaftPeerId id) {
        var newest = division.getRaftConf();
        return newest.getPreviousPeers(RaftPeerRole.LISTENER).stream()
                        .anyMatch(peer -> peer.getId().equals(id))
                && newest.getCurrentPeers().stream().anyMatch(peer -> peer.getId().equals(id));
    }

    /// Removes the leader from its own followers. Ratis would count that follower's empty log too,
    /// and could not commit with one of three voters down.
    private static void forget(LeaderState leader, RaftPeerId self) {
        var followers = RatisInternals.FOLLOWERS.get(leader);
        ((Map<?, ?>) RatisInternals.FOLLOWERS_BY_ID.get(followers)).remove(self);
    }

    @Override
    public RaftPeerId getFollowerId() {
        return name;
    }

    @Override
    public void start() {
        // Nothing is to be sent.
    }

    @Override
    public void run() {
        // Never started.
    }

    @Override
    public boolean isRunning() {
        return false;
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        return CompletableFuture.completedFuture(LifeCycle.State.CLOSED);
    }

    @Override
    public long getCallId() {
        return 0;
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Long::compare;
    }
}
