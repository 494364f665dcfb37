package dev.mainstay.consensus;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// How well a voter would lead. Every choice of a leader goes by [#rank]. No vote depends on a
/// standing, so a wrong one costs only time.
///
/// @param reason a sentence that explains the grade; empty for [Grade#GOOD]
/// @param priority the member's `ha.leader_priority`
/// @param isWarm whether the member's warm-up has ended
/// @param backlogMillis how long the member needs to store and apply what is committed
public record Standing(
        MemberId member,
        Grade grade,
        String reason,
        int priority,
        boolean isWarm,
        long backlogMillis) {

    /// From the best to the worst.
    public enum Grade {
        GOOD,

        /// As the leader, the member would serve slowly, or not every other member.
        DEGRADED,

        /// As the leader, the member would take no writes, or no other member's.
        UNUSABLE;

        public boolean isBetterThan(Grade other) {
            return compareTo(other) < 0;
        }
    }

    /// Shorter backlogs rank alike. They change all the time, and the followers must agree on the
    /// order in which they campaign.
    private static final long BACKLOG_MILLIS_MIN = 100;

    private static final long BACKLOG_MILLIS_MAX = 1_000;

    private static final Comparator<Standing> BEST_FIRST =
            Comparator.comparing(Standing::grade)
                    .thenComparing(Standing::priority, Comparator.reverseOrder())
                    .thenComparing(Standing::isWarm, Comparator.reverseOrder())
                    .thenComparingLong(it -> Math.max(it.backlogMillis, BACKLOG_MILLIS_MIN))
                    .thenComparing(it -> it.member.toString());

    public Standing {
        assert (grade == Grade.GOOD) == reason.isEmpty()
                : "%s is %s for the reason '%s'".formatted(member, grade, reason);
    }

    /// Returns the standing of a member about which nothing is known.
    public static Standing unmeasured(MemberId member) {
        return new Standing(member, Grade.GOOD, "", 0, true, 0);
    }

    /// Orders members from the best leader to the worst: by grade, then by priority, by warm-up, by
    /// backlog, and last by name.
    public static List<Standing> rank(Collection<Standing> standings) {
        return standings.stream().sorted(BEST_FIRST).toList();
    }

    /// Returns whether the member could take writes within a second of its election.
    public boolean keepsUp() {
        return backlogMillis < BACKLOG_MILLIS_MAX;
    }

    /// Returns this standing with a further fault. The worst fault gives the grade, and the first
    /// of equal ones the reason.
    public Standing withFault(Grade faultGrade, String faultReason) {
        return grade.isBetterThan(faultGrade)
                ? new Standing(member, faultGrade, faultReason, priority, isWarm, backlogMillis)
                : this;
    }

    public Standing withBacklog(long millis) {
        return new Standing(member, grade, reason, priority, isWarm, millis);
    }
}
