package dev.mainstay.sql.analyze;

import dev.mainstay.sql.seed.Seed;
import java.util.HashMap;
import java.util.Map;

/// Maps between range types, their element types and their multirange types. Lookups return 0 for
/// other types.
final class RangeTypes {

    private static final Map<Integer, Integer> ELEMENTS = new HashMap<>();
    private static final Map<Integer, Integer> RANGES = new HashMap<>();
    private static final Map<Integer, Integer> MULTIRANGES = new HashMap<>();

    static {
        for (var row : Seed.of("pg_range").rows()) {
            int range = row.oid("rngtypid");
            ELEMENTS.put(range, row.oid("rngsubtype"));
            RANGES.put(row.oid("rngmultitypid"), range);
            MULTIRANGES.put(range, row.oid("rngmultitypid"));
        }
    }

    private RangeTypes() {}

    static int elementOf(int range) {
        return ELEMENTS.getOrDefault(range, 0);
    }

    static int rangeOf(int multirange) {
        return RANGES.getOrDefault(multirange, 0);
    }

    static int multirangeOf(int range) {
        return MULTIRANGES.getOrDefault(range, 0);
    }
}
