package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.RunHistory;

/// Adapts [ReadModesChecker] to calls whose responses have no revision. The writes increment a
/// counter, and each response has that count as the fifth element of its value.
///
/// The count is not recorded as a revision, because [RevisionFloor] compares revisions across all
/// workloads.
public final class CountedReadModes implements Checker {

    private static final int COUNT = 4;

    private final Checker modes = new ReadModesChecker();

    @Override
    public String name() {
        return modes.name();
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        return modes.check(
                new RunHistory(history.events().stream().map(CountedReadModes::counted).toList()));
    }

    private static Event counted(Event event) {
        if (event.type() != Event.Type.OK || event.process() == Event.NEMESIS) {
            return event;
        }
        return new Event(
                event.index(),
                event.nanos(),
                event.process(),
                event.type(),
                event.workload(),
                event.function(),
                event.value(),
                event.failure(),
                event.about().at(EventValues.number(event.value(), COUNT), 0));
    }
}
