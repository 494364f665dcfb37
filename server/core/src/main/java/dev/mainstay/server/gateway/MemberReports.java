package dev.mainstay.server.gateway;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.gateway.Members.MemberReport;
import dev.mainstay.server.gateway.PeerCalls.Report;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Asks members for their reports, in parallel. Blocking.
record MemberReports(Membership membership, PeerCalls remote, MemberConditions conditions) {

    static final String DOWN = "down";

    List<MemberReport> collect(List<Member> members, MemberId self, Report own, Duration timeout)
            throws InterruptedException {
        var found = new ArrayList<Optional<Report>>();
        try (var threads = Threads.virtual("member-report").scope()) {
            var answers = new ArrayList<Future<Optional<Report>>>();
            for (var member : members) {
                var time = conditions.answerTime(member.id(), timeout);
                answers.add(
                        threads.submit(() ->
                                member.id().equals(self)
                                        ? Optional.of(own)
                                        : remote.report(member, time)));
            }
            for (var answer : answers) {
                found.add(get(answer));
            }
        }
        long committed =
                found.stream()
                        .flatMap(Optional::stream)
                        .mapToLong(Report::committed)
                        .max()
                        .orElse(-1);
        var reports = new ArrayList<MemberReport>();
        for (int i = 0; i < members.size(); i++) {
            var member = members.get(i);
            reports.add(
                    found.get(i)
                            .map(r ->
                                    new MemberReport(
                                            member,
                                            role(member, r),
                                            r.term(),
                                            r.applied(),
                                            Math.max(0, committed - r.applied()),
                                            r.version(),
                                            r.isDiskFull()))
                            .orElse(new MemberReport(member, DOWN, 0, -1, -1, "", false)));
        }
        return reports;
    }

    /// Returns the role to show. A replica reports itself as a follower.
    private String role(Member member, Report report) {
        return membership.isReplica(member.id()) && report.role().equals("follower")
                ? "replica"
                : report.role();
    }

    private static Optional<Report> get(Future<Optional<Report>> answer)
            throws InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            return Optional.empty();
        }
    }
}
