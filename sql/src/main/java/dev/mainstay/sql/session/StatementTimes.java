package dev.mainstay.sql.session;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The data of `pg_stat_statements` on this node, by database, user and query id. Thread-safe:
/// everything is guarded by `this`.
public final class StatementTimes {

    private static final int KINDS_MAX = 5_000;
    private static final int TEXT_CHARACTERS_MAX = 100_000;
    private static final int CHARACTERS_MAX = 8 << 20;
    private static final int TOLD_CHARACTERS_MAX = 500;
    private static final double MILLI = 1e6;

    private record UserQuery(int database, int role, long id) {}

    private final Map<UserQuery, Sums> all = new HashMap<>();
    private long characters;

    /// The totals of one user and query id. Times are in milliseconds.
    private static final class Sums {

        private final String text;
        private final long sinceMicros = SessionClock.micros();
        private long calls;
        private long rows;
        private double total;
        private double min = Double.MAX_VALUE;
        private double max;

        /// The sum of squared deviations from the mean, by Welford's method.
        private double squares;

        private Sums(String text) {
            this.text = text;
        }

        private void add(double time, long more) {
            double before = calls == 0 ? time : total / calls;
            calls++;
            rows += more;
            total += time;
            min = Math.min(min, time);
            max = Math.max(max, time);
            squares += (time - before) * (time - total / calls);
        }
    }

    synchronized void add(int database, int role, long id, String text, long nanos, long rows) {
        var whose = new UserQuery(database, role, id);
        var sums = all.get(whose);
        if (sums == null) {

            sums = new Sums(text.substring(0, Math.min(text.length(), TEXT_CHARACTERS_MAX)));
            while (all.size() >= KINDS_MAX || characters + sums.text.length() > CHARACTERS_MAX) {
                forgetRare();
            }
            all.put(whose, sums);
            characters += sums.text.length();
        }
        sums.add(nanos / MILLI, rows);
    }

    private void forgetRare() {
        all.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> entry.getValue().calls))
                .limit(KINDS_MAX / 20)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(all::remove);
        characters = all.values().stream().mapToLong(sums -> sums.text.length()).sum();
    }

    synchronized void clear() {
        all.clear();
        characters = 0;
    }

    /// Returns the rows with shortened query texts, so that they fit into one message to another
    /// member.
    public List<Map<String, @Nullable Object>> shortRows() {
        var rows = rows();
        for (var row : rows) {
            if (row.get("query") instanceof String text
                    && text.codePointCount(0, text.length()) > TOLD_CHARACTERS_MAX) {
                row.put(
                        "query",
                        text.substring(0, text.offsetByCodePoints(0, TOLD_CHARACTERS_MAX)));
            }
        }
        return rows;
    }

    public synchronized List<Map<String, @Nullable Object>> rows() {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        all.forEach((whose, sums) -> {
            var row = new HashMap<String, @Nullable Object>();
            row.put("userid", Integer.toUnsignedLong(whose.role));
            row.put("dbid", Integer.toUnsignedLong(whose.database));
            row.put("toplevel", true);
            row.put("queryid", whose.id);
            row.put("query", sums.text);
            row.put("calls", sums.calls);
            row.put("total_exec_time", sums.total);
            row.put("min_exec_time", sums.min);
            row.put("max_exec_time", sums.max);
            row.put("mean_exec_time", sums.total / sums.calls);
            row.put("stddev_exec_time", Math.sqrt(Math.max(0, sums.squares) / sums.calls));
            row.put("rows", sums.rows);
            row.put("stats_since", sums.sinceMicros);
            row.put("minmax_stats_since", sums.sinceMicros);
            rows.add(row);
        });
        return rows;
    }
}
