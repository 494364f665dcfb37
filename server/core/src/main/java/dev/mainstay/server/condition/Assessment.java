package dev.mainstay.server.condition;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.condition.FailedConnection.Port;
import dev.mainstay.server.condition.Survey.BrokenLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The conclusions from the faults that have lasted.
///
/// @param problems see [MemberConditions#problems]
/// @param impaired see [MemberConditions#isImpaired]
/// @param unreliable see [MemberConditions#isUnreliable]
record Assessment(List<String> problems, Set<MemberId> impaired, Set<MemberId> unreliable) {

    static final Assessment NONE = new Assessment(List.of(), Set.of(), Set.of());

    /// A fault counts after this time. Two slow syncs show in a report for a shorter time, and so
    /// do the failed connections to a member that has just died or returned.
    private static final Duration LASTING = Duration.ofSeconds(3);

    /// A disk that needs so long is of no use, even if the other disks are no better.
    private static final long HUNG_MILLIS = 5_000;

    static Assessment of(Survey survey, FaultAges ages) {
        var found = new Assessment(new ArrayList<>(), new HashSet<>(), new HashSet<>());
        survey.reports().keySet().stream()
                .sorted(Comparator.comparing(MemberId::name))
                .forEach(member -> found.addMember(member, survey, ages));
        var links =
                survey.brokenLinks().stream()
                        .filter(link ->
                                ages.hasLasted(LASTING, link.from(), link.to(), link.port()))
                        .toList();
        links.forEach(link -> found.addLink(link, survey));
        found.blame(links, survey);
        return found;
    }

    private void addMember(MemberId member, Survey survey, FaultAges ages) {
        var report = survey.of(member);
        var serious = survey.seriousDelay(member).orElse(null);
        if (serious != null && ages.hasLasted(LASTING, member, "impaired")) {
            impaired.add(member);
        }
        boolean hasSlowDisk = survey.hasSlowDisk(member) && ages.hasLasted(LASTING, member, "disk");
        if (impaired.contains(member) || hasSlowDisk || report.getSyncMillis() >= HUNG_MILLIS) {
            unreliable.add(member);
        }
        for (var delay : Delay.values()) {
            if (delay.of(report) >= delay.noticeable
                    && (delay.countsOnAllMembers()
                            || survey.isWorse(member, delay, delay.noticeable))
                    && (ages.hasLasted(LASTING, member, delay) || unreliable.contains(member))) {
                problems.add(delay.describe(member, report));
            }
        }
        if (report.getDiskFull()) {
            problems.add(member.name() + " has a nearly full disk");
        }
        report.getWarningsList().forEach(warning -> problems.add(member.name() + " " + warning));
    }

    private void addLink(BrokenLink link, Survey survey) {
        problems.add(link.describe());
        if (link.stopsForwarding() && survey.of(link.to()).getLeading()) {
            impaired.add(link.from());
        }
    }

    /// Counts members as unreliable until the others can all reach each other. The member with the
    /// most broken links goes first.
    private void blame(List<BrokenLink> links, Survey survey) {
        var left = new ArrayList<>(links);
        left.removeIf(
                link -> link.port() == Port.SQL || unreliable.stream().anyMatch(link::involves));
        while (!left.isEmpty()) {
            var worst =
                    Collections.max(
                            survey.voters(),
                            Comparator.<MemberId>comparingLong(voter ->
                                            left.stream()
                                                    .filter(link -> link.involves(voter))
                                                    .count())
                                    .thenComparing(voter -> !survey.of(voter).getLeading())
                                    .thenComparing(MemberId::name));
            unreliable.add(worst);
            left.removeIf(link -> link.involves(worst));
        }
    }
}
