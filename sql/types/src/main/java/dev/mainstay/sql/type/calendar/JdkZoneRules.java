package dev.mainstay.sql.type.calendar;

import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.Zone.Span;
import java.time.Instant;
import java.time.zone.ZoneRules;
import java.util.Arrays;

/// A zone's rules from the JDK, with the past transitions laid out for fast search.
final class JdkZoneRules implements Zone.Rules {

    private final ZoneRules rules;
    private final ZoneAbbreviations abbreviations;
    private final long[] starts;
    private final Span[] spans;

    /// @param isPlace true if the zone used local mean time before its first transition
    JdkZoneRules(ZoneRules rules, ZoneAbbreviations abbreviations, boolean isPlace) {
        this.rules = rules;
        this.abbreviations = abbreviations;
        var transitions = rules.getTransitions();
        starts = new long[transitions.size() + 1];
        spans = new Span[starts.length];
        starts[0] = Long.MIN_VALUE;
        for (int i = 1; i < starts.length; i++) {
            starts[i] = transitions.get(i - 1).toEpochSecond();
        }
        for (int i = 0; i + 1 < starts.length; i++) {
            spans[i] = span(starts[i], starts[i + 1]);
        }
        spans[starts.length - 1] = span(starts[starts.length - 1], Long.MAX_VALUE);
        if (!isPlace) {
            var first = abbreviations.entries().getFirst();
            spans[0] = new Span(starts[0], spans[0].to(), first.offset(), false, first.name());
        }
    }

    @Override
    public Span at(long unixSeconds) {
        int found = Arrays.binarySearch(starts, unixSeconds);
        int index = found >= 0 ? found : -found - 2;
        return index == starts.length - 1 && !rules.getTransitionRules().isEmpty()
                ? following(unixSeconds)
                : spans[index];
    }

    /// Returns the span for an instant after the last listed transition, where the yearly rules
    /// apply.
    private Span following(long unixSeconds) {
        var moment = Instant.ofEpochSecond(unixSeconds);
        var next = rules.nextTransition(moment);
        var previous = rules.previousTransition(moment.plusSeconds(1));
        return span(
                previous == null ? Long.MIN_VALUE : previous.toEpochSecond(),
                next == null ? Long.MAX_VALUE : next.toEpochSecond());
    }

    private Span span(long from, long to) {
        var inside =
                from == Long.MIN_VALUE
                        ? Instant.ofEpochSecond(-1L << 40)
                        : Instant.ofEpochSecond(from);
        int offset = rules.getOffset(inside).getTotalSeconds();
        boolean isFirst = from == Long.MIN_VALUE && to != Long.MAX_VALUE;
        return new Span(
                from,
                to,
                offset,
                rules.isDaylightSavings(inside),
                isFirst ? "LMT" : abbreviations.at(Math.max(from, -1L << 40), offset));
    }
}
