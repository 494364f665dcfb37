package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.schedules.ScheduleVerdict.Accepted;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Finding;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Compares schedules, counts the verdicts, and confirms, shrinks and prints the findings.
final class ScheduleSearch {
    /// How many other timings are tried for one finding at each pace.
    private static final int MAX_TIMINGS = 10;

    private final SqlNodes postgres;
    private final SqlNodes mainstay;
    private final Duration shrinkTime;
    private final Map<String, Integer> counts = new TreeMap<>();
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

    Map<String, Integer> counts() {
        return new TreeMap<>(counts);
    }

    void check(String title, SqlSchedule schedule) throws IOException {
        var verdict = compare(schedule, Pace.QUICK, StepTiming.LOCKSTEP);
        if (verdict instanceof Finding first && first.involvesWait()) {
            verdict = confirm(schedule, first);
            if (verdict instanceof Accepted reason) {
                System.out.printf("%s: %s on a second look: %s%n", title, reason, summary(first));
            }
        }
        if (verdict instanceof Finding finding && reportedKinds.add(summary(finding))) {
            report(title, schedule, finding);
        }
        counts.merge(
                verdict instanceof Accepted reason ? reason.name() : "FINDING", 1, Integer::sum);
    }

    private ScheduleVerdict confirm(SqlSchedule schedule, Finding quick) throws IOException {
        if (agreesInOtherTiming(schedule, quick, Pace.QUICK)) {
            return Accepted.OTHER_TIMING;
        }
        var verdict = compare(schedule, Pace.CAREFUL, StepTiming.LOCKSTEP);
        return verdict instanceof Finding careful
                        && agreesInOtherTiming(schedule, careful, Pace.CAREFUL)
                ? Accepted.OTHER_TIMING
                : verdict;
    }

    /// Delays one step, then two, and so on, the latest first. Only steps that both servers stop
    /// are delayed, so a needless wait of Mainstay remains a finding.
    private boolean agreesInOtherTiming(SqlSchedule schedule, Finding finding, Pace pace)
            throws IOException {
        var timings = new ArrayList<>(List.of(new StepTiming(Set.of(), finding.steps())));
        var stopped = new LinkedHashSet<>(finding.stoppedSteps().reversed());
        for (int i = 0; i < timings.size() && i <= MAX_TIMINGS; i++) {
            var timing = timings.get(i);
            if (i > 0) {
                if (!(compare(schedule, pace, timing) instanceof Finding next)) {
                    return true;
                }
                stopped.addAll(next.stoppedSteps().reversed());
            }
            stopped.stream()
                    .map(timing::delaying)
                    .filter(longer -> !timings.contains(longer))
                    .forEachOrdered(timings::add);
        }
        return false;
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
        return compare(schedule, Pace.QUICK, StepTiming.LOCKSTEP) instanceof Finding finding
                        && finding.kind().equals(kind)
                        && !agreesInOtherTiming(schedule, finding, Pace.QUICK)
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

    private ScheduleVerdict compare(SqlSchedule schedule, Pace pace, StepTiming timing)
            throws IOException {
        try {
            return ScheduleComparison.compare(postgres, mainstay, schedule, pace, timing);
        } catch (IOException | RuntimeException e) {
            throw new IOException("%s, in or just before%n%s".formatted(e, schedule), e);
        }
    }
}
