package dev.mainstay.server;

import com.typesafe.config.ConfigFactory;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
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
                        freePorts(),
                        "ha.history_retention",
                        "3650d",
                        "disk.reserve",
                        0);
        config = ConfigLoader.load(ConfigFactory.parseMap(settings), directory);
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

    /// Returns the first of four consecutive free ports, below the ephemeral range.
    private static int freePorts() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(27_000, 31_000);
            if (isFree(port) && isFree(port + 1) && isFree(port + 2) && isFree(port + 3)) {
                return port;
            }
        }
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException e) {
            return false;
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

    void restart() throws Exception {
        node.close();
        node = Node.start(config);
    }

    @Override
    public void close() {
        node.close();
    }
}
