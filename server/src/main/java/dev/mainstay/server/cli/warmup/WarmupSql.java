package dev.mainstay.server.cli.warmup;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The SQL load of the training run: a table, rows and queries, by the simple and the extended
/// protocol. Then it switches the leader, so that no node has to load that code while writers wait.
/// Errors are ignored.
final class WarmupSql {

    private static final int PROTOCOL = 3 << 16;
    private static final int SECONDS_MAX = 20;

    /// A driver's startup parameters: names and values in turn.
    private static final List<String> STARTUP =
            List.of(
                    "user",
                    "postgres",
                    "database",
                    "postgres",
                    "client_encoding",
                    "UTF8",
                    "DateStyle",
                    "ISO",
                    "TimeZone",
                    "Etc/UTC",
                    "options",
                    "-c ha.route=leader");

    private static final List<String> STATEMENTS =
            List.of(
                    "CREATE TABLE warmup (id int PRIMARY KEY, name text NOT NULL, price numeric,"
                            + " made timestamptz DEFAULT now())",
                    "CREATE INDEX ON warmup (name)",
                    "INSERT INTO warmup (id, name, price)"
                            + " SELECT n, 'item ' || n, n / 3.0 FROM generate_series(1, 200) n",
                    "BEGIN",
                    "UPDATE warmup SET price = price + 1 WHERE id = 7 RETURNING *",
                    "DELETE FROM warmup WHERE id > 190",
                    "COMMIT",
                    "SELECT a.name, count(*), sum(b.price) FROM warmup a JOIN warmup b"
                            + " ON a.id = b.id WHERE a.name LIKE 'item 1%' GROUP BY a.name"
                            + " HAVING count(*) > 0 ORDER BY 3 DESC LIMIT 5",
                    "SELECT c.relname, n.nspname FROM pg_catalog.pg_class c"
                            + " LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"
                            + " WHERE c.relkind IN ('r', 'v') ORDER BY 1, 2",
                    "EXPLAIN SELECT * FROM warmup WHERE id = 1",
                    "SHOW server_version");

    /// Statements that run through a change of leader in one session.
    private static final List<String> SWITCHOVER =
            List.of(
                    "SHOW transaction_read_only",
                    "CREATE TABLE warmup (n int)",
                    "INSERT INTO warmup VALUES (1)",
                    "SELECT ha.switchover()",
                    "INSERT INTO warmup VALUES (2)",
                    "SHOW ha.last_commit_lsn",
                    "SET ha.read_mode = bounded",
                    "SELECT n FROM warmup",
                    "DROP TABLE warmup");

    private final DataInputStream in;
    private final DataOutputStream out;

    private WarmupSql(Socket socket) throws IOException {
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(socket.getOutputStream());
    }

    static void run(String host, int port) throws IOException {
        try (var socket = new Socket(host, port)) {
            socket.setSoTimeout(SECONDS_MAX * 1_000);
            var client = new WarmupSql(socket);
            client.logIn();
            client.runSimple(STATEMENTS);
            for (int id = 0; id < 100; id++) {
                client.runPrepared("SELECT * FROM warmup WHERE id = $1::int", Integer.toString(id));
            }
            client.runPrepared("INSERT INTO warmup (id, name) VALUES ($1, '')", "0");
            client.runSimple(List.of("DROP TABLE warmup"));
            client.runSimple(SWITCHOVER);
        }
    }

    private void runSimple(List<String> statements) throws IOException {
        for (var statement : statements) {
            send('Q', statement, "");
            awaitReady();
        }
    }

    private void logIn() throws IOException {
        var said = (String.join("\0", STARTUP) + "\0\0").getBytes(StandardCharsets.US_ASCII);
        out.writeInt(said.length + 8);
        out.writeInt(PROTOCOL);
        out.write(said);
        awaitReady();
    }

    /// Sends Parse, Bind with one text value, Describe, Execute and Sync.
    private void runPrepared(String statement, String value) throws IOException {
        send('P', "", statement, "\0\0");
        var bind = new ByteArrayOutputStream();
        var fields = new DataOutputStream(bind);
        fields.write(new byte[] {0, 0, 0, 0, 0, 1});
        fields.writeInt(value.length());
        fields.writeBytes(value);
        fields.writeShort(0);
        send('B', bind.toByteArray());
        send('D', new byte[] {'P', 0});
        send('E', new byte[] {0, 0, 0, 0, 0});
        send('S', new byte[0]);
        awaitReady();
    }

    /// Sends a message of texts separated by zero bytes.
    private void send(char kind, String... texts) throws IOException {
        send(kind, String.join("\0", texts).getBytes(StandardCharsets.UTF_8));
    }

    private void send(char kind, byte[] body) throws IOException {
        out.writeByte(kind);
        out.writeInt(body.length + 4);
        out.write(body);
    }

    private void awaitReady() throws IOException {
        int kind;
        do {
            kind = in.readUnsignedByte();
            in.skipNBytes(in.readInt() - 4L);
        } while (kind != 'Z');
    }
}
