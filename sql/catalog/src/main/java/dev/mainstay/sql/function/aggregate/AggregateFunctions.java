package dev.mainstay.sql.function.aggregate;

import dev.mainstay.sql.function.Builtins;

/// Registers the aggregates over numbers, text and values of any type. The hypothetical-set
/// aggregates, such as `rank`, are in the executor.
public final class AggregateFunctions {

    private AggregateFunctions() {}

    public static void register(Builtins builtins) {
        CountAggregates.register(builtins);
        FloatStatistics.register(builtins);
        FoldAggregates.register(builtins);
        IntegerSums.register(builtins);
        CollectingAggregates.register(builtins);
        NumericStatistics.register(builtins);
        Percentiles.register(builtins);
        Regression.register(builtins);
        TransitionFunctions.register(builtins);
    }
}
