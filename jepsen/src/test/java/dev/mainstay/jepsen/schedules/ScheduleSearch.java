package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.schedules.ScheduleVerdict.Accepted;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Finding;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Compares schedules, counts the verdicts, and shrinks and prints the findings.
final class ScheduleSearch {
    private final SqlNodes postgres;
    private final SqlNodes mainstay;
    private final Duration shrinkTime;
    private final VerdictCounts counts = new VerdictCounts();
    private final Set<String> reportedKinds = new HashSet<>();
    private final List<String> reports = new ArrayList<>();

    /// @param shrinkTime how long the search may try to shrink one finding
    ScheduleSearch(SqlNodes postgres, SqlNodes mainstay, Duration shrinkTime) {
        this.postgres = postgres;
        this.mainstay = mainstay;
        this.shrinkTime = shrinkTime;
    }

    List<String> reports() {
        return List.copyOf(reports);
    }

    VerdictCounts counts() {
        return counts;
    }

    void check(String title, SqlSchedule schedule) throws IOException {
        var verdict = compare(schedule);
        counts.add(verdict);
        if (verdict instanceof Finding finding && reportedKinds.add(summary(finding))) {
            report(title, schedule, finding);
        } else if (!verdict.equals(new Accepted(Set.of()))) {
            System.out.printf(
                    "%s: %s%n", title, verdict instanceof Finding again ? summary(again) : verdict);
        }
    }

    /// Judges a first run. Mainstay gets a second run only if PostgreSQL has reproduced all answers
    /// of the first, and nothing but a wait is unexplained.
    ScheduleVerdict judge(RecordedRun first) throws IOException {
        var verdict = ScheduleComparison.judge(postgres, first);
        if (verdict instanceof Finding finding
                && first.hasWaits()
                && ScheduleComparison.judgeAnswers(postgres, first) instanceof Accepted answers) {
            if (!answers.differences().contains(AcceptedDifference.TRANSIENT_WAIT)) {
                // PostgreSQL's own races have taken another course this time.
                return answers;
            }
            verdict =
                    ScheduleComparison.judge(postgres, RecordedRun.on(mainstay, first.schedule()));
            if (verdict instanceof Accepted) {
                System.out.println("A second run did not have this wait:\n" + finding.transcript());
                return answers;
            }
        }
        return verdict;
    }

    /// Findings that agree in this are taken for the same fault, and only the first is printed.
    private static String summary(Finding finding) {
        return finding.kind() + " at " + finding.statement().replaceAll("\\d+", "N");
    }

    private void report(String title, SqlSchedule schedule, Finding finding) throws IOException {
        var smallest = schedule;
        var shown = finding;
        long deadline = System.nanoTime() + shrinkTime.toNanos();
        var candidates = simplifications(smallest);
        // The index goes round, so that candidates which have just failed are tried again last.
        for (int index = 0, failures = 0;
                failures < candidates.size() && System.nanoTime() - deadline < 0; ) {
            var candidate = candidates.get(index % candidates.size());
            var same = findingOfKind(finding.kind(), candidate);
            if (same.isPresent()) {
                smallest = candidate;
                shown = same.get();
                candidates = simplifications(smallest);
                failures = 0;
            } else {
                failures++;
                index++;
            }
        }
        var report =
                "== %s: %s%nnodes %s%n%s"
                        .formatted(
                                title,
                                shown.kind(),
                                smallest.nodes().toString().replaceAll("[^\\d ]", ""),
                                shown.transcript());
        System.out.println(report);
        reports.add(report);
    }

    private Optional<Finding> findingOfKind(String kind, SqlSchedule schedule) throws IOException {
        return compare(schedule) instanceof Finding finding && finding.kind().equals(kind)
                ? Optional.of(finding)
                : Optional.empty();
    }

    /// The schedules that are simpler by one change, those with the largest changes first.
    private static List<SqlSchedule> simplifications(SqlSchedule schedule) {
        var steps = schedule.steps();
        var simpler = new ArrayList<SqlSchedule>();
        simpler.add(without(schedule, ScheduleStep.SWITCHOVER::equals));
        simpler.add(new SqlSchedule(Collections.nCopies(schedule.nodes().size(), 0), steps));
        for (char session : schedule.sessions()) {
            simpler.add(without(schedule, step -> step.session() == session));
        }
        simpler.add(
                without(
                        schedule,
                        step -> step.text().matches("(savepoint|release|rollback to) s")));
        for (int length : List.of(4, 1)) {
            for (int end = steps.size(); end >= length; end -= length) {
                var fewer = new ArrayList<>(steps);
                fewer.subList(end - length, end).clear();
                simpler.add(new SqlSchedule(schedule.nodes(), fewer));
            }
        }
        simpler.removeIf(schedule::equals);
        return simpler;
    }

    private static SqlSchedule without(SqlSchedule schedule, Predicate<ScheduleStep> unwanted) {
        return new SqlSchedule(
                schedule.nodes(), schedule.steps().stream().filter(unwanted.negate()).toList());
    }

    private ScheduleVerdict compare(SqlSchedule schedule) throws IOException {
        try {
            return judge(RecordedRun.on(mainstay, schedule));
        } catch (IOException | RuntimeException e) {
            throw new IOException("%s, in or just before%n%s".formatted(e, schedule), e);
        }
    }
}
