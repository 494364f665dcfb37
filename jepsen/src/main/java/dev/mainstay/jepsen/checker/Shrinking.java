package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.checker.Model.Call;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Shrinks a non-linearizable history of one part, so that a reader can see the violation. Used
/// once, by one thread.
///
/// It removes only calls that [Model#mayGo] allows, so the full history is non-linearizable for the
/// same reason as the small one.
final class Shrinking {

    private static final Duration AT_MOST = Duration.ofSeconds(5);
    private static final Duration PER_SEARCH = Duration.ofMillis(500);

    private final Model model;
    private final Deadline deadline = Deadline.in(AT_MOST);
    private List<Call> calls;

    Shrinking(Model model, List<Call> calls) {
        this.model = model;
        this.calls = calls;
    }

    List<Call> run() {
        cutTail();
        int chunk = Integer.highestOneBit(Math.max(1, calls.size()));
        while (isInTime()) {
            int size = calls.size();
            leaveOut(chunk);
            if (chunk > 1) {
                chunk /= 2;
            } else if (calls.size() == size) {
                break;
            }
        }
        return calls;
    }

    /// Keeps only the shortest non-linearizable prefix. Binary search works, because every prefix
    /// of a linearizable history is linearizable.
    private void cutTail() {
        var ends = calls.stream().map(Call::end).sorted().distinct().toList();
        int possible = -1;
        int impossible = ends.size() - 1;
        while (impossible - possible > 1 && isInTime()) {
            int middle = (possible + impossible) >>> 1;
            if (isImpossible(upTo(ends.get(middle)))) {
                impossible = middle;
            } else {
                possible = middle;
            }
        }
        if (impossible >= 0) {
            calls = new ArrayList<>(upTo(ends.get(impossible)));
            leaveOutIdle(calls);
        }
    }

    private List<Call> upTo(long place) {
        return calls.stream()
                .filter(call -> call.begin() < place)
                .map(call -> call.asOf(place))
                // A read that had not ended by then has observed nothing.
                .filter(call -> call.end() <= place || !call.step().isObservation())
                .toList();
    }

    /// Tries to remove chunks of calls. Reads go first, because a write can be removed only after
    /// all reads that saw it.
    private void leaveOut(int chunk) {
        for (int i = 0; i < 2; i++) {
            boolean observations = i == 0;
            var candidates =
                    calls.stream()
                            .filter(call -> call.step().isObservation() == observations)
                            .sorted(Comparator.comparingLong(Call::begin))
                            .toList();
            for (int from = 0; from < candidates.size() && isInTime(); from += chunk) {
                int to = Math.min(candidates.size(), from + chunk);
                leaveOut(new HashSet<>(candidates.subList(from, to)));
            }
        }
    }

    private void leaveOut(Set<Call> gone) {
        List<Call> kept = new ArrayList<>(calls);
        kept.removeIf(gone::contains);
        if (kept.size() < calls.size() && model.mayGo(kept, gone)) {
            leaveOutIdle(kept);
            if (isImpossible(kept)) {
                calls = kept;
            }
        }
    }

    /// Removes calls that may not have happened and whose effect no kept call saw. That preserves a
    /// violation, and speeds up the search.
    private void leaveOutIdle(List<Call> kept) {
        for (var call : List.copyOf(kept)) {
            if (call.end() == Op.NEVER) {
                kept.remove(call);
                if (!model.mayGo(kept, Set.of(call))) {
                    kept.add(call);
                }
            }
        }
        kept.sort(Comparator.comparingLong(Call::begin));
    }

    private boolean isInTime() {
        return !deadline.hasPassed();
    }

    private boolean isImpossible(List<Call> some) {
        var deadline = Deadline.in(PER_SEARCH);
        return new LinearizationSearch(some, model.initial(), deadline).run()
                == LinearizationSearch.Result.IMPOSSIBLE;
    }
}
