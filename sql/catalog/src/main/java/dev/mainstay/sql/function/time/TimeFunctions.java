package dev.mainstay.sql.function.time;

import dev.mainstay.sql.function.Builtins;

/// All functions of dates, times and intervals.
public final class TimeFunctions {

    private TimeFunctions() {}

    public static void register(Builtins builtins) {
        TimeComparisons.register(builtins);
        DateArithmetic.register(builtins);
        IntervalFunctions.register(builtins);
        TimeCasts.register(builtins);
        TimeZoneFunctions.register(builtins);
        TimeFields.register(builtins);
        TimeTruncation.register(builtins);
        TimeConstructors.register(builtins);
        TimeSeries.register(builtins);
        TimeUuids.register(builtins);
        OverlapsFunctions.register(builtins);
        TimeInRange.register(builtins);
        IntervalAggregates.register(builtins);
        SleepFunctions.register(builtins);
    }
}
