package dev.mainstay.jepsen.movein;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/// The source and the target of the moves of one test class.
abstract class MoveServers {
    static final Duration PATIENCE = Duration.ofMinutes(30);
    private static final Path PROGRAM =
            Path.of(System.getProperty("mainstay.home", ""), "bin/mainstay");

    @SuppressWarnings("NullAway.Init")
    static PostgresServers postgres;

    @SuppressWarnings("NullAway.Init")
    static MainstayCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        // The timer of authentication_timeout also ends a post_auth_delay.
        postgres =
                PostgresServers.start(
                        0,
                        "wal_level=logical",
                        "max_prepared_transactions=2",
                        "authentication_timeout=600");
        postgres.addLocale("ja_JP");
        cluster = MainstayCluster.startCalm(Integer.getInteger("nodes", 3));
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = postgres) {
            cluster.close();
        }
    }

    static void awaitOnServer(String condition) {
        await(postgres.port(0), "postgres", condition);
    }

    static void await(int port, String database, String condition) {
        Await.until(
                condition,
                Duration.ofMinutes(3),
                () -> {
                    try {
                        return query(port, database, condition).contains("t");
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                });
    }

    /// The move of one database, which the constructor creates on the source.
    static final class Move {
        private final String database;

        /// The role as which the command logs in to the source.
        String user = "postgres";

        Move(String database, String schema) throws SQLException {
            this(database, "", schema);
        }

        /// @param options those of CREATE DATABASE
        Move(String database, String options, String schema) throws SQLException {
            this.database = database;
            query(postgres.port(0), "postgres", "CREATE DATABASE " + database + " " + options);
            onSource(schema);
        }

        List<String> onSource(String sql) throws SQLException {
            return query(postgres.port(0), database, sql);
        }

        List<String> onTarget(String sql) throws SQLException {
            return query(cluster.sqlPort(0), database, sql);
        }

        void awaitOnTarget(String condition) {
            await(cluster.sqlPort(0), database, condition);
        }

        Connection connectToSource(String options) throws SQLException {
            return connect("127.0.0.1:" + postgres.port(0), database, options);
        }

        void openSourceToRead() throws SQLException {
            query(
                    postgres.port(0),
                    "postgres",
                    "ALTER DATABASE " + database + " ALLOW_CONNECTIONS true");
        }

        Process start(String... options) throws IOException {
            return new ProcessBuilder(line(options))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        }

        String succeeds(String... options) throws IOException {
            return run(0, options);
        }

        String fails(String... options) throws IOException {
            return run(1, options);
        }

        private List<String> line(String... options) {
            var source =
                    "postgresql://%s@127.0.0.1:%d/%s".formatted(user, postgres.port(0), database);
            var line =
                    new ArrayList<>(
                            List.of(PROGRAM.toAbsolutePath().toString(), "move-in", source));
            line.addAll(List.of("--to", "postgresql://postgres@" + nodes()));
            line.addAll(List.of(options));
            return line;
        }

        private String run(int exit, String... options) throws IOException {
            var ran = ExternalCommand.run(line(options), Map.of(), "", PATIENCE);
            var output = ran.out() + ran.err();
            assertThat(ran.exit()).as(output).isEqualTo(exit);
            return output;
        }
    }

    static String nodes() {
        return IntStream.range(0, cluster.size())
                .mapToObj(node -> "127.0.0.1:" + cluster.sqlPort(node))
                .collect(Collectors.joining(","));
    }

    static Connection connect(String hosts, String database, String options) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s/%s?user=postgres&preferQueryMode=simple%s"
                        .formatted(hosts, database, options));
    }

    /// Returns the first column of the first statement's rows, if it has any.
    static List<String> query(int port, String database, String sql) throws SQLException {
        try (var connection =
                connect("127.0.0.1:" + port, database, "&options=-c+ha.route=leader")) {
            return query(connection, sql);
        }
    }

    static List<String> query(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            var values = new ArrayList<String>();
            var rows = statement.execute(sql) ? statement.getResultSet() : null;
            while (rows != null && rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }
}
