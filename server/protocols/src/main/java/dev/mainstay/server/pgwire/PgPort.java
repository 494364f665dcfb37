package dev.mainstay.server.pgwire;

import dev.mainstay.consensus.ThrottledWarnings;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.Tls;
import dev.mainstay.server.telemetry.FileHandles;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.session.client.SessionClient;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Listens for PostgreSQL clients and starts a [PgConnection] for each, like PostgreSQL's
/// postmaster.
public final class PgPort implements AutoCloseable {

    /// Cancels a session of another node, by its process id and secret key.
    @FunctionalInterface
    public interface RemoteCancel {
        void cancel(int node, int processId, CancelKey key);
    }

    private static final Logger LOG = LoggerFactory.getLogger(PgPort.class);
    private static final int BACKLOG = 4096;

    private static final int CHECKED_PER_CALL = 128;
    private static final int SKIPPED_CHECKS_MAX = 10;

    /// See [PendingConnections].
    private static final int PENDING_MAX = 500;

    private static final Duration PENDING_GRACE = Duration.ofSeconds(3);

    /// In a storm of logins with TLS and passwords, all of them are slow.
    private static final Duration LOGIN_GRACE = Duration.ofSeconds(20);

    /// How many connections are accepted for superusers when file handles are short.
    private static final int SPARE_MAX = 8;

    /// How much of the heap the large messages of all connections may take.
    private static final long MESSAGES_MAX = Runtime.getRuntime().maxMemory() * 2 / 5;

    /// How long a client must stall before it may be evicted. A healthy one takes milliseconds.
    private static final long IDLE_NANOS = 5_000_000_000L;

    private static final Duration TERMINATE_TIMEOUT = Duration.ofSeconds(3);

    private final ServerSocket server;
    private final Sessions sessions;
    private final RemoteCancel remoteCancel;
    private final AuthConfig auth;
    private final MessageBudget budget = new MessageBudget(MESSAGES_MAX, this::evictStalled);
    private final Set<PgConnection> connections = ConcurrentHashMap.newKeySet();

    /// The connections that are not parked.
    private final Set<PgConnection> attached = ConcurrentHashMap.newKeySet();

    /// Belongs to the caller of [#checkClients].
    private int skippedChecks;

    private final Executor threads;
    private final ThrottledWarnings warnings = new ThrottledWarnings();
    private final ClientJournal journal = new ClientJournal(System.nanoTime());
    private final Map<Integer, CancelKey> cancelKeys = new ConcurrentHashMap<>();
    private final PendingConnections pending = new PendingConnections(PENDING_MAX, PENDING_GRACE);

    /// The connections that were accepted although file handles were short, the oldest first.
    private final Queue<PgConnection> spare = new ConcurrentLinkedQueue<>();

    /// Volatile: set by the thread that stops the node.
    private volatile boolean isDraining;

    private volatile BooleanSupplier startWait = () -> false;
    private volatile Runnable leaderWait = () -> {};

    /// Volatile: set by the thread that starts the node.
    private volatile BooleanSupplier otherEviction = () -> false;

    private PgPort(
            ServerSocket server,
            Sessions sessions,
            RemoteCancel remoteCancel,
            AuthConfig auth,
            Executor threads) {
        this.threads = threads;
        this.server = server;
        this.auth = auth;
        this.sessions = sessions;
        this.remoteCancel = remoteCancel;
    }

    /// Opens the port; 0 takes a free one. The caller closes it.
    public static PgPort open(String host, int port, Sessions sessions, RemoteCancel remoteCancel)
            throws IOException {
        return open(host, port, sessions, remoteCancel, AuthConfig.PLAIN);
    }

    /// How clients are authenticated.
    ///
    /// @param needsTls the addresses whose clients must use TLS
    public record AuthConfig(AccessControl access, Predicate<InetAddress> needsTls) {
        static final AuthConfig PLAIN =
                new AuthConfig(AccessControl.of(Authenticators.LOCAL), _ -> false);
    }

    public static PgPort open(
            String host, int port, Sessions sessions, RemoteCancel remoteCancel, AuthConfig auth)
            throws IOException {
        var server = ServerSocketChannel.open().socket();
        try {
            server.setReuseAddress(true);
            server.bind(new InetSocketAddress(host, port), BACKLOG);
        } catch (IOException e) {
            server.close();
            throw e;
        }
        var opened =
                new PgPort(
                        server,
                        sessions,
                        remoteCancel,
                        auth,
                        work -> SqlThreads.execute("sql-session", work));
        sessions.log.sendTo(opened.journal::write);
        Threads.platform("sql-accept").start(opened::accept);
        return opened;
    }

    /// Returns a port that does not listen, and serves only the sockets that it [#adopt]s.
    ///
    /// @param threads runs the work of connections on [SqlThreads]
    public static PgPort unbound(Sessions sessions, Executor threads) throws IOException {
        return new PgPort(new ServerSocket(), sessions, (_, _, _) -> {}, AuthConfig.PLAIN, threads);
    }

    /// Takes over a connected socket.
    public void adopt(Socket socket) throws IOException {
        serve(new PgConnection(socket, this, sessions, budget));
    }

    public int port() {
        return server.getLocalPort();
    }

    private void accept() throws InterruptedException {
        while (!server.isClosed()) {
            try {
                var socket = server.accept();
                pending.awaitRoom();
                if (FileHandles.OF_PROCESS.admitsClient()) {
                    serve(new PgConnection(socket, this, sessions, budget));
                } else if (makeSpareRoom()) {
                    var connection = new PgConnection(socket, this, sessions, budget);
                    spare.add(connection);
                    serve(connection);
                } else {
                    socket.close();
                }
            } catch (IOException e) {
                if (!server.isClosed() && warnings.isDue()) {
                    LOG.warn("a SQL client could not connect: {}", e.toString());
                }
                // Without a free file descriptor, the next call would fail at once too.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
    }

    /// Returns whether a spare connection is free, after closing one that has not logged in.
    private boolean makeSpareRoom() {
        if (spare.size() >= SPARE_MAX) {
            spare.stream()
                    .filter(one -> !one.isAuthenticated())
                    .findFirst()
                    .ifPresent(oldest -> {
                        oldest.close();
                        spare.remove(oldest);
                    });
        }
        return spare.size() < SPARE_MAX;
    }

    /// Notes that a client has sent its first byte.
    void beginLogin(PgConnection connection) {
        pending.extend(connection, LOGIN_GRACE);
    }

    /// Opens the session of an authenticated connection, which calls [#endSession] afterwards.
    Session openSession(
            PgConnection connection, Login login, SessionClient client, boolean isReplication) {
        if ((isReplication || !login.isSuperuser()) && spare.contains(connection)) {
            throw Sessions.slotsReserved().withDetail("The node is short of file handles.");
        }
        var session =
                isReplication
                        ? sessions.openReplication(login, client)
                        : sessions.open(login, client);
        pending.remove(connection);
        return session;
    }

    void endSession(PgConnection connection) {
        pending.add(connection);
    }

    private void serve(PgConnection connection) {
        connections.add(connection);
        pending.add(connection);
        if (!tryStart(connection)) {
            connection.close();
            forget(connection);
        }
    }

    /// Gives a connection's work a thread. Returns false if the system has none left, which is
    /// temporary and must not halt the node.
    public boolean tryStart(Runnable work) {
        try {
            threads.execute(work);
            return true;
        } catch (SqlException e) {
            if (warnings.isDue()) {
                LOG.warn("has no thread for a SQL client: {}", e.toString());
            }
            return false;
        }
    }

    void attach(PgConnection connection) {
        attached.add(connection);
        if (attached.size() > FutexHash.THREADS_MAX) {
            FutexHash.enlarge();
        }
    }

    void detach(PgConnection connection) {
        attached.remove(connection);
    }

    /// Returns how many connections have a thread.
    public int threads() {
        return attached.size();
    }

    public MessageBudget budget() {
        return budget;
    }

    /// Lets the [#budget] evict the stalled clients of another protocol too.
    public void shareBudget(BooleanSupplier eviction) {
        otherEviction = eviction;
    }

    /// Closes the connection that has held reserved memory longest for a stalled client.
    private boolean evictStalled() {
        PgConnection longest = null;
        long nanos = IDLE_NANOS;
        for (var connection : connections) {
            long idle = connection.stalledNanos();
            if (idle > nanos) {
                nanos = idle;
                longest = connection;
            }
        }
        if (longest == null) {
            return otherEviction.getAsBoolean();
        }
        LOG.warn("ends the connection of a SQL client that neither sends nor reads");
        longest.close();
        return true;
    }

    void forget(PgConnection connection) {
        attached.remove(connection);
        pending.remove(connection);
        spare.remove(connection);
        connections.remove(connection);
    }

    /// Sets what new connections wait for. Called right after opening.
    ///
    /// @param startWait runs before authentication, and may refuse the connection
    /// @param leaderWait runs before the client learns whether this node leads
    public void setConnectionWaits(BooleanSupplier startWait, Runnable leaderWait) {
        this.startWait = startWait;
        this.leaderWait = leaderWait;
    }

    /// Returns whether the node admits the client although it has not caught up.
    boolean awaitStart() {
        return startWait.getAsBoolean();
    }

    void awaitLeader() {
        leaderWait.run();
    }

    public AccessControl access() {
        return auth.access;
    }

    /// Closes connections whose client certificate is no longer trusted. Called periodically.
    public void closeUntrusted() {
        var tls = tls();
        if (tls != null) {
            connections.forEach(connection -> connection.closeIfUntrusted(tls));
        }
    }

    @Nullable Tls tls() {
        return auth.access.tls();
    }

    boolean wantsTls(InetAddress address) {
        return auth.needsTls.test(address);
    }

    void remember(int processId, CancelKey key) {
        cancelKeys.put(processId, key);
    }

    void forget(int processId) {
        cancelKeys.remove(processId);
    }

    /// Handles a CancelRequest. There is no response, whether or not the key is right.
    void cancel(int processId, CancelKey key) {
        int node = Sessions.nodeOf(processId);
        if (node != sessions.node()) {
            remoteCancel.cancel(node, processId, key);
            return;
        }
        var known = cancelKeys.get(processId);
        if (known != null && known.matches(key)) {
            sessions.cancel(processId);
        }
    }

    /// See [Sessions#renewLocks].
    public void renewLocks() {
        sessions.renewLocks();
    }

    /// Ends connections whose clients are too slow to authenticate, or are gone. Called
    /// periodically.
    ///
    /// @param now by [System#nanoTime]
    public void checkClients(long now) {
        journal.reportOmitted(now);
        // Many connections are checked less often, so that their number does not raise the cost.
        if (++skippedChecks <= Math.min(attached.size() / CHECKED_PER_CALL, SKIPPED_CHECKS_MAX)) {
            return;
        }
        skippedChecks = 0;
        for (var connection : attached) {
            connection.checkAuthenticationTimeout(now);
            connection.checkClient(now);
        }
    }

    /// Tells idle clients whether this node leads now. Busy clients learn it after their statement.
    public void announceRole() {
        sessions.followRole();
        connections.forEach(PgConnection::notifyLater);
    }

    boolean isDraining() {
        return isDraining;
    }

    /// Stops accepting connections, and waits up to the timeout for clients to finish their
    /// transactions.
    public void drain(Duration timeout) {
        isDraining = true;
        closeServer();
        connections.forEach(PgConnection::endWhenIdle);
        awaitNoConnections(timeout);
    }

    private void closeServer() {
        try {
            server.close();
        } catch (IOException e) {
            LOG.debug("the SQL port did not close: {}", e.toString());
        }
    }

    private void awaitNoConnections(Duration timeout) {
        try {
            var _ = Deadline.in(timeout).await(Duration.ofMillis(5), connections::isEmpty);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Terminates all sessions, and gives their clients a moment to read the error.
    @Override
    public void close() {
        closeServer();
        sessions.terminateAll();
        awaitNoConnections(TERMINATE_TIMEOUT);
        connections.forEach(PgConnection::close);
    }
}
