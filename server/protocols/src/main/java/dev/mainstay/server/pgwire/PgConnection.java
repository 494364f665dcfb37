package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.Tls;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.startup.SessionStartup;
import dev.mainstay.sql.setting.LogLevel;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client connection, from its startup packet to its end. PostgreSQL's counterpart is a
/// backend's `PostgresMain`.
///
/// A connection has one of the [dev.mainstay.sql.memory.SqlThreads] only while its client is busy.
/// When the client falls silent, the connection is *parked*: it gives up its thread and its
/// buffers, and a virtual thread waits for input. Whatever must wake a parked connection ends its
/// input, and then any free thread continues. So there is always exactly one thread that will end
/// the session.
final class PgConnection implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(PgConnection.class);

    private static final long AUTHENTICATION_NANOS = TimeUnit.SECONDS.toNanos(60);

    /// A terminated session waits this long for a client that does not read.
    private static final long ENDING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Duration THREAD_RETRY = Duration.ofMillis(100);

    private final Socket socket;
    private final PgPort port;
    private final Sessions sessions;
    private final ClientWaitTimer waiting = new ClientWaitTimer();
    private final ClientSocket incoming;
    private final MessageReader in;
    private final MessageWriter out;
    private final PgTls encryption;
    private final PgClient client;

    /// Guards the output. The connection's thread holds it except while it waits for the client.
    private final ReentrantLock writing = new ReentrantLock();

    /// The client's certificate chain. Volatile: read by the thread that checks revocations.
    private volatile X509Certificate @Nullable [] clientChain;

    private final long begun = System.nanoTime();

    /// Volatile, like the next field: other threads use them.
    private volatile boolean isAuthenticated;

    private volatile boolean isEnding;

    /// Guarded by `writing`, like the next field.
    private boolean isParked;

    /// Whether the port was asked for a session.
    private boolean hasLoggedIn;

    /// What the client has asked for, until it has a session.
    private @Nullable ClientLogin requested;

    /// Volatile: written by the connection's thread after authentication, read by the timer.
    private volatile @Nullable MessageLoop loop;

    /// When the timer last checked the client, or found no statement running.
    private long checked = begun;

    PgConnection(Socket socket, PgPort port, Sessions sessions, MessageBudget budget)
            throws IOException {
        this.socket = socket;
        this.port = port;
        this.sessions = sessions;
        this.incoming = new ClientSocket(socket);
        this.in = new MessageReader(incoming, budget, waiting);
        this.out = new MessageWriter(incoming, waiting);
        this.encryption = new PgTls(port.tls(), incoming, in);
        this.client = new PgClient(in, out, this::notifyLater, this::end, this::ifIdle);
    }

    /// Returns how long this connection has held reserved memory while its client is stalled, or 0.
    long stalledNanos() {
        return in.hasReservation() ? waiting.nanos() : 0;
    }

    boolean isAuthenticated() {
        return isAuthenticated;
    }

    /// What a thread does for the connection.
    private interface Work {

        /// Returns true if the connection is to be parked, and false if it ends.
        boolean run() throws IOException;
    }

    @Override
    public void run() {
        serve(this::startUp);
    }

    private void serve(Work work) {
        port.attach(this);
        writing.lock();
        isParked = false;
        try {
            converse(work);
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("a SQL client's connection ended: {}", e.toString());
        } catch (RuntimeException | Error e) {
            LOG.error("a SQL client's connection failed", e);
        } finally {
            if (!isParked) {
                close();
                in.close();
                port.forget(this);
            }
            writing.unlock();
        }
    }

    private void converse(Work work) throws IOException {
        try (Closeable _ = this::endSessionUnlessParked) {
            if (runLogged(work)) {
                park();
                return;
            }
        } catch (SqlException e) {
            var ended = client.session();
            if (ended != null) {
                ended.countFatal(e);
            }
            ErrorMessage.fatal(out, e, client.encoding());
            out.flush();
        }
        encryption.end();
    }

    /// Runs the work, and logs an error that ends the connection while the session still exists.
    private boolean runLogged(Work work) throws IOException {
        try {
            return work.run();
        } catch (SqlException e) {
            var session = client.session();
            if (session == null) {
                if (requested != null) {
                    throw requested.refuse(e);
                }
                RefusedLoginLog.write(sessions, clientAddress(), "", "", e);
                throw e;
            }
            session.context().log.error(LogLevel.FATAL, e);
            throw e;
        }
    }

    private InetSocketAddress clientAddress() {
        return new InetSocketAddress(socket.getInetAddress(), socket.getPort());
    }

    private void endSessionUnlessParked() {
        if (isParked || !hasLoggedIn) {
            return;
        }
        try (var session = client.session()) {
            if (session != null) {
                port.forget(session.processId());
            }
        } finally {
            port.endSession(this);
        }
    }

    private void park() {
        var parked = Objects.requireNonNull(loop);
        Objects.requireNonNull(client.session()).leaveThread();
        in.releaseBuffer();
        incoming.releaseInput();
        releaseOutput();
        int millis = parked.timeoutMillis(0);
        port.detach(this);
        Threads.virtual("sql-parked").start(() -> resumeAtInput(parked, millis));
        isParked = true;
    }

    private void releaseOutput() {
        out.releaseBuffer();
        incoming.releaseOutput();
    }

    private void resumeAtInput(MessageLoop parked, int millis) {
        try {
            incoming.awaitInput(millis);
        } catch (IOException e) {
            LOG.debug("an idle SQL client's connection ended: {}", e.toString());
            close();
        }
        while (!port.tryStart(() -> serve(parked::run))) {
            var _ = Deadline.in(THREAD_RETRY).park(THREAD_RETRY);
        }
    }

    private boolean startUp() throws IOException {
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        in.awaitFirstByte();
        port.beginLogin(this);
        switch (StartupPackets.read(in, out, encryption)) {
            case StartupPackets.Open open -> {
                return open(open).run();
            }
            case StartupPackets.Cancel cancel -> port.cancel(cancel.processId(), cancel.key());
            case null -> {}
        }
        return false;
    }

    private MessageLoop open(StartupPackets.Open startup) throws IOException {
        clientChain = encryption.clientChain();
        var server = new InetSocketAddress(socket.getLocalAddress(), socket.getLocalPort());
        var origin = new ClientLogin.Origin(clientAddress(), server, encryption.session());
        var steps = new ClientLogin(port, sessions, origin, startup.user(), startup.database());
        requested = steps;
        steps.begin(startup.parameters());
        var catalog = sessions.currentCatalog();
        var attempt = steps.client(catalog);
        var name = origin.certificateName();
        var rule = port.access().sqlRule(attempt);
        var role =
                new ClientAuthentication(
                                in,
                                out,
                                port.access(),
                                attempt,
                                catalog,
                                name,
                                encryption.endPoint())
                        .authenticate(rule);
        var login = steps.admitted(role, rule);
        in.allowLargeMessages();
        isAuthenticated = true;
        if (!acceptsAnyNode(startup)) {
            port.awaitLeader();
        }
        hasLoggedIn = true;
        var session = port.openSession(this, login, client, startup.isReplication());
        client.open(session, login);
        requested = null;
        if (startup.isReplication()) {
            new SessionStartup(session).beginReplication(role);
            client.allowStreams(new ReplicationStream(in, out, incoming, waiting, this::close));
        }
        new SessionStartup(session).begin(role, startup.parameters());
        session.context().log.connected();
        var key = CancelKey.random(startup.takesLongKey());
        port.remember(session.processId(), key);
        client.reportSettings(session);
        out.begin('K').putInt(session.processId()).put(key.bytes()).finish();
        client.ready(session);
        var opened =
                new MessageLoop(session, client, port, incoming, in, out, writing, () -> isEnding);
        loop = opened;
        return opened;
    }

    private static boolean acceptsAnyNode(StartupPackets.Open startup) {
        var parameters = startup.parameters();
        return parameters.containsKey("ha.read_mode") || parameters.containsKey("ha.route");
    }

    /// Closes the connection if authentication takes too long.
    void checkAuthenticationTimeout(long now) {
        if (!isAuthenticated && now - begun > AUTHENTICATION_NANOS) {
            close();
        }
    }

    /// Ends a running statement whose client is gone, checking as often as the session's
    /// `client_connection_check_interval` says. Called by the timer only; never blocks.
    void checkClient(long now) {
        var session = client.session();
        if (loop == null || session == null || !writing.isLocked()) {
            checked = now;
            return;
        }
        session.context().log.lockWaits.poll();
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
            Threads.virtual("sql-check")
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

    /// Sends notifications and changed settings to an idle client at once, on a new thread that may
    /// block until the client reads. Any thread.
    void notifyLater() {
        Threads.virtual("sql-notify").start(this::notifyNow);
    }

    private void notifyNow() {
        writing.lock();
        try {
            var session = client.session();
            if (session != null && session.state() == 'I' && !socket.isClosed()) {
                client.deliver(session);
                client.reportSettings(session);
                out.flush();
                if (isParked) {
                    releaseOutput();
                }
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
        Threads.virtual("sql-leave")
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
            incoming.close();
        } catch (IOException e) {
            LOG.debug("a SQL client's connection did not close: {}", e.toString());
        }
    }
}
