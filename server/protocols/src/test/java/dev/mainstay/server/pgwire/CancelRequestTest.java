package dev.mainstay.server.pgwire;

import static dev.mainstay.server.pgwire.Clients.answer;
import static dev.mainstay.server.pgwire.Clients.connect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.support.Await;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The versions of the protocol, their cancel keys, and requests that come at a bad moment.
class CancelRequestTest {

    private final Sessions sessions = DevServer.sessions(10);
    private final PgPort server = PgPort.open("127.0.0.1", 0, sessions, (_, _, _) -> {});

    CancelRequestTest() throws IOException {}

    @AfterEach
    void close() {
        server.close();
        sessions.close();
    }

    private static Socket open(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static void sendPacket(Socket socket, int code, byte[] body) throws IOException {
        var packet = ByteBuffer.allocate(8 + body.length);
        socket.getOutputStream()
                .write(packet.putInt(packet.capacity()).putInt(code).put(body).array());
    }

    private static void start(Socket socket, int minor, @Nullable String option)
            throws IOException {
        var parameters = "user\0postgres\0" + (option == null ? "" : option + "\0on\0") + "\0";
        sendPacket(socket, 3 << 16 | minor, parameters.getBytes(UTF_8));
    }

    private static void query(Socket socket, String sql) throws IOException {
        var text = (sql + "\0").getBytes(UTF_8);
        var message = ByteBuffer.allocate(5 + text.length).put((byte) 'Q').putInt(4 + text.length);
        socket.getOutputStream().write(message.put(text).array());
    }

    /// Returns the last message of each type, up to ReadyForQuery.
    private static Map<Character, byte[]> answers(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        var found = new HashMap<Character, byte[]>();
        while (!found.containsKey('Z')) {
            found.put((char) in.readUnsignedByte(), in.readNBytes(in.readInt() - 4));
        }
        return found;
    }

    private static void assertCancelled(Socket socket) throws IOException {
        assertThat(answers(socket).get('E')).asString(UTF_8).contains("57014");
    }

    /// Returns when the node has handled the request.
    private void cancel(byte[] keyData) throws IOException {
        try (var socket = open(server.port())) {
            sendPacket(socket, StartupPackets.CANCEL, keyData);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0,,,4",
        "1,,,4",
        "2,,,32",
        "3,,2,32",
        "9999,,2,32",
        "0,_pq_.x,0,4",
        "2,_pq_.x,2,32"
    })
    void theVersion_isNegotiated_andSetsTheLengthOfTheKey(
            int minor, @Nullable String option, @Nullable Integer negotiated, int keyBytes)
            throws IOException {
        try (var socket = open(server.port())) {
            start(socket, minor, option);
            var greeting = answers(socket);

            var answer = greeting.get('v');
            assertThat(
                            answer == null
                                    ? null
                                    : (Integer) (ByteBuffer.wrap(answer).getInt() - (3 << 16)))
                    .isEqualTo(negotiated);
            assertThat(greeting.get('K')).hasSize(Integer.BYTES + keyBytes);
        }
    }

    @Test
    void onlyTheWholeKey_cancels() throws Exception {
        try (var socket = open(server.port());
                var holder = connect(server)) {
            start(socket, 2, null);
            var key = Objects.requireNonNull(answers(socket).get('K'));
            var wrong = key.clone();
            wrong[wrong.length - 1]++;
            answer(holder, "select pg_advisory_lock(1), pg_advisory_lock(2)");

            query(socket, "select pg_advisory_lock(1)");
            for (int length : new int[] {4, 8, 35, 37, 300}) {
                cancel(Arrays.copyOf(key, length));
            }
            cancel(wrong);
            answer(holder, "select pg_advisory_unlock(1)");
            assertThat(answers(socket)).doesNotContainKey('E');

            query(socket, "select pg_advisory_lock(2)");
            Await.until(() ->
                    answer(holder, "select count(*) from pg_locks where not granted").equals("1"));
            cancel(key);
            assertCancelled(socket);
        }
    }

    @Test
    void aQueryThatWaitsForAThread_isCancelled_butNoLaterOne() throws Exception {
        var waiting = new LinkedBlockingQueue<Runnable>();
        try (var port = PgPort.unbound(sessions, waiting::add);
                var listener =
                        ServerSocketChannel.open()
                                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var socket = open(listener.socket().getLocalPort())) {
            port.adopt(listener.accept().socket());
            SqlThreads.execute("sql-session", waiting.take());
            start(socket, 2, null);
            int process =
                    ByteBuffer.wrap(Objects.requireNonNull(answers(socket).get('K'))).getInt();
            Await.until("the session has no thread", () -> port.threads() == 0);

            query(socket, "select 1");
            var resumption = waiting.take();
            sessions.cancel(process);
            SqlThreads.execute("sql-session", resumption);
            assertCancelled(socket);

            Await.until("the session has no thread", () -> port.threads() == 0);
            sessions.cancel(process);
            query(socket, "select 1");
            SqlThreads.execute("sql-session", waiting.take());
            assertThat(answers(socket)).containsKey('D');

            socket.shutdownOutput();
            Await.until(() -> {
                var next = waiting.poll();
                if (next != null) {
                    SqlThreads.execute("sql-session", next);
                }
                return sessions.open().isEmpty();
            });
        }
    }
}
