package dev.mainstay.sql.type;

import org.jspecify.annotations.Nullable;

/// A time zone, which maps each instant to an offset and an abbreviation. `calendar.Zones` finds
/// zones by name.
public final class Zone {

    /// A stretch of time with one offset, from `from` inclusive to `to` exclusive, in seconds since
    /// 1970-01-01 UTC.
    ///
    /// @param offset in seconds east of UTC
    public record Span(long from, long to, int offset, boolean isDst, String abbreviation) {

        boolean contains(long unixSeconds) {
            return from <= unixSeconds && unixSeconds < to;
        }
    }

    /// Finds the span around a moment.
    @FunctionalInterface
    public interface Rules {
        Span at(long unixSeconds);
    }

    public static final Zone UTC = fixed("UTC", 0, "UTC");

    private static final long DAY = 86_400;

    private final String name;
    private final Rules rules;

    /// Caches the last span found. Races are harmless, because any span is a valid entry.
    private @Nullable Span last;

    public Zone(String name, Rules rules) {
        this.name = name;
        this.rules = rules;
    }

    /// A zone that always has the same offset, in seconds east of UTC.
    public static Zone fixed(String name, int offset, String abbreviation) {
        var span = new Span(Long.MIN_VALUE, Long.MAX_VALUE, offset, false, abbreviation);
        return new Zone(name, _ -> span);
    }

    /// As `SHOW timezone` prints it.
    public String name() {
        return name;
    }

    public Span at(long unixSeconds) {
        var span = last;
        if (span == null || !span.contains(unixSeconds)) {
            span = rules.at(unixSeconds);
            last = span;
        }
        return span;
    }

    /// Returns the span of a local time, which is passed as if it were UTC. A time that a daylight
    /// saving change skips gets the offset before the change; a time that occurs twice gets the
    /// offset after it.
    public Span atLocal(long localSeconds) {
        var before = at(localSeconds - DAY);
        if (before.to == Long.MAX_VALUE) {
            return before;
        }
        long boundary = before.to;
        long timeBefore = localSeconds - before.offset;
        if (timeBefore < boundary - DAY) {
            return before;
        }
        var after = at(boundary);
        long timeAfter = localSeconds - after.offset;
        if (timeBefore < boundary && timeAfter < boundary) {
            return before;
        }
        if (timeBefore > boundary && timeAfter >= boundary) {
            return after;
        }
        return timeBefore > timeAfter ? before : after;
    }

    @Override
    public String toString() {
        return name;
    }
}
