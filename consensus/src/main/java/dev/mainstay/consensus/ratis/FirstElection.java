package dev.mainstay.consensus.ratis;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;

/// Limits the short timeout of a member's first election after its start. Ratis keeps that timeout
/// for as long as the member stays a candidate. With distant members or slow disks every vote would
/// come too late, and a restarted group would never elect.
final class FirstElection {

    private FirstElection() {}

    /// Gives the member the usual timeout if a request for a vote has taken too long for the short
    /// one.
    static void voteTook(long nanos, RaftServer.Division division) {
        var properties = division.getRaftServer().getProperties();
        var shortest = RaftServerConfigKeys.Rpc.firstElectionTimeoutMin(properties);
        if (nanos <= shortest.toLong(TimeUnit.NANOSECONDS)) {
            return;
        }
        try {
            var end = division.getClass().getDeclaredMethod("setFirstElection", Object.class);
            end.setAccessible(true);
            end.invoke(division, "a slow vote");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Ratis' elections have changed", e);
        }
    }
}
