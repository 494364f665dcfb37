package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Plants a history whose calls and faults have times in seconds, and may be added in any order.
final class TimedHistory {

    private final List<Event> events = new ArrayList<>();

    TimedHistory ok(int node, String function, double from, double to, Object... value) {
        return call(node, function, from, to, List.of(value), null);
    }

    TimedHistory failed(int node, String function, double from, double to, Object... value) {
        return call(
                node,
                function,
                from,
                to,
                List.of(value),
                new OpFailure(OpFailure.Kind.NOT_SENT, "57P03: no leader"));
    }

    /// Adds a quick call in every second from `from` to before `to`.
    TimedHistory steady(int node, String function, int from, int to, Object... value) {
        for (int second = from; second < to; second++) {
            ok(node, function, second, second + 0.1, value);
        }
        return this;
    }

    TimedHistory stall(double from, double to) {
        return ok(0, ProgressChecker.STALL, to, to, nanos(from));
    }

    TimedHistory fault(String name, double from, double to, long... targets) {
        var about = CallMetadata.NOTHING.at(0, events.size());
        var told =
                Map.of(
                        "description",
                        "planted",
                        "targets",
                        Arrays.stream(targets).boxed().toList(),
                        "since",
                        nanos(from),
                        "until",
                        nanos(to));
        events.add(
                new Event(
                        0,
                        nanos(from),
                        Event.NEMESIS,
                        Event.Type.INVOKE,
                        "",
                        name,
                        null,
                        null,
                        about));
        events.add(
                new Event(
                        0, nanos(to), Event.NEMESIS, Event.Type.INFO, "", name, told, null, about));
        return this;
    }

    private TimedHistory call(
            int node,
            String function,
            double from,
            double to,
            Object value,
            @Nullable OpFailure failure) {
        long process = events.size();
        var about = CallMetadata.node("n" + node);
        var type = failure == null ? Event.Type.OK : Event.Type.FAIL;
        events.add(
                new Event(
                        0,
                        nanos(from),
                        process,
                        Event.Type.INVOKE,
                        "",
                        function,
                        value,
                        null,
                        about));
        events.add(new Event(0, nanos(to), process, type, "", function, value, failure, about));
        return this;
    }

    List<Anomaly> anomalies(Checker checker) {
        var numbered = new ArrayList<Event>();
        for (var e : events.stream().sorted(Comparator.comparingLong(Event::nanos)).toList()) {
            numbered.add(
                    new Event(
                            numbered.size(),
                            e.nanos(),
                            e.process(),
                            e.type(),
                            "",
                            e.function(),
                            e.value(),
                            e.failure(),
                            e.about()));
        }
        return checker.check(new RunHistory(numbered)).anomalies();
    }

    private static long nanos(double seconds) {
        return Math.round(seconds * 1e9);
    }
}
