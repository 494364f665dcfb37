package dev.mainstay.bench.load;

import dev.mainstay.bench.load.SqlSuite.Work;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/// Times queries that read many rows. Every run of a query, on every system, must give the answer
/// of its first run.
final class ReportQueries {

    /// @param name the name of the load, which `--loads` selects by
    record Query(String name, String text) {}

    private final Duration limit;
    private final Map<Query, List<String>> answers = new HashMap<>();

    /// @param limit the time after which a run of a query fails
    ReportQueries(Duration limit) {
        this.limit = limit;
    }

    /// Splits a file in which each query follows a line `-- name: NAME`.
    static List<Query> parse(String file) {
        return Stream.of(file.split("(?m)^-- name: ", -1))
                .skip(1)
                .map(part -> part.split("\n", 2))
                .map(lines -> new Query(lines[0], lines[1].strip()))
                .toList();
    }

    /// Runs a query at least once, and again until the time is up. Connecting is not timed.
    Work repeat(SqlLoads side, Query query, Duration time) throws IOException {
        // The socket's timeout ends the wait for a server that ignores the statement's.
        try (var connection = side.connect(limit.plusSeconds(10));
                var statement = connection.createStatement()) {
            statement.execute("SET statement_timeout = " + limit.toMillis());
            var micros = new Histogram(3);
            long spent = 0;
            do {
                long began = System.nanoTime();
                var answer = rows(statement, query);
                long nanos = System.nanoTime() - began;
                check(query, answer);
                micros.recordValue(nanos / 1000);
                spent += nanos;
            } while (spent < time.toNanos());
            long runs = micros.getTotalCount();
            return new Work(runs, 1e9 * runs / spent, micros.getValueAtPercentile(99) / 1e3);
        } catch (SQLException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static List<String> rows(Statement statement, Query query) throws SQLException {
        var rows = new ArrayList<String>();
        try (var result = statement.executeQuery(query.text())) {
            int columns = result.getMetaData().getColumnCount();
            while (result.next()) {
                var row = new ArrayList<String>();
                for (int column = 1; column <= columns; column++) {
                    row.add(String.valueOf(result.getString(column)));
                }
                rows.add(String.join("|", row));
            }
        }
        return rows;
    }

    void check(Query query, List<String> answer) throws IOException {
        var first = answers.computeIfAbsent(query, _ -> answer);
        for (int row = 0; row < Math.max(first.size(), answer.size()); row++) {
            var expected = row < first.size() ? first.get(row) : "no row";
            var actual = row < answer.size() ? answer.get(row) : "no row";
            if (!expected.equals(actual)) {
                throw new IOException(
                        "wrong answer\nrow %d is %s, but was %s in the first run"
                                .formatted(row + 1, actual, expected));
            }
        }
    }
}
