package dev.mainstay.jepsen.rehearsal;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.IOException;
import java.sql.SQLException;

/// A PostgreSQL that subscribes to the shop, and lists the nodes of both sites.
final class Subscriber implements AutoCloseable {

    private final PostgresServers server;

    Subscriber() throws IOException {
        server =
                PostgresServers.start(
                        0, "wal_retrieve_retry_interval=1s", "wal_receiver_timeout=15s");
    }

    void subscribe(Sites sites) throws SQLException {
        shop().run(Database.script("tables.sql"));
        shop().run(
                        ("CREATE SUBSCRIPTION shop CONNECTION '%s user=consumer password=secret"
                                        + " sslmode=require target_session_attrs=read-write'"
                                        + " PUBLICATION shop, events")
                                .formatted(sites.conninfo()));
        await("SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel");
    }

    Database shop() {
        return database("postgres");
    }

    Database database(String name) {
        return new Database("127.0.0.1:%d/%s?sslmode=disable".formatted(port(), name));
    }

    int port() {
        return server.port(0);
    }

    /// Waits until the migration of that name has arrived, and with it all earlier commits.
    void awaitMigration(String name) {
        await("SELECT count(*) = 1 FROM migration WHERE name = '%s'".formatted(name));
    }

    private void await(String query) {
        Await.until(
                "the subscriber answers %s with true".formatted(query),
                Sites.PATIENCE,
                () -> shop().peek(query).equals("t"),
                () ->
                        shop().peek(
                                        "SELECT *, pg_read_file('../n0.log') FROM"
                                                + " pg_stat_subscription_stats"));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
