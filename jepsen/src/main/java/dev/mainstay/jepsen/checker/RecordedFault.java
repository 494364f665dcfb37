package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Op;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// A fault as a history records it, and what its kind means for the nodes.
///
/// @param name `family/kind`
/// @param targets the voters that the fault hit
/// @param span the time in which the fault may have been in effect
/// @param certain the time in which the fault certainly was in effect
record RecordedFault(
        String name, String description, List<String> targets, TimeSpan span, TimeSpan certain) {

    private static final Duration SLOW_INJECTION = Duration.ofSeconds(1);
    private static final Pattern HARMLESS =
            Pattern.compile("(transfer|clock|archive|setting)/.*|port/reset");
    private static final Pattern SHOWN_BY_HEALTH =
            Pattern.compile(
                    "(kill|pause|power|left-behind)/.*|slow/(sync-.*|process)|port/(grpc|raft)"
                            + "|partition/(leader-alone|refused|minority|one-way-.*)");

    RecordedFault {
        targets = List.copyOf(targets);
    }

    /// @param end the end of the history, for a fault that was never healed
    static RecordedFault of(Op fault, Collection<String> voters, long end) {
        var healed = fault.completion();
        Map<?, ?> told = healed != null && healed.value() instanceof Map<?, ?> map ? map : Map.of();
        var span = new TimeSpan(fault.invoke().nanos(), healed == null ? end : healed.nanos());
        return new RecordedFault(
                fault.function(),
                told.get("description") instanceof String text ? text : "not completed",
                voters.stream().filter(node -> Restarts.isTarget(healed, node)).toList(),
                span,
                told.get("since") instanceof Long since && told.get("until") instanceof Long until
                        ? new TimeSpan(since, until)
                        : new TimeSpan(span.from(), span.from()));
    }

    static boolean endsAllNodes(String name) {
        return name.endsWith("/all") || name.startsWith("crash/");
    }

    /// Returns the voters that are not healthy during this fault.
    List<String> impaired() {
        return HARMLESS.matcher(name).matches() ? List.of() : targets;
    }

    /// Returns whether `ha.health` must name the targets if the fault lasts.
    boolean isShownByHealth() {
        return SHOWN_BY_HEALTH.matcher(name).matches();
    }

    @Override
    public String toString() {
        var text = "%s %s (%s)".formatted(name, span, description);
        // On a busy machine the suite can need many seconds to find the leader that it will hit.
        return certain.from() - span.from() < SLOW_INJECTION.toNanos()
                ? text
                : text + ", whose injection took until " + TimeSpan.seconds(certain.from());
    }
}
