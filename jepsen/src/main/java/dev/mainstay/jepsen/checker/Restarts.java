package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Derives from a history's faults when a node may have gone back to an older state. Immutable.
///
/// A fault counts unless its name shows that processes survive it, or it is the `crash` that tests
/// this very guarantee. If its end event lists node numbers under `targets`, it counts only for
/// those nodes.
final class Restarts {

    private static final List<String> SURVIVED =
            List.of(
                    "pause",
                    "partition",
                    "cut",
                    "link",
                    "delay",
                    "loss",
                    "flap",
                    "clock",
                    "slow",
                    "transfer",
                    "archive",
                    "setting",
                    "port",
                    "crash/");

    private final List<Op> faults;

    Restarts(RunHistory history) {
        faults = history.faults().stream().filter(fault -> !isSurvived(fault.function())).toList();
    }

    /// Returns true if the node may have gone back between two events.
    boolean mayHaveHit(String node, long from, long to) {
        for (var fault : faults) {
            var completion = fault.completion();
            var isBefore = completion != null && completion.index() < from;
            if (!isBefore && fault.begin() < to && isTarget(completion, node)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSurvived(String kind) {
        var name = kind.toLowerCase(Locale.ROOT);
        return SURVIVED.stream().anyMatch(name::contains);
    }

    /// Returns true if the fault targeted the node, or if its end event lists no targets.
    static boolean isTarget(@Nullable Event healed, String node) {
        var what = healed == null ? null : healed.value();
        if (!(what instanceof Map<?, ?> map) || !(map.get("targets") instanceof List<?> targets)) {
            return true;
        }
        return targets.stream().anyMatch(target -> node.equals("n" + target));
    }
}
