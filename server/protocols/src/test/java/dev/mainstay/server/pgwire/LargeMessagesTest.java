package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// Values that are received outside the message buffer, and sent in slices.
class LargeMessagesTest {

    /// Has an odd length, so that some slice would end within the surrogate pair.
    private static final String TEXT = "a\uD83D\uDE00\\\t\",\n\u00e4xy".repeat(150_000);

    private final byte[] bytes = new byte[1_200_000];
    private final PgPort server = DevServer.open(0);
    private final Connection connection =
            DriverManager.getConnection(
                    "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres"
                            .formatted(server.port()));

    LargeMessagesTest() throws IOException, SQLException {
        new Random(1).nextBytes(bytes);
        run("create table files (a int, content bytea, b text, body text, c int)");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
        server.close();
    }

    private void run(String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private void assertStored() throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("table files")) {
            assertThat(rows.next()).isTrue();
            assertThat(Arrays.mismatch(rows.getBytes(2), bytes)).isEqualTo(-1);
            assertThat(rows.getString(3)).isNull();
            assertThat(rows.getString(4).compareTo(TEXT)).isZero();
            assertThat(rows.getInt(5)).isEqualTo(7);
        }
    }

    @Test
    void largeValues_surviveParameters_andEveryFormatOfCopy() throws SQLException, IOException {
        try (var insert = connection.prepareStatement("insert into files values (1, ?, ?, ?, ?)")) {
            insert.setBytes(1, bytes);
            insert.setString(2, null);
            insert.setString(3, TEXT);
            insert.setInt(4, 7);
            insert.execute();
        }
        assertStored();
        var copy = connection.unwrap(PGConnection.class).getCopyAPI();
        for (var format : List.of("text", "csv", "binary")) {
            var dump = new ByteArrayOutputStream();
            copy.copyOut("copy files to stdout (format %s)".formatted(format), dump);
            run("truncate files");
            copy.copyIn(
                    "copy files from stdin (format %s)".formatted(format),
                    new ByteArrayInputStream(dump.toByteArray()));
            assertStored();
        }
        run("set bytea_output = escape");
        assertStored();
    }

    @Test
    void aValueAboveTheLimit_isRefused_andTheSessionGoesOn() throws SQLException {
        var endless =
                new InputStream() {
                    @Override
                    public int read() {
                        return 0;
                    }

                    @Override
                    public int read(byte[] into, int from, int length) {
                        return length;
                    }
                };
        try (var insert = connection.prepareStatement("insert into files values (1, ?)")) {
            insert.setBinaryStream(1, endless, (256 << 20) + 1);
            assertThatThrownBy(insert::execute)
                    .hasFieldOrPropertyWithValue("SQLState", "54000")
                    .hasMessageContaining("256 MB");
        }
        assertThatThrownBy(() -> run("insert into files (b) values (repeat('x', 268435457))"))
                .hasFieldOrPropertyWithValue("SQLState", "54000");
        run("select 1");
    }
}
