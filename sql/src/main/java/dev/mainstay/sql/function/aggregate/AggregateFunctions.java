package dev.mainstay.sql.function.aggregate;

import dev.mainstay.sql.function.Builtins;

/// All aggregates over numbers, text and values of any type. The ranks of a hypothetical row are
/// the executor's.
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
    }
}
