package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Fn;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions of `btree_gist`'s operator `<->`: the larger value minus the smaller one.
public final class DistanceFunctions {

    /// The subtraction of each type, by the prefix of its distance function.
    private static final Map<String, String> SUBTRACTIONS =
            Map.ofEntries(
                    Map.entry("cash", "cash_mi"),
                    Map.entry("date", "date_mi"),
                    Map.entry("float4", "float4mi"),
                    Map.entry("float8", "float8mi"),
                    Map.entry("int2", "int2mi"),
                    Map.entry("int4", "int4mi"),
                    Map.entry("int8", "int8mi"),
                    Map.entry("interval", "interval_mi"),
                    Map.entry("oid", "int8mi"),
                    Map.entry("time", "time_mi_time"),
                    Map.entry("ts", "timestamp_mi"),
                    Map.entry("tstz", "timestamp_mi"));

    private DistanceFunctions() {}

    public static void register(Builtins builtins) {
        SUBTRACTIONS.forEach((type, subtraction) ->
                builtins.two(type + "_dist", (call, a, b) -> distance(call, subtraction, a, b)));
    }

    private static @Nullable Object distance(
            CallSite call, String subtraction, @Nullable Object a, @Nullable Object b) {
        var order = call.argumentType(0).codec();
        boolean isLess = order.compare(Objects.requireNonNull(a), Objects.requireNonNull(b)) < 0;
        @Nullable Object[] arguments = {isLess ? b : a, isLess ? a : b};
        return Fn.call(Objects.requireNonNull(Builtins.function(subtraction)), call, arguments);
    }
}
