package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.time.TimeArguments.interval;

import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Interval;
import org.jspecify.annotations.Nullable;

/// `sum` and `avg` of intervals.
final class IntervalAggregates implements Aggregate.State {

    private static final int AVERAGE = 2106;
    private static final int SUM = 2113;

    private final boolean isAverage;
    private Interval sum = new Interval(0, 0, 0);
    private long count;

    private IntervalAggregates(boolean isAverage) {
        this.isAverage = isAverage;
    }

    static void register(Builtins builtins) {
        builtins.aggregate(SUM, _ -> new IntervalAggregates(false))
                .aggregate(AVERAGE, _ -> new IntervalAggregates(true));
    }

    @Override
    public void add(@Nullable Object[] arguments) {
        sum = IntervalArithmetic.add(sum, interval(arguments[0]));
        count++;
    }

    @Override
    public boolean remove(@Nullable Object[] arguments) {
        sum = IntervalArithmetic.subtract(sum, interval(arguments[0]));
        count--;
        return true;
    }

    @Override
    public @Nullable Object result() {
        if (count == 0) {
            return null;
        }
        return isAverage ? IntervalArithmetic.divide(sum, (double) count) : sum;
    }
}
