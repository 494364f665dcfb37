package dev.mainstay.server.condition;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Standing;
import dev.mainstay.consensus.Standing.Grade;
import dev.mainstay.server.condition.FailedConnection.Port;
import dev.mainstay.server.condition.Survey.BrokenLink;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Gives each voter its [Standing] as a leader.
///
/// Some faults count only against a follower: they make a member a poor successor, but are not
/// worth a change of leader. So no member gets a worse grade by being elected, and the leadership
/// cannot circle while the faults stay the same.
final class Grading {

    private final Survey survey;
    private final List<BrokenLink> links;
    private final Set<MemberId> unreliable;
    private final Map<String, Integer> priorities;

    private Grading(Survey survey, Set<MemberId> unreliable, Map<String, Integer> priorities) {
        this.survey = survey;
        this.links = survey.brokenLinks();
        this.unreliable = unreliable;
        this.priorities = priorities;
    }

    /// @param unreliable see [Assessment#unreliable]
    /// @param priorities by the members' names; the default is 0
    static List<Standing> of(
            Survey survey, Set<MemberId> unreliable, Map<String, Integer> priorities) {
        return survey.voters().stream()
                .map(new Grading(survey, unreliable, priorities)::standing)
                .toList();
    }

    private Standing standing(MemberId voter) {
        var report = survey.of(voter);
        var standing =
                new Standing(
                        voter,
                        Grade.GOOD,
                        "",
                        priorities.getOrDefault(voter.name(), 0),
                        !report.getWarmingUp(),
                        report.getLagMillis() + report.getSyncMillis());
        if (report.getDiskFull()) {
            standing = standing.withFault(Grade.UNUSABLE, voter.name() + " has a nearly full disk");
        }
        standing = withClosedPorts(standing);
        var delay = survey.noticeableDelay(voter);
        if (delay.isPresent()) {
            standing = standing.withFault(Grade.DEGRADED, delay.get().describe(voter, report));
        }
        return report.getLeading() ? standing : withFollowerFaults(standing);
    }

    /// Grades the ports that a leader needs. Nobody calls a leader's Raft port, and a SQL port that
    /// one other member can reach is taken to work for the clients too.
    private Standing withClosedPorts(Standing standing) {
        var voter = standing.member();
        int callers = survey.servingVoters().size() - 1;
        var grpc = survey.linksThatStopForwardingTo(voter);
        var sql =
                links.stream()
                        .filter(link -> link.to().equals(voter) && link.port() == Port.SQL)
                        .toList();
        if (!sql.isEmpty() && sql.size() == callers) {
            return standing.withFault(Grade.UNUSABLE, sql.getFirst().describe());
        }
        return grpc.isEmpty()
                ? standing
                : standing.withFault(
                        grpc.size() == callers ? Grade.UNUSABLE : Grade.DEGRADED,
                        grpc.getFirst().describe());
    }

    private Standing withFollowerFaults(Standing measured) {
        var voter = measured.member();
        var standing = measured;
        if (!survey.of(voter).getServing()) {
            return standing.withFault(Grade.UNUSABLE, voter.name() + " does not serve");
        }
        for (var link : links) {
            if (link.port() == Port.RAFT
                    && link.to().equals(voter)
                    && survey.of(link.from()).getLeading()) {
                // The leader's offer would not arrive.
                standing = standing.withFault(Grade.UNUSABLE, link.describe());
            } else if (link.stopsForwarding() && link.from().equals(voter)) {
                standing = standing.withFault(Grade.DEGRADED, link.describe());
            }
        }
        var own = obstacles(voter);
        long leaders =
                survey.voters().stream()
                        .filter(other -> survey.of(other).getLeading())
                        .mapToLong(leader -> obstacles(leader).size())
                        .max()
                        .orElse(0);
        if (own.size() > leaders) {
            standing = standing.withFault(Grade.DEGRADED, own.getFirst().describe());
        }
        return unreliable.contains(voter)
                ? standing.withFault(Grade.DEGRADED, voter.name() + " is unreliable")
                : standing;
    }

    /// Returns the broken links that `voter` would need as the leader. A leader calls the Raft
    /// ports of the others, and is called on its other ports.
    private List<BrokenLink> obstacles(MemberId voter) {
        return links.stream()
                .filter(link -> voter.equals(link.port() == Port.RAFT ? link.from() : link.to()))
                .toList();
    }
}
