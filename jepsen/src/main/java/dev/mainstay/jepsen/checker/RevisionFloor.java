package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A cheap check: no strict read and no acknowledged write has a revision below the highest one
/// that any client had received before the call began.
///
/// A revision received in any read mode was committed, so it raises the floor for all clients. Only
/// strict reads and writes (calls without a mode) are checked against the floor. The check is one
/// pass without search, so it also runs over all workloads together.
public final class RevisionFloor implements Checker {

    private static final String STRICT = "strict";

    @Override
    public String name() {
        return "revision-floor";
    }

    /// The highest revision acknowledged so far, and the event that carried it.
    private record Floor(long revision, long event) {}

    private record Begun(Event invoke, Floor floor) {}

    @Override
    public CheckerVerdict check(RunHistory history) {
        var pass = new Pass();
        history.events().forEach(pass);
        return pass.verdict();
    }

    /// The streaming form of the check, for histories that do not fit in memory. Used by one
    /// thread.
    public static final class Pass implements Consumer<Event> {

        private final Findings findings = new Findings("revision-floor");
        private final Map<Long, Begun> open = new HashMap<>();
        private Floor floor = new Floor(0, -1);

        @Override
        public void accept(Event event) {
            if (event.process() == Event.NEMESIS) {
                return;
            }
            if (!event.isCompletion()) {
                open.put(event.process(), new Begun(event, floor));
                return;
            }
            var begun = open.remove(event.process());
            var revision = event.about().revision();
            if (begun == null || event.type() != Event.Type.OK || revision == 0) {
                return;
            }
            judge(begun, event, findings);
            if (revision > floor.revision()) {
                floor = new Floor(revision, event.index());
            }
        }

        public CheckerVerdict verdict() {
            return findings.verdict();
        }
    }

    private static void judge(Begun begun, Event answer, Findings findings) {
        var isRead = answer.about().mode().equals(STRICT);
        if (!isRead && !answer.about().mode().isEmpty()) {
            return;
        }
        findings.count(isRead ? "strict reads" : "writes", 1);
        var revision = answer.about().revision();
        if (revision >= begun.floor().revision()) {
            return;
        }
        findings.add(
                isRead ? "stale-read" : "stale-write",
                ("revision %d was told at event %d, before event %d began a %s %s at "
                                + "%s; it answered as of revision %d")
                        .formatted(
                                begun.floor().revision(),
                                begun.floor().event(),
                                begun.invoke().index(),
                                isRead ? "strict" : "write",
                                answer.function(),
                                answer.about().node().isEmpty()
                                        ? "any node"
                                        : answer.about().node(),
                                revision),
                List.of(begun.floor().event(), begun.invoke().index(), answer.index()));
    }
}
