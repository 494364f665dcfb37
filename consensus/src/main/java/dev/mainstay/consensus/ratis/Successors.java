package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Standing;
import dev.mainstay.consensus.Standing.Grade;
import java.util.List;

/// Ranks the other voters as successors of this leader. Their standings are up to two seconds old,
/// so this class adds what the leader knows from their latest responses.
final class Successors {

    /// A voter that lacks at most this many of the applied entries keeps up with the leader.
    private static final long LAG_ENTRIES_MAX = 100;

    private Successors() {}

    static List<Standing> rank(RatisServer server, GroupChanges.Followers followers) {
        long keptUp = server.division().getInfo().getLastAppliedIndex() - LAG_ENTRIES_MAX;
        return Standing.rank(
                server.voters().stream()
                        .filter(voter -> !voter.getId().equals(server.peerId))
                        .map(voter -> withLatestBacklog(server, RatisTypes.memberId(voter.getId())))
                        .map(it ->
                                it.keepsUp() && followers.matchIndex(it.member()).value() >= keptUp
                                        ? it
                                        : it.withFault(
                                                Grade.DEGRADED, it.member().name() + " lags"))
                        .toList());
    }

    static Standing withLatestBacklog(RatisServer server, MemberId voter) {
        var reports = ApplyBridge.of(server.division()).flowControl();
        return server.standing(voter).withBacklog(reports.backlogMillis(voter));
    }
}
