package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.time.TimeArguments.interval;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.PgArray;
import org.jspecify.annotations.Nullable;

/// `sum` and `avg` of intervals.
final class IntervalAggregates implements Aggregate.State {

    private static final int AVERAGE = 2106;
    private static final int SUM = 2113;

    private final boolean isAverage;
    private Interval sum = new Interval(0, 0, 0);
    private long count;

    /// The infinite inputs are counted apart, so that a moving window can remove them again.
    private long infinities;

    private long minusInfinities;

    private IntervalAggregates(boolean isAverage) {
        this.isAverage = isAverage;
    }

    static void register(Builtins builtins) {
        builtins.aggregate(SUM, _ -> new IntervalAggregates(false))
                .aggregate(AVERAGE, _ -> new IntervalAggregates(true));
        // Users' aggregates may name these. Their state is an array of the sum and the count.
        builtins.two("interval_accum", (_, state, a) -> added(state, interval(a), 1))
                .two(
                        "interval_accum_inv",
                        (_, state, a) -> added(state, IntervalArithmetic.negate(interval(a)), -1))
                .two("interval_combine", (_, a, b) -> added(a, part(b, 0), part(b, 1).micros()))
                .one(
                        "interval_avg",
                        (_, state) ->
                                part(state, 1).micros() == 0
                                        ? null
                                        : IntervalArithmetic.divide(
                                                part(state, 0), (double) part(state, 1).micros()));
    }

    private static Interval part(@Nullable Object state, int index) {
        var parts = StrictArguments.array(state).elements();
        if (parts.length != 2 || parts[index] == null) {
            throw SqlErrors.internal("expected 2-element interval array");
        }
        return interval(parts[index]);
    }

    private static PgArray added(@Nullable Object state, Interval sum, long count) {
        @Nullable Object[] parts = {
            IntervalArithmetic.add(part(state, 0), sum),
            new Interval(0, 0, part(state, 1).micros() + count)
        };
        return PgArray.of(StrictArguments.array(state).elementType(), parts);
    }

    @Override
    public void add(@Nullable Object[] arguments) {
        var value = interval(arguments[0]);
        switch (value.infinitySign()) {
            case 1 -> infinities++;
            case -1 -> minusInfinities++;
            default -> sum = IntervalArithmetic.add(sum, value);
        }
        count++;
    }

    @Override
    public boolean remove(@Nullable Object[] arguments) {
        var value = interval(arguments[0]);
        switch (value.infinitySign()) {
            case 1 -> infinities--;
            case -1 -> minusInfinities--;
            default -> sum = IntervalArithmetic.subtract(sum, value);
        }
        count--;
        return true;
    }

    @Override
    public @Nullable Object result() {
        if (count == 0) {
            return null;
        }
        if (infinities + minusInfinities > 0) {
            return IntervalArithmetic.infiniteSum(
                    Long.signum(infinities), -Long.signum(minusInfinities));
        }
        return isAverage ? IntervalArithmetic.divide(sum, (double) count) : sum;
    }
}
