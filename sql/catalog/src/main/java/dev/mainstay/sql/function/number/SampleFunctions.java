package dev.mainstay.sql.function.number;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.PgArray;
import org.jspecify.annotations.Nullable;

/// The methods of TABLESAMPLE, as conditions on a row's key. A table has no blocks here, so SYSTEM
/// chooses single rows, as BERNOULLI does.
public final class SampleFunctions {
    /// The bytes of a key that name the table's storage. They are left out, so that REPEATABLE
    /// chooses the same rows in a copy of the table.
    private static final int PREFIX_BYTES = 5;

    private SampleFunctions() {}

    public static void register(Builtins builtins) {
        builtins.many("tsm_bernoulli_handler", SampleFunctions::isChosen)
                .many("tsm_system_handler", SampleFunctions::isChosen);
    }

    /// @param arguments the key, an array of the percentage, and an array of the seed or of nothing
    private static boolean isChosen(CallSite call, @Nullable Object[] arguments) {
        if (!(arguments[0] instanceof byte[] key
                && arguments[1] instanceof PgArray percentages
                && arguments[2] instanceof PgArray seeds)) {
            throw SqlException.unsupported("calling a tablesample method");
        }
        double fraction = fraction(percentages.elements()[0]);
        // A call site lasts for one run of the statement, so each rescan finds the same sample.
        long hash =
                mix(
                        seeds.elements().length == 0
                                ? System.identityHashCode(call)
                                : seed(seeds.elements()[0]));
        for (int i = PREFIX_BYTES; i < key.length; i++) {
            hash = mix(hash ^ key[i]);
        }
        return (hash >>> 11) * 0x1p-53 < fraction;
    }

    private static double fraction(@Nullable Object given) {
        if (!(given instanceof Float percent)) {
            throw new SqlException(
                    SqlState.INVALID_TABLESAMPLE_ARGUMENT, "TABLESAMPLE parameter cannot be null");
        }
        if (!(percent >= 0 && percent <= 100)) {
            throw new SqlException(
                    SqlState.INVALID_TABLESAMPLE_ARGUMENT,
                    "sample percentage must be between 0 and 100");
        }
        return percent / 100.0;
    }

    private static long seed(@Nullable Object given) {
        if (!(given instanceof Double seed)) {
            throw new SqlException(
                    SqlState.INVALID_TABLESAMPLE_REPEAT,
                    "TABLESAMPLE REPEATABLE parameter cannot be null");
        }
        return Double.doubleToLongBits(seed + 0.0);
    }

    /// One step of SplitMix64.
    private static long mix(long state) {
        long bits = state + 0x9E37_79B9_7F4A_7C15L;
        bits = (bits ^ bits >>> 30) * 0xBF58_476D_1CE4_E5B9L;
        bits = (bits ^ bits >>> 27) * 0x94D0_49BB_1331_11EBL;
        return bits ^ bits >>> 31;
    }
}
