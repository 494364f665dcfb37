package dev.mainstay.jepsen.migration;

import static dev.mainstay.jepsen.compat.Queries.rows;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The sample database Pagila goes through online migrations and a rotation of its partitions,
/// under clients that never retry. Nobody may get an error.
///
/// `-Dpagila` names the folder with `pagila-schema.sql.gz` and `pagila-data.sql.gz`.
@Tag("blackbox")
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("pagila")
class PagilaMigrationTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int CLIENTS = 6;
    private static final Path PAGILA =
            Path.of(System.getProperty("mainstay.home", ""))
                    .resolve(System.getProperty("pagila", "../shared/samples"));

    /// For each foreign key, a query that counts the rows without a parent.
    private static final String ORPHAN_QUERIES =
            """
            select format('select count(*) from %s c where c.%I is not null'
                          ' and not exists (select from %s p where p.%I = c.%2$I)',
                          conrelid::regclass, c.attname, confrelid::regclass, p.attname)
            from pg_constraint
            join pg_attribute c on c.attrelid = conrelid and c.attnum = conkey[1]
            join pg_attribute p on p.attrelid = confrelid and p.attnum = confkey[1]
            where contype = 'f'
            """;

    private static final String INDEX_CHECKS =
            """
            select bt_index_check(c.oid, true) from pg_class c join pg_am m on m.oid = relam
            where relnamespace = 'public'::regnamespace and relkind = 'i' and amname = 'btree'
            """;

    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<PagilaClient> clients = new ArrayList<>();

    private final AtomicInteger month = new AtomicInteger(7);

    /// The test's thread writes it, and the clients name it in their errors.
    private volatile String migration = "none";

    @Test
    void onThreeNodes_nobodyGetsAnError() throws Exception {
        try (var cluster = MainstayCluster.startCalm(3)) {
            var ports = IntStream.range(0, 3).mapToObj(cluster::sqlPort).toList();
            migrateUnderLoad(ports, "?options=-c%20ha.route%3Dleader&user=postgres");
        }
    }

    /// Checks the test itself: it asks for nothing that PostgreSQL does not give.
    @Test
    void onPostgres_nobodyGetsAnError() throws Exception {
        try (var postgres = PostgresServers.start(0)) {
            migrateUnderLoad(List.of(postgres.port(0)), "?user=postgres");
        }
    }

    private void migrateUnderLoad(List<Integer> ports, String options) throws Exception {
        var uris =
                ports.stream()
                        .map(port -> "postgresql://127.0.0.1:" + port + "/postgres" + options)
                        .toList();
        load(uris.getFirst(), "pagila-schema.sql.gz");
        load(uris.getFirst(), "pagila-data.sql.gz");
        var sessions = new ArrayList<Connection>();
        for (var uri : uris) {
            sessions.add(DriverManager.getConnection("jdbc:" + uri));
        }
        var first = sessions.getFirst();
        int active = number(first, "select sum(active) from customer");
        var threads = new ArrayList<Thread>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                var url = "jdbc:" + uris.get(i % uris.size());
                clients.add(new PagilaClient(i, url, month::get, this::report));
                threads.add(Thread.ofPlatform().start(clients.getLast()));
            }
            var migrations = migrations();
            for (int i = 0; i < migrations.size(); i++) {
                migrate(sessions.get(i % sessions.size()), migrations.get(i));
            }
            for (int i = 0; i < 4; i++) {
                rotate(sessions.get(i % sessions.size()), i % 2 == 0);
            }
        } finally {
            threads.forEach(Thread::interrupt);
            for (var thread : threads) {
                thread.join();
            }
        }

        assertThat(errors).isEmpty();
        assertThat(number(first, "select sum(active) from customer") - active)
                .isEqualTo(clients.stream().mapToInt(client -> client.visits.get()).sum());
        assertThat(
                        number(
                                first,
                                "select count(*) from payment where amount = "
                                        + PagilaClient.AMOUNT))
                .isEqualTo(clients.stream().mapToInt(client -> client.payments.get()).sum());
        checkKeysAndIndexes(first);
        for (var session : sessions) {
            session.close();
        }
    }

    private static void load(String uri, String file) throws IOException {
        try (var in = new GZIPInputStream(Files.newInputStream(PAGILA.resolve(file)))) {
            var psql = List.of("psql", "-Xq", "-v", "ON_ERROR_STOP=1", uri);
            var ran =
                    ExternalCommand.run(
                            psql, Map.of(), new String(in.readAllBytes(), UTF_8), PATIENCE);
            assertThat(ran.succeeded()).as(ran.err()).isTrue();
        }
    }

    private List<String> migrations() throws IOException {
        try (var in = requireNonNull(getClass().getResourceAsStream("/migration/pagila.sql"))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("--"))
                    .toList();
        }
    }

    /// Adds next month's partition, moves the clients to it, and removes the oldest partition.
    private void rotate(Connection session, boolean isConcurrent) {
        var next = "payment_p2022_%02d".formatted(month.get() + 1);
        var bounds =
                " for values from ('2022-%02d-01 00:00+00') to ('2022-%02d-01 00:00+00')"
                        .formatted(month.get() + 1, month.get() + 2);
        var oldest = "payment_p2022_%02d".formatted(month.get() - 6);
        if (isConcurrent) {
            migrate(session, "create table " + next + " (like payment including all)");
            migrate(session, "alter table payment attach partition " + next + bounds);
            migrate(session, "alter table payment detach partition " + oldest + " concurrently");
            // DROP TABLE would lock three referenced tables at once, and deadlock in PostgreSQL
            // too.
            for (var column : List.of("customer_id", "rental_id", "staff_id")) {
                migrate(
                        session,
                        "alter table %s drop constraint %1$s_%s_fkey".formatted(oldest, column));
            }
        } else {
            migrate(session, "create table " + next + " partition of payment" + bounds);
        }
        month.incrementAndGet();
        migrate(session, "drop table " + oldest);
    }

    /// Runs a migration, and waits until every client has worked with its result.
    private void migrate(Connection session, String text) {
        migration = text;
        System.out.printf("%tT %s%n", System.currentTimeMillis(), text);
        try {
            rows(session, text);
        } catch (SQLException e) {
            throw new AssertionError(text + " has failed; the clients' errors: " + errors, e);
        }
        for (var client : clients) {
            int goal = client.transactions.get() + 3;
            Await.until(
                    "the clients go on after " + text,
                    PATIENCE,
                    () -> client.transactions.get() >= goal);
        }
    }

    private void report(String error) {
        System.out.println(error);
        errors.add(error + ", at: " + migration);
    }

    private static void checkKeysAndIndexes(Connection session) throws SQLException {
        var orphanQueries = rows(session, ORPHAN_QUERIES);
        assertThat(orphanQueries).hasSizeGreaterThan(30);
        for (var query : orphanQueries) {
            assertThat(number(session, query)).as(query).isZero();
        }
        rows(session, "create extension amcheck");
        assertThat(rows(session, INDEX_CHECKS)).hasSizeGreaterThan(40);
    }

    private static int number(Connection session, String query) throws SQLException {
        return Integer.parseInt(rows(session, query).getFirst());
    }
}
