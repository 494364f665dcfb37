package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.time.TimeArguments.interval;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.Zone;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// `generate_series` of timestamps.
final class TimeSeries implements Iterator<@Nullable Object> {

    private static final Interval ZERO = new Interval(0, 0, 0);

    private final long last;
    private final Interval step;
    private final boolean isUpwards;
    private final @Nullable Zone zone;
    private long next;

    private TimeSeries(long first, long last, Interval step, @Nullable Zone zone) {
        int direction = Types.get(Oids.INTERVAL).codec().compare(step, ZERO);
        if (direction == 0) {
            throw SqlErrors.invalidParameter("step size cannot equal zero");
        }
        if (!step.isFinite()) {
            throw SqlErrors.invalidParameter("step size cannot be infinite");
        }
        this.next = first;
        this.last = last;
        this.step = step;
        this.isUpwards = direction > 0;
        this.zone = zone;
    }

    static void register(Builtins builtins) {
        builtins.rows(
                        "generate_series_timestamp",
                        (_, a) -> new TimeSeries(micros(a[0]), micros(a[1]), interval(a[2]), null))
                .rows(
                        "generate_series_timestamptz",
                        (call, a) ->
                                new TimeSeries(
                                        micros(a[0]), micros(a[1]), interval(a[2]), zone(call)))
                .rows(
                        "generate_series_timestamptz_at_zone",
                        (_, a) ->
                                new TimeSeries(
                                        micros(a[0]),
                                        micros(a[1]),
                                        interval(a[2]),
                                        TimeZoneFunctions.named(StrictArguments.text(a[3]))));
    }

    @Override
    public boolean hasNext() {
        return isUpwards ? next <= last : next >= last;
    }

    @Override
    public Object next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        long value = next;
        next = DateArithmetic.add(value, step, zone);
        return value;
    }
}
