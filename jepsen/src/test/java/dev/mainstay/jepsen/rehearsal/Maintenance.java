package dev.mainstay.jepsen.rehearsal;

import static dev.mainstay.jepsen.rehearsal.Database.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.rehearsal.Timeline.Action;
import dev.mainstay.jepsen.rehearsal.Timeline.Effect;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.postgresql.PGConnection;

/// The operator's work on the data, by the manual's recipes: migrations, a bulk load and a dump. An
/// incident may cut any statement off, so each is written to be repeated. For one thread.
final class Maintenance {

    private static final int PRODUCTS = 100_000;
    private static final int BATCH = 5000;
    // What pg_dump says when its node has gone or has no leader. It prints no SQLSTATE.
    private static final Pattern LOST_NODE =
            Pattern.compile("connection|SSL|shutting down|leader|no result from server");

    private interface Work {
        void run(Connection connection) throws SQLException, IOException;
    }

    private final Sites sites;
    private final Subscriber subscriber;
    private final Shop shop;
    private final Timeline timeline;
    private final Random random;
    private final Path dumpFile;

    Maintenance(
            Sites sites,
            Subscriber subscriber,
            Shop shop,
            Timeline timeline,
            long seed,
            Path folder) {
        this.sites = sites;
        this.subscriber = subscriber;
        this.shop = shop;
        this.timeline = timeline;
        this.random = new Random(seed);
        this.dumpFile = folder.resolve("shop.dump");
    }

    /// Returns every kind of work once, in a seeded order. Rounds count from 1.
    List<Action> round(int round) {
        var steps = new ArrayList<Action>();
        steps.add(() -> timeline.step("add an index", Effect.LOCKS_TABLES, () -> addIndex(round)));
        steps.add(() -> timeline.step("add a column", Effect.LOCKS_TABLES, () -> addColumn(round)));
        steps.add(
                () -> timeline.step("change a type", Effect.LOCKS_TABLES, () -> changeType(round)));
        steps.add(() ->
                timeline.step("rotate partitions", Effect.LOCKS_TABLES, this::rotatePartitions));
        steps.add(() -> timeline.step("bulk load", Effect.NONE, () -> load(round)));
        steps.add(() -> timeline.step("dump", Effect.NONE, this::dump));
        Collections.shuffle(steps, random);
        return steps;
    }

    /// Builds an index of the partitioned table partition by partition, and drops the last one.
    private void addIndex(int round) throws Exception {
        var index = "by_city_" + round;
        var key =
                round % 2 == 0
                        ? "(placed) WHERE state = 'placed'"
                        : "((details ->> 'city'), amount)";
        migrate(index, "CREATE INDEX %s ON ONLY orders %s".formatted(index, key));
        for (var day = 0; day <= shop.today(); day++) {
            var part = index + "_" + day;
            var create = "CREATE INDEX CONCURRENTLY %s ON orders_%d %s".formatted(part, day, key);
            repeat(
                    part,
                    connection -> {
                        run(connection, "DROP INDEX CONCURRENTLY IF EXISTS " + part);
                        run(connection, create);
                    });
            migrate(part, "ALTER INDEX %s ATTACH PARTITION %s".formatted(index, part));
        }
        migrate("drop before " + index, "DROP INDEX IF EXISTS by_city_" + (round - 1));
    }

    private void addColumn(int round) throws Exception {
        var column = "note_" + round;
        var add =
                "ALTER TABLE orders ADD %s text NOT NULL DEFAULT 'round %d'"
                        .formatted(column, round);
        subscriber.shop().run(add);
        migrate(column, add);
        migrate(
                "check " + column,
                "ALTER TABLE orders ADD CONSTRAINT %1$s CHECK (%1$s <> '') NOT VALID"
                        .formatted(column));
        migrate("validate " + column, "ALTER TABLE orders VALIDATE CONSTRAINT " + column);
        var drop = "ALTER TABLE orders DROP note_" + (round - 1);
        migrateSubscriberLast("drop before " + column, drop, drop);
    }

    private void changeType(int round) throws Exception {
        var type = "numeric(%d,%d)".formatted(8 + round, 2 + round);
        subscriber
                .shop()
                .run(
                        "ALTER TABLE shipment ALTER value TYPE %1$s, ADD new_value %1$s"
                                .formatted(type));
        migrate(
                "add " + type,
                """
                ALTER TABLE shipment ADD new_value %s;
                CREATE FUNCTION copy_value() RETURNS trigger LANGUAGE plpgsql AS
                  'BEGIN NEW.new_value := NEW.value; RETURN NEW; END';
                CREATE TRIGGER copy_value BEFORE INSERT OR UPDATE ON shipment
                  FOR EACH ROW EXECUTE FUNCTION copy_value()\
                """
                        .formatted(type));
        // A restart of the leader skips many values of the sequence, so ranges of ids would be
        // empty.
        repeatWhileRows(
                "fill the column",
                "UPDATE shipment SET new_value = value WHERE order_id IN"
                        + " (SELECT order_id FROM shipment WHERE new_value IS NULL LIMIT "
                        + BATCH
                        + ") RETURNING 1");
        migrateSubscriberLast(
                "swap " + type,
                """
                DROP TRIGGER copy_value ON shipment; DROP FUNCTION copy_value();
                ALTER TABLE shipment DROP value; ALTER TABLE shipment RENAME new_value TO value\
                """,
                "ALTER TABLE shipment DROP new_value");
    }

    /// Begins a new day, and drops the visits of the day before yesterday.
    private void rotatePartitions() throws Exception {
        var day = shop.today() + 1;
        var create =
                """
                CREATE TABLE orders_%1$d (LIKE orders INCLUDING DEFAULTS INCLUDING CONSTRAINTS);
                ALTER TABLE orders ATTACH PARTITION orders_%1$d FOR VALUES FROM (%1$d) TO (%2$d);
                CREATE TABLE visit_%1$d PARTITION OF visit FOR VALUES FROM (%1$d) TO (%2$d)\
                """
                        .formatted(day, day + 1);
        subscriber.shop().run(create);
        migrate("day " + day, create);
        shop.beginNextDay();
        if (day >= 2) {
            var old = "visit_" + (day - 2);
            repeat(
                    "detach " + old,
                    connection -> {
                        var query =
                                "SELECT inhdetachpending FROM pg_inherits WHERE inhrelid ="
                                        + " ?::regclass";
                        for (var pending : run(connection, query, old)) {
                            var how = pending.equals("t") ? "FINALIZE" : "CONCURRENTLY";
                            run(
                                    connection,
                                    "ALTER TABLE visit DETACH PARTITION %s %s".formatted(old, how));
                        }
                    });
            migrateSubscriberLast("drop " + old, "DROP TABLE " + old, "DROP TABLE " + old);
        }
    }

    /// Loads a new edition of the products in one transaction, and deletes the old one in batches.
    private void load(int edition) throws Exception {
        var rows = new StringBuilder();
        for (var id = 0; id < PRODUCTS; id++) {
            rows.append(
                    "%d\t%d\tProduct %x\t%d.50\n"
                            .formatted(edition, id, random.nextLong(), id % 900));
        }
        once(
                "edition " + edition,
                connection -> {
                    var copy = connection.unwrap(PGConnection.class).getCopyAPI();
                    copy.copyIn("COPY product FROM STDIN", new StringReader(rows.toString()));
                    run(connection, "INSERT INTO edition VALUES (?, ?)", edition, PRODUCTS);
                });
        for (var id = 0; id < PRODUCTS; id += BATCH) {
            var low = id;
            var delete = "DELETE FROM product WHERE edition = ? AND id >= ? AND id < ?";
            repeat(
                    "delete products",
                    connection -> run(connection, delete, edition - 1, low, low + BATCH));
        }
    }

    /// Dumps the shop from a follower or a standby node, restores it into PostgreSQL, and checks it
    /// there.
    private void dump() throws Exception {
        var source = sites.conninfo() + " user=postgres target_session_attrs=prefer-standby";
        repeat("pg_dump", _ -> program("pg_dump", "-Fc", "-Z0", "-f", dumpFile.toString(), source));
        subscriber.shop().run("CREATE DATABASE dumped");
        var target =
                "host=127.0.0.1 port=%d user=postgres dbname=dumped".formatted(subscriber.port());
        program(
                "pg_restore",
                "-1",
                "--no-privileges",
                "--no-publications",
                "-d",
                target,
                dumpFile.toString());
        Files.delete(dumpFile);
        assertThat(subscriber.database("dumped").run(Database.script("invariants.sql")))
                .as("the dump")
                .isEmpty();
        subscriber.shop().run("DROP DATABASE dumped");
    }

    private static void program(String name, String... arguments) throws IOException, SQLException {
        var line = new ArrayList<>(List.of(PostgresServers.programs().resolve(name).toString()));
        line.addAll(List.of(arguments));
        var ran = ExternalCommand.run(line, Sites.PATIENCE);
        if (!ran.succeeded()) {
            throw new SQLException(
                    ran.err().replace('\n', ' '),
                    LOST_NODE.matcher(ran.err()).find() ? "08006" : "none");
        }
    }

    /// Migrates the primary, and the subscriber when that has all changes in the old form.
    void migrateSubscriberLast(String name, String onPrimary, String onSubscriber)
            throws Exception {
        migrate(name, onPrimary);
        subscriber.awaitMigration(name);
        subscriber.shop().run(onSubscriber);
    }

    void migrate(String name, String statements) throws Exception {
        once(name, connection -> run(connection, "SET LOCAL lock_timeout = '2s'; " + statements));
    }

    /// Runs a transaction as migration tools do: with a row that says that it has run.
    private void once(String name, Work work) throws Exception {
        repeat(
                name,
                connection -> {
                    connection.setAutoCommit(false);
                    var claim =
                            "INSERT INTO migration VALUES (?) ON CONFLICT DO NOTHING RETURNING 1";
                    if (!run(connection, claim, name).isEmpty()) {
                        work.run(connection);
                    }
                    connection.commit();
                });
    }

    private void repeatWhileRows(String name, String statement) throws Exception {
        repeat(
                name,
                connection -> {
                    var rows = 1;
                    while (rows > 0) {
                        rows = run(connection, statement).size();
                    }
                });
    }

    private void repeat(String name, Work work) throws Exception {
        var first = timeline.now();
        while (true) {
            var began = timeline.now();
            try (var connection = sites.shop().connect()) {
                work.run(connection);
                return;
            } catch (SQLException e) {
                var state = String.valueOf(e.getSQLState());
                var isTimeout = state.equals("55P03");
                timeline.failed(
                        "operator: " + name,
                        e,
                        began,
                        isTimeout ? "the migration's lock_timeout" : "",
                        false);
                // One incident after another may cut a long transaction off.
                var limit =
                        Math.max(first, timeline.lastDisturbance()) + Sites.PATIENCE.toSeconds();
                if (!(isTimeout || Timeline.RETRIED.contains(state)) || timeline.now() > limit) {
                    throw e;
                }
                Thread.sleep(1000);
            }
        }
    }
}
