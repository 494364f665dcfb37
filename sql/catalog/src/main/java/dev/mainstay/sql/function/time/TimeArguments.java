package dev.mainstay.sql.function.time;

import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.Zone;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Casts the arguments of strict functions to their Java types, and returns the session's time
/// zone.
final class TimeArguments {

    private TimeArguments() {}

    static int date(@Nullable Object value) {
        return (int) Objects.requireNonNull(value);
    }

    /// Returns a time or timestamp argument as microseconds.
    static long micros(@Nullable Object value) {
        return (long) Objects.requireNonNull(value);
    }

    static Interval interval(@Nullable Object value) {
        return (Interval) Objects.requireNonNull(value);
    }

    static TimeTz timeTz(@Nullable Object value) {
        return (TimeTz) Objects.requireNonNull(value);
    }

    static Zone zone(CallSite call) {
        return call.env().formats().timeZone();
    }

    static long now(CallSite call) {
        return call.env().formats().readClock();
    }
}
