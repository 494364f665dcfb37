package dev.mainstay.sql.deparse;

import dev.mainstay.sql.seed.Seed;
import java.util.HashSet;
import java.util.Set;

/// Knows which aggregates are called with WITHIN GROUP.
final class OrderedSetAggregates {

    private static final Set<Integer> ALL = new HashSet<>();

    static {
        for (var row : Seed.of("pg_aggregate").rows()) {
            if (row.letter("aggkind") != 'n') {
                ALL.add(row.oid("aggfnoid"));
            }
        }
    }

    private OrderedSetAggregates() {}

    static boolean contains(int function) {
        return ALL.contains(function);
    }
}
