package dev.mainstay.consensus.ratis;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/// Lifts Ratis' fixed limit on a candidate's wait for votes, so that [Candidacy] decides when a
/// round is over. A follower and an established leader keep the configured timeouts.
record CandidateTimeout(RaftServer.Division division, DivisionProperties configured)
        implements DivisionProperties {

    private static final TimeDuration LIFTED = TimeDuration.valueOf(10, TimeUnit.MINUTES);

    /// A new leader has so many timeouts for its first responses, which need new connections.
    private static final int NEW_LEADER_FACTOR = 3;

    /// Replaces the division's timeouts.
    static void install(RaftServer.Division division) {
        RatisInternals.PROPERTIES.set(
                division, new CandidateTimeout(division, division.properties()));
    }

    /// Ends the short timeout of a member that has just started. Ratis would keep that timeout for
    /// as long as the member stays a candidate.
    static void endFirstElection(RaftServer.Division division) {
        RatisInternals.SET_FIRST_ELECTION.invoke(division, "a request for votes");
    }

    @Override
    public TimeDuration minRpcTimeout() {
        return division.getInfo().isCandidate() ? LIFTED : configured.minRpcTimeout();
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        var info = division.getInfo();
        if (info.isLeader() && !info.isLeaderReady()) {
            return configured.maxRpcTimeout().multiply(NEW_LEADER_FACTOR);
        }
        return info.isCandidate() ? LIFTED : configured.maxRpcTimeout();
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return configured.rpcSleepTime();
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return configured.rpcSlownessTimeout();
    }
}
