package example.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.client.jdbc.MainstayDriver;
import dev.mainstay.junit.MainstayCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/// Faults under load. They take minutes, and run only with `mvn test -Dtest=FailoverIT`. The
/// properties `restarts`, `kills` and `freezes` change the counts.
@SpringBootTest
@DirtiesContext
class FailoverIT {

    private static final int RESTARTS = Integer.getInteger("restarts", 3);
    private static final int KILLS = Integer.getInteger("kills", 20);
    private static final int FREEZES = Integer.getInteger("freezes", 10);
    private static final long STOCK = 10_000_000;

    @RegisterExtension static final MainstayCluster CLUSTER = new MainstayCluster();

    @Autowired private OrderService service;
    @Autowired private JdbcTemplate jdbc;

    @DynamicPropertySource
    static void useCluster(DynamicPropertyRegistry properties) {
        properties.add("spring.datasource.url", CLUSTER::jdbcUrl);
    }

    @BeforeEach
    void emptyTheShop() {
        jdbc.execute("TRUNCATE orders");
        jdbc.update("UPDATE stock SET pieces = ?", STOCK);
    }

    @AfterAll
    static void keepTheJournals() throws IOException {
        Files.writeString(Path.of("target", "journals.log"), CLUSTER.logs(100_000));
    }

    @Test
    void rollingRestarts_causeNoException() {
        var load = run(RESTARTS + " rolling restarts", FailoverIT::restartAllNodes);

        assertThat(load.thrown.values().stream().limit(3)).isEmpty();
    }

    @Test
    void throughKillsAndFreezes_anOrderIsStoredOnceIfItsCallReturned_andElseNot() {
        var load = run(KILLS + " kills and " + FREEZES + " freezes", FailoverIT::failLeaders);

        assertThat(load.thrown.values()).allMatch(e -> describe(e).startsWith("40001"));
    }

    @Test
    void theCheck_findsLostUnexpectedAndDoubledOrders() {
        assertThatThrownBy(() -> checkOrders(Map.of("ada", 1L))).hasMessageContaining("lost");
        long id = service.place("ada", "figs", 1);
        assertThatThrownBy(() -> checkOrders(Map.of())).hasMessageContaining("no call returned");
        jdbc.update("UPDATE stock SET pieces = pieces - 1");
        assertThatThrownBy(() -> checkOrders(Map.of("ada", id))).hasMessageContaining("stock");
        service.place("ada", "figs", 1);
        assertThatThrownBy(() -> checkOrders(Map.of("ada", id)))
                .hasMessageContaining("no call returned");
    }

    private static void restartAllNodes(OrderLoad load) {
        for (int i = 0; i < RESTARTS; i++) {
            for (var node : CLUSTER.nodes()) {
                node.restart();
                load.awaitProgress();
            }
        }
    }

    /// Each old leader returns only when all threads have gone on without it.
    private static void failLeaders(OrderLoad load) {
        for (int i = 0; i < Math.max(KILLS, FREEZES); i++) {
            if (i < KILLS) {
                var killed = CLUSTER.killLeader();
                load.awaitProgress();
                killed.restart();
                load.awaitProgress();
            }
            if (i < FREEZES) {
                var frozen = CLUSTER.freezeLeader();
                load.awaitProgress();
                frozen.resume();
                load.awaitProgress();
            }
        }
    }

    /// Runs the faults under load, prints what the application has noticed, and checks the orders.
    private OrderLoad run(String title, Consumer<OrderLoad> faults) {
        var before = Recoveries.soFar();
        var load = new OrderLoad(service);
        try (load) {
            load.awaitProgress();
            faults.accept(load);
        } finally {
            System.out.printf(
                    "%s: %d calls returned, %d threw, the longest took %d ms%n",
                    title, load.returned.size(), load.thrown.size(), load.longestCallMillis.get());
            Recoveries.soFar().printSince(before);
            var errors = new TreeMap<String, Integer>();
            load.thrown.values().forEach(e -> errors.merge(describe(e), 1, Integer::sum));
            errors.forEach((error, count) -> System.out.printf("  %d times %s%n", count, error));
        }
        checkOrders(load.returned);
        return load;
    }

    /// The driver's counts of interrupted transactions.
    private record Recoveries(long replayed, long committed, long failed) {

        static Recoveries soFar() {
            var counts = MainstayDriver.statistics();
            return new Recoveries(counts.replayed(), counts.committed(), counts.failed());
        }

        void printSince(Recoveries before) {
            long unnoticed = replayed - before.replayed + committed - before.committed;
            long all = unnoticed + failed - before.failed;
            System.out.printf(
                    "  %d of %d interrupted transactions went on unnoticed (%.0f%%): %d replayed,"
                            + " %d found committed%n",
                    unnoticed,
                    all,
                    all == 0 ? 100 : 100.0 * unnoticed / all,
                    replayed - before.replayed,
                    committed - before.committed);
        }
    }

    /// Checks that exactly these orders are stored, and that the stock lacks just their pieces.
    private void checkOrders(Map<String, Long> returned) {
        var lost = new HashMap<>(returned);
        var unexpected = new TreeMap<Long, String>();
        jdbc.query(
                "SELECT customer, id FROM orders",
                row -> {
                    if (!lost.remove(row.getString("customer"), row.getLong("id"))) {
                        unexpected.put(row.getLong("id"), row.getString("customer"));
                    }
                });
        assertThat(lost).as("lost orders").isEmpty();
        assertThat(unexpected).as("orders that no call returned").isEmpty();
        var totals =
                """
                SELECT pieces + (SELECT coalesce(sum(pieces), 0) FROM orders WHERE item = s.item)
                FROM stock s
                """;
        assertThat(jdbc.queryForList(totals, Long.class))
                .as("stock plus sales")
                .containsOnly(STOCK);
    }

    private static String describe(Throwable error) {
        if (error instanceof SQLException sql) {
            return sql.getSQLState() + " " + sql.getMessage();
        }
        return error.getCause() == null ? error.toString() : describe(error.getCause());
    }
}
