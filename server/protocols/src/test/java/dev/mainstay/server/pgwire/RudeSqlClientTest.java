package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.DiscardingClient;
import dev.mainstay.sql.session.startup.InternalSession;
import dev.mainstay.support.Await;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whatever a client sends or omits, it gets a clear error or a closed connection, and other
/// clients are still served.
class RudeSqlClientTest {

    private static final int LIMIT = 500;
    private static final int DEEP = 10_000;
    private static final int MILLION = 1_000_000;

    private static Sessions sessions;
    private static PgPort server;

    @BeforeAll
    static void open() throws IOException {
        sessions = DevServer.sessions(LIMIT);
        server = PgPort.open("127.0.0.1", 0, sessions, (_, _, _) -> {});
    }

    @AfterAll
    static void close() {
        server.close();
    }

    @AfterEach
    void othersAreServed() throws IOException {
        try (var other = new RawClient(server.port(), "postgres")) {
            assertThat(other.run("Q select 1")).contains("Row(1)");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '!',
            value = {
                "( ! 1 ! )",
                "( ! '' ! ''",
                "not ! true ! ''",
                "- ! 1 ! ''",
                "1 + ! 1 ! ''",
                "1, ! 1 ! ''",
                "case when true then ! 1 ! ' end'",
                "case when false then 1 else ! 1 ! ' end'",
                "array[ ! 1 ! ]",
                "row( ! 1 ! )",
                "abs( ! 1 ! )",
                "coalesce(1, ! 1 ! )",
                "(select ! 1 ! )",
                "exists (select ! 1 ! )",
                "1 in ( ! 1 ! )",
                "'' ! 1 ! ' union select 1'",
                "'' ! 1 ! '::text'",
                "'' ! 1 ! ' is null'"
            })
    void deepStatements_areAnsweredOrRefused(String before, String inside, String after)
            throws IOException {
        var text = (before + " ").repeat(DEEP) + inside + after.repeat(DEEP);

        assertThat(answer("select " + text)).containsAnyOf("Row(", "Error(54001 ", "Error(54011 ");
    }

    @ParameterizedTest
    @CsvSource({"[,1,],json", "[,1,],jsonb", "{\"a\":,1,},jsonb", "{,1,},int[]", "(,$,),jsonpath"})
    void deepValues_areAnsweredOrRefused(String before, String inside, String after, String type)
            throws IOException {
        var text = before.repeat(DEEP) + inside + after.repeat(DEEP);

        assertThat(answer("select '" + text + "'::" + type))
                .containsAnyOf("Error(54001 ", "Error(54000 ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '!',
            value = {
                "select length(' ! x ! ''')'",
                "select 1 as \" ! x ! \"",
                "select ! 9 ! ''",
                "select 0. ! 9 ! ''",
                "select 1 ! + ! 1",
                "select $ ! 1 ! ''",
                "select ! a. ! a",
                "select ! ' ' ! 1",
                "select 1 -- ! x ! ''",
                "select ! /* ! ''"
            })
    void statementsOfAMegabyte_areAnsweredOrRefused(String before, String inside, String after)
            throws IOException {
        assertThat(answer(before + inside.repeat(MILLION / inside.length()) + after))
                .containsAnyOf("Row(", "Error(42", "Error(22003 ", "Error(54001 ");
    }

    /// Sends valid messages whose bytes were changed or cut off.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void changedMessages_endWithAnErrorOrTheConnection(int seed) throws IOException {
        var random = new Random(seed);
        var valid = conversation();
        for (int i = 0; i < 50; i++) {
            var bytes = valid.clone();
            for (int changes = random.nextInt(4); changes >= 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            assertThat(exchange(bytes, random.nextInt(bytes.length) + 1)).doesNotContain("CXX");
        }
    }

    @Test
    void bytesThatAreNoText_areRefused() throws IOException {
        try (var client = new RawClient(server.port(), "postgres")) {
            for (var bytes : List.of("0xff", "0xc3", "0xeda080", "0xc0af", "0xf5808080")) {
                assertThat(client.run("P '' select $1::text | B '' '' " + bytes + " | E '' | S"))
                        .contains("Error(22021 invalid byte sequence for encoding \"UTF8\"");
            }
            assertThat(client.run("P '' select $1::text | B '' '' 0x6100 | E '' | S"))
                    .contains("Error(22021 invalid byte sequence for encoding \"UTF8\": 0x00");
        }
    }

    @Test
    void clientsThatNeverRead_holdUpNobody() throws IOException {
        var rude = new ArrayList<Socket>();
        for (int i = 0; i < 20; i++) {
            var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
            socket.getOutputStream()
                    .write(messages("select repeat('x', 1000) from generate_series(1, 1000000)"));
            rude.add(socket);
        }
        othersAreServed();
        for (var socket : rude) {
            socket.close();
        }
    }

    /// Runs more such statements than there are processors.
    @Test
    void statementsThatComputeForever_holdUpNobody() throws IOException {
        var busy = new ArrayList<Socket>();
        for (int i = Runtime.getRuntime().availableProcessors(); i >= 0; i--) {
            var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
            socket.getOutputStream()
                    .write(messages("select count(*) from generate_series(1, 1000000000000)"));
            busy.add(socket);
        }
        othersAreServed();
        try (var other = new RawClient(server.port(), "postgres")) {
            other.run(
                    "Q select pg_terminate_backend(pid) from pg_stat_activity"
                            + " where pid <> pg_backend_pid()");
        }
        for (var socket : busy) {
            socket.setSoTimeout(60_000);
            assertThat(read(socket)).contains("57P01");
            socket.close();
        }
    }

    @Test
    void idleConnections_haveALimit_thatIsSaid() throws IOException {
        var idle = new ArrayList<RawClient>();
        try {
            while (idle.size() < LIMIT) {
                idle.add(new RawClient(server.port(), "postgres"));
            }
            try (var late = new RawClient(server.port(), "postgres")) {
                assertThat(late.greeting().toString())
                        .contains("Error(FATAL 53300 sorry, too many clients already)");
            }
        } finally {
            idle.forEach(RawClient::close);
        }
    }

    @Test
    void aFullPool_leavesRoomForSuperusers_andForTheNodeItself() throws IOException {
        var idle = new ArrayList<RawClient>();
        try {
            idle.add(new RawClient(server.port(), "postgres"));
            idle.getFirst().run("Q create role pool login");
            Await.until("earlier sessions have ended", () -> sessions.all().size() == 1);
            while (idle.size() < LIMIT - 3) {
                idle.add(new RawClient(server.port(), "postgres", "pool"));
                assertThat(idle.getLast().greeting().toString()).doesNotContain("Error");
            }
            try (var late = new RawClient(server.port(), "postgres", "pool")) {
                assertThat(late.greeting().toString())
                        .contains(
                                "Error(FATAL 53300 remaining connection slots are reserved for"
                                        + " non-replication superuser connections)");
            }
            while (idle.size() < LIMIT) {
                idle.add(new RawClient(server.port(), "postgres"));
                assertThat(idle.getLast().run("Q select 42")).contains("42");
            }
            try (var internal = new InternalSession(sessions, new DiscardingClient(), Map.of())) {
                internal.query("create role by_the_node");
            }
            assertThat(sessions.currentCatalog().role("by_the_node")).isNotNull();
        } finally {
            idle.forEach(RawClient::close);
        }
    }

    @Test
    void connectionsThatNeverLogIn_lockNobodyOut() throws IOException {
        var silent = new ArrayList<Socket>();
        var login = messages("select 43");
        try (var slow = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            // This client has begun to log in, so it outlasts the silent ones that came later.
            slow.getOutputStream().write(login, 0, 1);
            while (silent.size() < 600) {
                silent.add(new Socket(InetAddress.getLoopbackAddress(), server.port()));
            }

            assertThat(answer("select 42")).contains("42");
            silent.getFirst().setSoTimeout(30_000);
            assertThat(silent.getFirst().getInputStream().read()).isEqualTo(-1);
            slow.getOutputStream().write(login, 1, login.length - 1);
            slow.shutdownOutput();
            assertThat(read(slow)).contains("SELECT 1");
        } finally {
            for (var socket : silent) {
                socket.close();
            }
        }
    }

    private static String answer(String statement) throws IOException {
        try (var client = new RawClient(server.port(), "postgres")) {
            return client.run("Q " + statement);
        }
    }

    /// Sends the first `length` bytes, and returns what the server sends until it closes the
    /// connection.
    private static String exchange(byte[] bytes, int length) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(bytes, 0, length);
            socket.shutdownOutput();
            return read(socket);
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            // The server closed the connection before it had read everything.
            return "";
        }
    }

    private static String read(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    private static byte[] conversation() throws IOException {
        var bytes = new ByteArrayOutputStream();
        bytes.write(messages("create temp table t (a int); copy t from stdin"));
        var out = new DataOutputStream(bytes);
        message(out, 'd', "1\n2\n");
        message(out, 'c', "");
        message(out, 'P', "name\0select $1::int + 1\0\0\1\0\0\0\27");
        message(out, 'B', "\0name\0\0\1\0\0\0\1\0\0\0\0011\0\0");
        message(out, 'D', "P\0");
        message(out, 'E', "\0\0\0\0\1");
        message(out, 'C', "Sname\0");
        message(out, 'H', "");
        message(out, 'S', "");
        message(out, 'X', "");
        return bytes.toByteArray();
    }

    /// Returns a startup packet and a statement.
    private static byte[] messages(String statement) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        var startup = "\0\3\0\0user\0postgres\0database\0postgres\0\0";
        out.writeInt(startup.length() + 4);
        out.writeBytes(startup);
        message(out, 'Q', statement + "\0");
        return bytes.toByteArray();
    }

    private static void message(DataOutputStream out, char type, String body) throws IOException {
        out.writeByte(type);
        out.writeInt(body.length() + 4);
        out.writeBytes(body);
    }
}
