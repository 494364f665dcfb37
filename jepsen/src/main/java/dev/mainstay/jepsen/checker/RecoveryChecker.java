package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks that some write is acknowledged soon after the last fault has ended, which shows that a
/// majority has formed again.
///
/// [ProgressChecker] has a tighter limit, but needs a workload of its own. Single members may take
/// longer, since they may have to fetch a checkpoint; the fault schedule waits for them. The check
/// is one pass over all workloads, on one thread.
public final class RecoveryChecker implements Consumer<Event> {

    private static final Duration MAJORITY = Duration.ofSeconds(15);
    // The time limit after all nodes were down, because each must start and replay its log.
    private static final Duration ALL_STARTED = Duration.ofSeconds(60);

    // The writes over SQL in the workloads whose names do not say so.
    private static final Set<String> SQL =
            Set.of("transfer", "change", ProgressChecker.OWN_ROW, ProgressChecker.SHARED_ROW);
    // Fewer attempted writes than this prove nothing, because the suite itself may have stalled.
    private static final int WRITES_MIN = 20;

    private final Findings findings = new Findings("recovery");
    private final Set<Long> open = new HashSet<>();
    // The end of the last fault, until a write is acknowledged or another fault begins.
    private @Nullable Event healed;
    private int writes;
    private long now;

    @Override
    public void accept(Event event) {
        now = event.nanos();
        if (event.process() == Event.NEMESIS) {
            acceptFault(event);
        } else if (event.about().mode().isEmpty()) {
            acceptWrite(event);
        }
    }

    private void acceptFault(Event event) {
        judge();
        // A fault's events carry its number in the term.
        var number = event.about().term();
        if (event.isCompletion()) {
            open.remove(number);
        } else {
            open.add(number);
        }
        healed = event.isCompletion() && open.isEmpty() ? event : null;
        writes = 0;
    }

    private void acceptWrite(Event event) {
        if (!event.isCompletion()) {
            writes++;
        } else if (event.type() == Event.Type.OK && isStored(event)) {
            judge();
            healed = null;
        }
    }

    private static boolean isStored(Event event) {
        // An acknowledgement over SQL carries no revision.
        return event.about().revision() > 0
                || event.workload().startsWith("sql-")
                || SQL.contains(event.function());
    }

    private void judge() {
        if (healed == null) {
            return;
        }
        findings.count("recoveries", 1);
        var silence = Duration.ofNanos(now - healed.nanos());
        var atMost = RecordedFault.endsAllNodes(healed.function()) ? ALL_STARTED : MAJORITY;
        if (silence.compareTo(atMost) > 0 && writes >= WRITES_MIN) {
            findings.add(
                    "slow-recovery",
                    "no write was acknowledged for %d s after %s was over, though %d were tried"
                            .formatted(silence.toSeconds(), healed.function(), writes),
                    List.of(healed.index()));
        }
    }

    /// Returns the verdict on all events so far. Call it only once.
    public CheckerVerdict verdict() {
        judge();
        return findings.verdict();
    }
}
