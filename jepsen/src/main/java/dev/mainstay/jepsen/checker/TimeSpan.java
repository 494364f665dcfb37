package dev.mainstay.jepsen.checker;

import java.util.Locale;

/// A period on a history's clock, in nanoseconds. It includes its beginning and not its end.
record TimeSpan(long from, long to) {

    long nanos() {
        return to - from;
    }

    boolean contains(long time) {
        return from <= time && time < to;
    }

    /// Returns the nanoseconds that both periods share.
    long shared(TimeSpan other) {
        return Math.max(0, Math.min(to, other.to) - Math.max(from, other.from));
    }

    boolean overlaps(TimeSpan other) {
        return shared(other) > 0;
    }

    static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }

    @Override
    public String toString() {
        return "from %s to %s".formatted(seconds(from), seconds(to));
    }
}
