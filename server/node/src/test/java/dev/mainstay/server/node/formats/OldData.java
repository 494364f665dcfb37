package dev.mainstay.server.node.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.node.Node;
import dev.mainstay.support.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.zip.ZipInputStream;

/// Runs today's node on a data directory of an earlier build.
final class OldData implements AutoCloseable {

    private final NodeConfig config;
    private Node node;

    /// @param format whose data it is; see `/formats`
    OldData(String format, Path directory) throws Exception {
        unpack("/formats/" + format + ".zip", directory);
        var settings =
                Map.of(
                        "node.name",
                        "n0",
                        "node.directory",
                        directory.toString(),
                        "listen.sql_port",
                        FreePorts.block(4),
                        "ha.history_retention",
                        "3650d",
                        "disk.reserve",
                        0);
        config = ConfigLoader.load(settings, directory);
        node = Node.start(config);
    }

    static void unpack(String archive, Path directory) throws IOException {
        try (var files = new ZipInputStream(OldData.class.getResourceAsStream(archive))) {
            for (var file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                var target = directory.resolve(file.getName());
                if (!file.isDirectory()) {
                    Files.createDirectories(target.getParent());
                    Files.copy(files, target);
                }
            }
        }
    }

    int grpcPort() {
        return config.listen().grpcPort();
    }

    int httpPort() {
        return config.listen().httpPort();
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres"
                        .formatted(config.listen().sqlPort()));
    }

    /// A line for each row, with `|` between the values.
    static List<String> ask(Connection connection, String sql) throws SQLException {
        var lines = new ArrayList<String>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                var line = new StringJoiner("|");
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    var value = rows.getString(i);
                    line.add(value == null ? "" : value);
                }
                lines.add(line.toString());
            }
        }
        return lines;
    }

    /// Checks that the cluster has none of the defaults of a new one.
    static void checkVersion(Connection connection) throws SQLException {
        var sql = "select current_setting('ha.postgres_version'), current_setting('ha.ddl_rules')";
        assertThat(ask(connection, sql)).containsExactly("15|auto");
    }

    void restart() throws Exception {
        node.close();
        node = Node.start(config);
    }

    @Override
    public void close() {
        node.close();
    }
}
