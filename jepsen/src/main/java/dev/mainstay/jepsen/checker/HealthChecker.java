package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.time.Duration;
import java.util.List;

/// Checks that `ha.health` on every healthy voter names the targets of a lasting fault within 15 s
/// (`unnamed-fault`), and in every later answer while the fault lasts (`forgotten-fault`).
///
/// The calls are `health` of `[status, detail]`, beside those of [ProgressChecker].
public final class HealthChecker implements Checker {

    public static final String HEALTH = "health";

    private static final long NOTICE_NANOS = Duration.ofSeconds(15).toNanos();

    @Override
    public String name() {
        return HEALTH;
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        var timeline = new FaultTimeline(history);
        var answers =
                history.ops().stream()
                        .filter(op -> op.isOk() && op.function().equals(HEALTH))
                        .toList();
        for (var fault : timeline.faults()) {
            if (fault.isShownByHealth() && timeline.runningNanos(fault.certain()) >= NOTICE_NANOS) {
                for (var target : fault.targets()) {
                    new LastingFault(fault, target, timeline, findings).judge(answers);
                }
            }
        }
        return findings.verdict();
    }

    private record LastingFault(
            RecordedFault fault, String target, FaultTimeline timeline, Findings findings) {

        void judge(List<Op> answers) {
            var period = fault.certain();
            // A second fault may restart the target, which then measures itself anew.
            if (timeline.impairing(target, period).size() > 1) {
                return;
            }
            var during =
                    answers.stream().filter(op -> period.contains(timeline.span(op).to())).toList();
            for (var node : timeline.voters()) {
                if (timeline.impairing(node, period).isEmpty()) {
                    findings.count("lasting faults, times their healthy observers", 1);
                    judge(
                            node,
                            during.stream().filter(op -> op.about().node().equals(node)).toList());
                }
            }
        }

        private void judge(String node, List<Op> answers) {
            var early = answers.stream().filter(op -> !isLate(timeline.span(op).to())).toList();
            if (early.stream().noneMatch(this::namesTarget)) {
                report(
                        "unnamed-fault",
                        "ha.health on %s did not name %s within 15 s".formatted(node, target),
                        early);
                return;
            }
            var wrong =
                    answers.stream()
                            .filter(op -> isLate(op.invoke().nanos()) && !namesTarget(op))
                            .toList();
            if (!wrong.isEmpty()) {
                report(
                        "forgotten-fault",
                        "ha.health on %s no longer named %s".formatted(node, target),
                        wrong);
            }
        }

        private boolean isLate(long time) {
            return timeline.runningNanos(new TimeSpan(fault.certain().from(), time)) > NOTICE_NANOS;
        }

        private boolean namesTarget(Op answer) {
            return !EventValues.text(answer.value(), 0).equals("ok")
                    && List.of(EventValues.text(answer.value(), 1).split("\\W+", -1))
                            .contains(target);
        }

        private void report(String anomaly, String what, List<Op> answers) {
            var text = what + timeline.describe(fault.certain());
            if (answers.isEmpty()) {
                findings.add(anomaly, text + "\nit gave no answer");
                return;
            }
            var last = answers.getLast();
            var time = TimeSpan.seconds(timeline.span(last).to());
            findings.add(anomaly, "%s\nat %s it said %s".formatted(text, time, last.value()), last);
        }
    }
}
