package dev.mainstay.server.gateway;

import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The callbacks of [Gateway#whenApplied], which wait for commands that other nodes propose.
/// Thread-safe.
final class VerdictWatchers {
    /// A list changes only within an atomic operation of the map.
    private final Map<TxnId, List<WakeUp<Verdict>>> byId = new ConcurrentHashMap<>();

    /// Adds a watcher, and returns an action that removes it.
    Runnable add(TxnId id, WakeUp<Verdict> watcher) {
        byId.compute(
                id,
                (_, known) -> {
                    var all = known == null ? new ArrayList<WakeUp<Verdict>>(1) : known;
                    all.add(watcher);
                    return all;
                });
        return () ->
                byId.computeIfPresent(
                        id, (_, all) -> all.remove(watcher) && all.isEmpty() ? null : all);
    }

    /// Calls and removes the watchers of the commands that an entry has decided.
    void applied(List<CommandResult> results) {
        if (byId.isEmpty()) {
            return;
        }
        for (var result : results) {
            var due =
                    result.verdict() instanceof Verdict.Postponed ? null : byId.remove(result.id());
            if (due != null) {
                due.forEach(watcher -> watcher.accept(result.verdict()));
            }
        }
    }
}
