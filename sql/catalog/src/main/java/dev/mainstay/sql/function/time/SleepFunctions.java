package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.time.TimeArguments.interval;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.time.Timestamps;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.Objects;

/// `pg_sleep`, `pg_sleep_for` and `pg_sleep_until`, which block the session's thread.
final class SleepFunctions {

    private static final double NANOS_PER_SECOND = 1e9;
    private static final Duration PAUSE_MAX = Duration.ofMillis(100);

    private SleepFunctions() {}

    static void register(Builtins builtins) {
        builtins.one("pg_sleep", (call, a) -> sleep(call, (Double) Objects.requireNonNull(a)))
                .one("#3935", (call, a) -> sleepFor(call, interval(a)))
                .one("#3936", (call, a) -> sleepUntil(call, micros(a)));
    }

    private static Object sleepFor(CallSite call, Interval span) {
        return sleepUntil(call, DateArithmetic.add(TimeConstructors.clock(), span, zone(call)));
    }

    private static Object sleepUntil(CallSite call, long timestamp) {
        // The difference to -infinity would overflow a long.
        return sleep(call, ((double) timestamp - TimeConstructors.clock()) / Timestamps.SECOND);
    }

    private static Object sleep(CallSite call, double seconds) {
        call.env().reportWait(WaitEvent.SLEEP);
        try {
            return sleepInPieces(call, seconds);
        } finally {
            call.env().reportWait(null);
        }
    }

    /// Sleeps in short pieces, so that the statement can be cancelled.
    private static Object sleepInPieces(CallSite call, double seconds) {
        // A large negative time would wrap around to a large positive one.
        var end = Deadline.in(Duration.ofNanos((long) (Math.max(seconds, 0) * NANOS_PER_SECOND)));
        while (!end.hasPassed()) {
            call.env().checkCancelled();
            try {
                var _ = end.sleep(PAUSE_MAX);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new SqlException(
                        SqlState.QUERY_CANCELED, "canceling statement due to user request");
            }
        }
        return "";
    }
}
