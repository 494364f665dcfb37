package dev.mainstay.jepsen.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.compat.SqlClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// One database of a publisher or a subscriber. Each call has a connection of its own.
record SqlEndpoint(int port, String database) {
    private static final Duration PATIENCE =
            Duration.ofSeconds(Long.getLong("subscription.patience", 180));

    String connInfo() {
        return "host=127.0.0.1 port=%d user=postgres dbname=%s".formatted(port, database);
    }

    SqlClient connect() throws IOException {
        return new SqlClient(
                port,
                database,
                Map.of(
                        "TimeZone",
                        "UTC",
                        "DateStyle",
                        "ISO",
                        "IntervalStyle",
                        "postgres",
                        "extra_float_digits",
                        "1",
                        "client_encoding",
                        "UTF8"));
    }

    SqlClient.Answer answer(String statement) {
        try (var client = connect()) {
            return client.run(statement);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Runs statements, which must succeed, and returns the rows of the last.
    List<String> run(String statement) {
        var answer = answer(statement);
        assertThat(answer.error()).as(statement).isEmpty();
        return answer.rows();
    }

    String value(String query) {
        return run(query).getFirst();
    }

    /// Waits until a query returns these rows.
    void await(String query, List<String> rows) {
        Await.until(
                query,
                PATIENCE,
                () -> run(query).equals(rows),
                () ->
                        "%s instead of %s; %s"
                                .formatted(
                                        run(query), rows, answer("table ha.subscriptions").rows()));
    }

    void await(String query, String row) {
        await(query, List.of(row));
    }
}
