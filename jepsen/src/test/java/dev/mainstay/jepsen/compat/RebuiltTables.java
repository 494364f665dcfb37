package dev.mainstay.jepsen.compat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/// The keys and amounts of pgbench's tables, as a consumer rebuilds them from changes. A change may
/// arrive again after a failover, and then leaves the same state. Thread-safe.
final class RebuiltTables {

    /// The key column and the amount column of each table. The test gives the history a key.
    private static final Map<String, List<String>> COLUMNS =
            new TreeMap<>(
                    Map.of(
                            "pgbench_accounts", List.of("aid", "abalance"),
                            "pgbench_branches", List.of("bid", "bbalance"),
                            "pgbench_history", List.of("id", "delta"),
                            "pgbench_tellers", List.of("tid", "tbalance")));

    private static final Pattern CHANGE =
            Pattern.compile("table public\\.(\\w+): (INSERT|UPDATE|DELETE):");

    /// The amounts by `table key`.
    private final Map<String, Long> rows = new ConcurrentHashMap<>();

    /// Returns a query whose rows are the lines of [#lines], in any order.
    static String query() {
        return String.join(
                " union all ",
                COLUMNS.entrySet().stream()
                        .map(table ->
                                "select format('%1$s %%s %%s', %2$s, %3$s) from %1$s"
                                        .formatted(
                                                table.getKey(),
                                                table.getValue().getFirst(),
                                                table.getValue().getLast()))
                        .toList());
    }

    void apply(String table, boolean isDelete, ToLongFunction<String> values) {
        var columns = COLUMNS.getOrDefault(table, List.of());
        var key = table + " " + values.applyAsLong(columns.getFirst());
        if (isDelete) {
            rows.remove(key);
        } else {
            rows.put(key, values.applyAsLong(columns.getLast()));
        }
    }

    /// Applies a line of `test_decoding`.
    void apply(String line) {
        var change = CHANGE.matcher(line);
        if (change.lookingAt()) {
            apply(
                    change.group(1),
                    change.group(2).equals("DELETE"),
                    column -> {
                        var value =
                                Pattern.compile(" " + column + "\\[\\w+]:(-?\\d+)").matcher(line);
                        return Long.parseLong(value.results().findFirst().orElseThrow().group(1));
                    });
        }
    }

    boolean hasHistory(long id) {
        return rows.containsKey("pgbench_history " + id);
    }

    List<String> lines() {
        return rows.entrySet().stream().map(row -> row.getKey() + " " + row.getValue()).toList();
    }
}
