package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.JoinToken;
import dev.mainstay.server.security.Tls;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.session.Login;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.SessionStartup;
import dev.mainstay.sql.session.Sessions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client connection, from its startup packet to its end, on a thread of its own. PostgreSQL's
/// counterpart is a backend's `PostgresMain`.
final class PgConnection implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(PgConnection.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final long AUTHENTICATION_NANOS = TimeUnit.SECONDS.toNanos(60);

    /// A terminated session waits this long for a client that does not read.
    private static final long ENDING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Socket socket;
    private final PgPort port;
    private final Sessions sessions;
    private final ClientWaitTimer waiting = new ClientWaitTimer();
    private final MessageReader in;
    private final MessageWriter out;
    private final PgTls encryption;
    private final PgClient client;
    private final int key = RANDOM.nextInt();

    /// Guards the output. The connection's thread holds it except while it waits for the client.
    private final ReentrantLock writing = new ReentrantLock();

    /// The client's certificate chain. Volatile: read by the thread that checks revocations.
    private volatile X509Certificate @Nullable [] clientChain;

    private final long begun = System.nanoTime();

    /// Volatile, like the next field: other threads use them.
    private volatile boolean isAuthenticated;

    private volatile boolean isEnding;
    private long readTimeoutMillis;

    /// Volatile: written by the connection's thread after authentication, read by the timer.
    private volatile @Nullable ClientSocket admitted;

    /// When the timer last checked the client, or found no statement running.
    private long checked = begun;

    PgConnection(Socket socket, PgPort port, Sessions sessions, MessageBudget budget)
            throws IOException {
        this.socket = socket;
        this.port = port;
        this.sessions = sessions;
        this.in = new MessageReader(socket.getInputStream(), budget, waiting);
        this.out = new MessageWriter(socket.getOutputStream(), waiting);
        this.encryption = new PgTls(port.tls(), socket, in, out);
        this.client = new PgClient(in, out, this::notifyLater, this::end, this::ifIdle);
    }

    /// Returns how long this connection has held reserved memory while its client is stalled, or 0.
    long stalledNanos() {
        return in.hasReservation() ? waiting.nanos() : 0;
    }

    boolean isAuthenticated() {
        return isAuthenticated;
    }

    int key() {
        return key;
    }

    @Override
    public void run() {
        writing.lock();
        try (socket) {
            socket.setTcpNoDelay(true);
            socket.setKeepAlive(true);
            startUp();
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("a SQL client's connection ended: {}", e.toString());
        } catch (RuntimeException | Error e) {
            LOG.error("a SQL client's connection failed", e);
        } finally {
            writing.unlock();
            in.close();
            port.forget(this);
        }
    }

    private void startUp() throws IOException {
        try {
            switch (StartupPackets.read(in, out, encryption)) {
                case StartupPackets.Open open -> open(open);
                case StartupPackets.Cancel cancel -> port.cancel(cancel.processId(), cancel.key());
                case null -> {}
            }
        } catch (SqlException e) {
            ErrorMessage.fatal(out, e, client.encoding());
            out.flush();
        }
        encryption.end();
    }

    private void open(StartupPackets.Open startup) throws IOException {
        var address = socket.getInetAddress();
        if (!encryption.isOn() && port.wantsTls(address)) {
            throw new SqlException(
                            SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                            "connections from other machines must be encrypted")
                    .withHint("Connect with sslmode=require, or verify-full.");
        }
        port.awaitStart();
        if (wantsNewest(startup)) {
            sessions.tryCatchUp();
        }
        var catalog = sessions.currentCatalog();
        clientChain = encryption.clientChain();
        var attempt =
                new HbaRule.Client(
                        address,
                        encryption.isOn(),
                        startup.user(),
                        startup.database(),
                        name -> isMember(catalog, startup.user(), name));
        var name = JoinToken.isToken(clientChain) ? null : Tls.commonName(clientChain);
        var role =
                new ClientAuthentication(in, out, port.throttle(), name, encryption.endPoint())
                        .authenticate(attempt, port.rule(attempt), catalog);
        var login = login(startup, role, address);
        in.allowLargeMessages();
        var incoming = new ClientSocket(socket, in.source());
        in.continueWith(incoming);
        isAuthenticated = true;
        if (!acceptsAnyNode(startup)) {
            port.awaitLeader();
        }
        try (var session = port.openSession(this, login, client, startup.isReplication())) {
            client.open(session, login);
            if (startup.isReplication()) {
                new SessionStartup(session).beginReplication(role);
                client.allowStreams(new ReplicationStream(in, out, incoming, waiting, this::close));
            }
            new SessionStartup(session).begin(role, startup.parameters());
            port.remember(session.processId(), this);
            try {
                reportSettings(session);
                out.begin('K').putInt(session.processId()).putInt(key).finish();
                ready(session);
                admitted = incoming;
                new MessageLoop(session, incoming).run();
            } finally {
                port.forget(session.processId());
            }
        } finally {
            port.endSession(this);
        }
    }

    private static boolean wantsNewest(StartupPackets.Open startup) {
        var mode = startup.parameters().getOrDefault("ha.read_mode", "auto");
        return mode.equalsIgnoreCase("auto") || mode.equalsIgnoreCase("strict");
    }

    private static boolean acceptsAnyNode(StartupPackets.Open startup) {
        var parameters = startup.parameters();
        return parameters.containsKey("ha.read_mode") || parameters.containsKey("ha.route");
    }

    static boolean isMember(CatalogView catalog, String user, String of) {
        var role = catalog.role(user);
        var other = catalog.role(of);
        return role != null && other != null && RoleMemberships.isMember(catalog, role, other);
    }

    /// Closes the connection if authentication takes too long. A socket timeout is not used: once a
    /// socket has had one, every later read takes three system calls instead of one.
    void checkAuthenticationTimeout(long now) {
        if (!isAuthenticated && now - begun > AUTHENTICATION_NANOS) {
            close();
        }
    }

    /// Ends a running statement whose client is gone, checking as often as the session's
    /// `client_connection_check_interval` says. Called by the timer only; never blocks.
    void checkClient(long now) {
        var incoming = admitted;
        var session = client.session();
        if (incoming == null || session == null || !writing.isLocked()) {
            checked = now;
            return;
        }
        if (isEnding && waiting.nanos() > ENDING_NANOS) {
            close();
        }
        var stream = client.stream();
        if (stream != null && stream.isOpen()) {
            // A stream never becomes idle, so a shutdown would wait for it in vain.
            if (port.isDraining()) {
                session.terminate();
            }
            stream.checkStalled(now);
            return;
        }
        long millis = session.settings().number("client_connection_check_interval");
        if (millis > 0 && now - checked >= TimeUnit.MILLISECONDS.toNanos(millis)) {
            checked = now;
            Thread.ofVirtual()
                    .name("sql-check")
                    .start(() -> {
                        if (incoming.isGone()) {
                            session.terminate();
                        }
                    });
        }
    }

    /// Closes the connection if its client certificate is no longer trusted.
    void closeIfUntrusted(Tls tls) {
        var chain = clientChain;
        if (chain != null && !tls.isTrusted(chain)) {
            LOG.warn("ends a SQL client's connection: its certificate is taken no more");
            close();
        }
    }

    private Login login(StartupPackets.Open startup, Role role, InetAddress address) {
        return new Login(
                startup.user(),
                role.oid(),
                role.isSuperuser(),
                startup.database(),
                address.getHostAddress(),
                socket.getPort(),
                socket.getLocalAddress().getHostAddress(),
                socket.getLocalPort());
    }

    private void reportSettings(Session session) {
        session.settings()
                .report((name, value) -> {
                    if (name.equals("client_encoding")) {
                        client.setEncoding(value);
                    }
                    var encoding = client.encoding();
                    out.begin('S')
                            .put(encoding.encodeLossy(name))
                            .put(0)
                            .put(encoding.encodeLossy(value))
                            .put(0);
                    client.finish();
                });
    }

    private void ready(Session session) throws IOException {
        session.idle();
        if (session.state() == 'I') {
            deliver(session);
        }
        reportSettings(session);
        out.begin('Z').put(session.state()).finish();
        out.flush();
    }

    private void deliver(Session session) throws IOException {
        for (var next = session.context().inbox.poll();
                next != null;
                next = session.context().inbox.poll()) {
            out.begin('A')
                    .putInt(next.processId())
                    .put(client.encoding().encodeLossy(next.channel()))
                    .put(0)
                    .put(client.encoding().encodeLossy(next.payload()))
                    .put(0)
                    .finish();
        }
    }

    /// Sends notifications and changed settings to an idle client at once, on a new thread that may
    /// block until the client reads. Any thread.
    void notifyLater() {
        Thread.ofVirtual().name("sql-notify").start(this::notifyNow);
    }

    private void notifyNow() {
        writing.lock();
        try {
            var session = client.session();
            if (session != null && session.state() == 'I' && !socket.isClosed()) {
                deliver(session);
                reportSettings(session);
                out.flush();
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("a notification did not reach its client: {}", e.toString());
        } catch (RuntimeException | Error e) {
            LOG.error("a notification could not be sent, and its session ends", e);
            close();
        } finally {
            writing.unlock();
        }
    }

    /// Runs `work` if the session is idle. The lock is free only while the connection waits for the
    /// client, and after its end.
    private void ifIdle(Runnable work) {
        if (writing.tryLock()) {
            try {
                work.run();
            } catch (SqlException e) {
                LOG.debug("an idle session is looked after later", e);
            } catch (RuntimeException | Error e) {
                LOG.error("an idle session failed in a way that it should not, and ends", e);
                close();
            } finally {
                writing.unlock();
            }
        }
    }

    /// Ends the connection for a shutdown: now if it is idle, otherwise after its transaction.
    void endWhenIdle() {
        Thread.ofVirtual()
                .name("sql-leave")
                .start(() -> {
                    // Free only while the connection waits for the client.
                    writing.lock();
                    try {
                        var session = client.session();
                        if (session == null || session.state() == 'I') {
                            end();
                        }
                    } finally {
                        writing.unlock();
                    }
                });
    }

    /// Makes the connection's thread end the session. Any thread.
    private void end() {
        isEnding = true;
        try {
            socket.shutdownInput();
        } catch (IOException e) {
            LOG.debug("a SQL client was gone already: {}", e.toString());
        }
    }

    /// Closes the socket, even if the client is not reading. Any thread.
    void close() {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("a SQL client's connection did not close: {}", e.toString());
        }
    }

    /// The loop over the messages of an authenticated client.
    private final class MessageLoop {

        private final Session session;
        private final MessageDispatcher messages;
        private final ClientSocket incoming;

        /// After an error, all messages up to the next Sync are skipped.
        private boolean isSkipping;

        private MessageLoop(Session session, ClientSocket incoming) {
            this.incoming = incoming;
            this.session = session;
            this.messages = new MessageDispatcher(session, client, in, out);
        }

        private void run() throws IOException {
            while (true) {
                if (port.isDraining() && session.state() == 'I' && !in.hasMore()) {
                    throw ending();
                }
                int type;
                try {
                    type = next();
                } catch (SqlException e) {
                    fail(in.type(), e);
                    continue;
                } catch (SocketTimeoutException e) {
                    throw idleTimeout();
                }
                if (isEnding) {
                    throw ending();
                }
                if (type == -1 || type == 'X') {
                    return;
                }
                handle(type);
            }
        }

        /// Reads the next message. Other threads may write while this one waits.
        private int next() throws IOException {
            if (in.hasMore()) {
                return in.readMessage();
            }
            long wanted = session.idleTimeoutMillis();
            if (wanted != readTimeoutMillis) {
                readTimeoutMillis = wanted;
                incoming.setTimeout((int) wanted);
            }
            incoming.applyKeepalives(session.settings());
            writing.unlock();
            try {
                return in.readMessage();
            } finally {
                writing.lock();
            }
        }

        private void handle(int type) throws IOException {
            if (isSkipping && type != 'S') {
                return;
            }
            try {
                if (messages.handle(type)) {
                    isSkipping = false;
                    ready(session);
                }
            } catch (SqlException e) {
                fail(type, e);
            } catch (StackOverflowError | OutOfMemoryError e) {
                fail(type, SqlException.of(e));
            } catch (MessageDispatcher.UnknownMessageException e) {
                throw e.error();
            } catch (UncheckedIOException e) {
                throw e.getCause();
            } catch (RuntimeException | AssertionError e) {
                LOG.error("a statement failed in a way that it should not", e);
                fail(type, SqlException.of(e));
            }
        }

        private void fail(int type, SqlException error) throws IOException {
            if (isEnding) {
                // A shutdown error gives the reason; any other is only how the statement was
                // stopped.
                throw error.state() == SqlState.ADMIN_SHUTDOWN ? error : ending();
            }
            var explained = session.fail(error);
            ErrorMessage.error(out, explained, client.encoding());
            if (client.isOutOfSync()) {
                throw SqlErrors.protocolViolation(
                        "terminating connection because protocol synchronization was lost");
            }
            if (MessageDispatcher.needsReadyForQuery(type)) {
                isSkipping = false;
                ready(session);
            } else {
                isSkipping = true;
            }
        }

        private SqlException ending() {
            var eviction = session.context().interrupts.eviction();
            if (eviction != null) {
                return eviction;
            }
            return StatementErrors.terminated();
        }

        private SqlException idleTimeout() {
            return session.state() == 'I'
                    ? new SqlException(
                            SqlState.IDLE_SESSION_TIMEOUT,
                            "terminating connection due to idle-session timeout")
                    : new SqlException(
                            SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
                            "terminating connection due to idle-in-transaction timeout");
        }
    }
}
