package dev.mainstay.client.jdbc;

import dev.mainstay.client.internal.Liveness;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGProperty;
import org.postgresql.core.SocketFactoryFactory;

/// A session on one node. pgjdbc connects and logs in, with all its options for TLS and passwords,
/// and this class then takes over the socket. Used by one thread at a time, except for
/// [#checkWait], [#cancel] and [#close].
final class NodeSession {

    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(Liveness.PROBE_MILLIS);

    /// The secret by which another session can fence this one.
    final byte[] id = Message.utf8(UUID.randomUUID().toString());

    final String address;

    /// The values of ParameterStatus. The map is replaced when one changes.
    Map<String, String> parameters = Map.of();

    /// The state that the node has, as of the time when the connection last used this session.
    Map<String, byte[]> state = Map.of();

    Members.Report report = Members.Report.NONE;

    /// The bytes of whole messages since the first report. Receipts count in the same way.
    long position;

    /// When the watchdog ends a wait; null for never.
    volatile @Nullable Deadline deadline;

    private final Options options;
    private final Members members;

    /// The unencrypted sockets, whose `close` never waits: that of the session, and those of cancel
    /// requests.
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    private volatile @Nullable Connection login;
    private volatile boolean isClosed;
    private Socket socket = new Socket();
    private InputStream in = InputStream.nullInputStream();
    private OutputStream out = OutputStream.nullOutputStream();
    private String mode = "FIRST";
    private int socketTimeoutMillis = -1;

    /// The message that is arriving, or its header. A timeout leaves it for the next read.
    private byte[] arriving = new byte[Message.HEADER];

    private int arrived;

    /// A wait begins with a read or a write, and outlasts timeouts.
    private volatile boolean isWaiting;

    private volatile long waitBeganNanos;

    /// Used by the watchdog only.
    private long aliveNanos = System.nanoTime();

    private NodeSession(String address, Options options, Members members) {
        this.address = address;
        this.options = options;
        this.members = members;
    }

    static NodeSession open(String address, Options options, Members members, Deadline deadline)
            throws SQLException {
        var session = new NodeSession(address, options, members);
        session.deadline = deadline;
        Watchdog.watch(session);
        try {
            session.logIn();
            session.deadline = null;
            return session;
        } catch (IOException e) {
            session.close();
            throw new SQLException("the connection to " + address + " was lost", "08006", e);
        } catch (SQLException | RuntimeException e) {
            session.close();
            throw e;
        }
    }

    private void logIn() throws SQLException, IOException {
        var properties = options.forAnyHost();
        var factory = SocketFactoryFactory.getSocketFactory(properties);
        beginWait();
        var opened =
                SocketHooks.connect(
                        options.url(List.of(address)),
                        properties,
                        () -> connect(adopt(factory.createSocket()), properties),
                        encrypted -> socket = login == null ? encrypted : socket);
        login = opened;
        parameters = Map.copyOf(opened.unwrap(PGConnection.class).getParameterStatuses());
        in = new BufferedInputStream(socket.getInputStream());
        out = new BufferedOutputStream(socket.getOutputStream());
        try {
            call(Message.failover('H', id));
        } catch (SQLException e) {
            if ("08P01".equals(e.getSQLState())) {
                throw new SQLException(
                        address + " is not the SQL port of a Mainstay node", "0A000", e);
            }
            throw e;
        }
    }

    /// Connects a socket to a named host, for which pgjdbc would wait on DNS without a limit. An
    /// application that has its own way to connect keeps it.
    private Socket connect(Socket created, Properties properties) throws IOException {
        var node = Liveness.ofSql(address).address();
        if (node.hasName()
                && PGProperty.SOCKET_FACTORY.getOrDefault(properties) == null
                && PGProperty.LOCAL_SOCKET_ADDRESS.getOrDefault(properties) == null
                && System.getProperty("socksProxyHost", "").isBlank()) {
            int millis = 1_000 * PGProperty.CONNECT_TIMEOUT.getIntNoCheck(properties);
            var end = deadline;
            created.connect(node.resolve(end == null ? millis : end.remainingMillis()), millis);
        }
        return created;
    }

    private Socket adopt(Socket created) throws IOException {
        sockets.removeIf(Socket::isClosed);
        sockets.add(created);
        if (login == null) {
            socket = created;
        }
        if (isClosed) {
            created.close();
        }
        return created;
    }

    /// Sends a message that the node answers with ReadyForQuery, and returns the fields of a
    /// receipt.
    List<byte[]> call(Message request) throws IOException, SQLException {
        queue(request);
        flush();
        List<byte[]> answer = List.of();
        for (var next = read(0); next.type() != 'Z'; next = read(0)) {
            if (next.type() == 'E') {
                throw new SQLException(next.errorField('M'), next.errorField('C'));
            }
            if (next.isFailover('V')) {
                // pgjdbc may have changed settings after the login.
                state = new HashMap<>(state);
                state.put(Message.text(next.fields().get(0)), next.fields().get(1));
            }
            answer = next.isFailover('R') ? next.fields() : answer;
        }
        return answer;
    }

    /// Gives the node a connection's state, in the order of the names, without waiting for it.
    void restore(Map<String, byte[]> wanted) throws IOException {
        var names = new TreeSet<>(state.keySet());
        names.addAll(wanted.keySet());
        for (var name : names) {
            var value = wanted.getOrDefault(name, new byte[0]);
            if (!Arrays.equals(value, state.get(name))) {
                queue(Message.failover('V', Message.utf8(name), value));
            }
        }
    }

    /// Like [#restore], but waits, and throws if the node refuses the state.
    void restoreAndWait(Map<String, byte[]> wanted, Deadline end) throws IOException, SQLException {
        restore(wanted);
        state = Map.copyOf(wanted);
        deadline = end;
        call(Message.of('S', new byte[0]));
        deadline = null;
    }

    /// Says what the next messages may do: FIRST, REPEATED or COMPARED.
    void setMode(String next) throws IOException {
        if (!next.equals(mode)) {
            mode = next;
            queue(Message.failover('M', Message.utf8(next)));
        }
    }

    void queue(Message message) throws IOException {
        write(message.bytes(), 0, message.bytes().length);
    }

    void write(byte[] bytes, int from, int length) throws IOException {
        beginWait();
        out.write(bytes, from, length);
        isWaiting = false;
    }

    void flush() throws IOException {
        beginWait();
        out.flush();
        isWaiting = false;
    }

    /// Returns the next message that is neither a report nor ParameterStatus.
    ///
    /// @param timeoutMillis 0 for none
    Message read(int timeoutMillis) throws IOException {
        while (true) {
            fill(timeoutMillis);
            int length = 1 + ByteBuffer.wrap(arriving).getInt(1);
            if (length < Message.HEADER) {
                throw new IOException("invalid message length");
            }
            if (length > arriving.length) {
                arriving = Arrays.copyOf(arriving, length);
                fill(timeoutMillis);
            }
            var message = new Message(arriving);
            arriving = new byte[Message.HEADER];
            arrived = 0;
            if (!absorb(message)) {
                return message;
            }
        }
    }

    /// Counts a message, and returns true if nobody else needs it.
    boolean absorb(Message message) {
        position = report.cluster().isEmpty() ? 0 : position + message.bytes().length;
        if (message.isFailover('N')) {
            boolean isLogin = report.cluster().isEmpty();
            report = Members.Report.of(message);
            members.learn(address, report, isLogin);
            return true;
        }
        if (message.type() == 'S') {
            parameters = new HashMap<>(parameters);
            parameters.put(message.strings().get(0), message.strings().get(1));
            return true;
        }
        return false;
    }

    private void fill(int timeoutMillis) throws IOException {
        if (timeoutMillis != socketTimeoutMillis) {
            socket.setSoTimeout(timeoutMillis);
            socketTimeoutMillis = timeoutMillis;
        }
        while (arrived < arriving.length) {
            beginWait();
            int count = in.read(arriving, arrived, arriving.length - arrived);
            isWaiting = false;
            if (count < 0) {
                throw new EOFException(address + " has closed the connection");
            }
            arrived += count;
        }
    }

    private void beginWait() {
        if (!isWaiting) {
            waitBeganNanos = System.nanoTime();
            isWaiting = true;
        }
    }

    /// Closes the session if it waits in vain. A silent node is left early only for one that
    /// answers, because otherwise the client's own network may be at fault.
    void checkWait() {
        long now = System.nanoTime();
        var end = deadline;
        if (isWaiting && end != null && end.hasPassed()) {
            close();
        }
        // Probes would not take the way of the application's own sockets.
        if (!isWaiting
                || now - waitBeganNanos < PROBE_NANOS
                || options.properties().containsKey("socketFactory")) {
            aliveNanos = now;
            return;
        }
        var own = Liveness.ofSql(address);
        own.probe();
        if (own.isAnswering()) {
            aliveNanos = now;
            return;
        }
        var all = members.addresses().stream().map(Liveness::ofSql).toList();
        all.forEach(Liveness::probe);
        boolean isLeft =
                own.isSilent()
                        && now - waitBeganNanos >= 2 * PROBE_NANOS
                        && all.stream().anyMatch(Liveness::isAnswering);
        if (isLeft || now - aliveNanos > options.failoverTimeout().toNanos()) {
            close();
        }
    }

    int processId() throws SQLException {
        return Objects.requireNonNull(login).unwrap(PGConnection.class).getBackendPID();
    }

    void cancel() {
        try {
            Objects.requireNonNull(login).unwrap(PGConnection.class).cancelQuery();
        } catch (SQLException e) {
            // The session has ended, and its statement with it.
        }
    }

    /// Closes an idle session in the way that the node expects.
    void terminate() {
        try {
            queue(Message.of('X', new byte[0]));
            flush();
        } catch (IOException e) {
            // The session has ended already.
        }
        close();
    }

    void close() {
        isClosed = true;
        Watchdog.forget(this);
        for (var one : sockets) {
            closeQuietly(one);
        }
        var opened = login;
        if (opened != null) {
            closeQuietly(opened);
        }
    }

    private static void closeQuietly(AutoCloseable closeable) {
        try {
            closeable.close();
        } catch (Exception e) {
            // Nothing more is read or written.
        }
    }
}
