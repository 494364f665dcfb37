package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.Backends;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.Database;
import dev.mainstay.sql.txn.Isolation;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// The sessions of one node, and what they share. Any thread.
public final class Sessions implements Backends, AutoCloseable {

    /// A process id has the node's number above these bits.
    private static final int SEQUENCE_BITS = 20;

    private final Database database;
    private final Engine engine;
    private final CatalogStore catalog;
    private final int node;
    private final int limit;
    private final NotificationBroadcast broadcast;

    /// Begins anywhere, so that numbers from before a restart do not come again at once.
    private final AtomicInteger sequence =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(1 << SEQUENCE_BITS));

    /// Whether all temporary schemas of this node belong to sessions that are open.
    private volatile boolean isSwept;

    private final Map<Integer, Session> open = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor timer;
    private final long startMicros = SessionClock.micros();
    private final DatabaseCounters counters = new DatabaseCounters();
    private final LsnTimeline written = new LsnTimeline();

    /// @param node its number in the cluster, 0 to 2047
    /// @param limit how many sessions there may be
    public Sessions(Database database, CatalogStore catalog, Engine engine, int node, int limit) {
        this.database = database;
        this.broadcast = new NotificationBroadcast(database.store().feed());
        this.engine = engine;
        this.catalog = catalog;
        this.node = node;
        this.limit = limit;
        this.timer =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().name("sql-timer").daemon().factory());
        timer.setRemoveOnCancelPolicy(true);
    }

    /// The number of the node on which a session of this process id is.
    public static int nodeOf(int processId) {
        return processId >>> SEQUENCE_BITS;
    }

    public int node() {
        return node;
    }

    /// Opens a session for a user who has proven to be one. 53300 if there are too many.
    public Session open(Login login, SessionClient client) {
        if (open.size() >= limit) {
            throw new SqlException(
                    SqlState.TOO_MANY_CONNECTIONS, "sorry, too many clients already");
        }
        int role = login.role() != 0 ? login.role() : roleOf(login.user());
        while (true) {
            int number = sequence.incrementAndGet() & ((1 << SEQUENCE_BITS) - 1);
            int processId = node << SEQUENCE_BITS | number;
            if (number != 0 && !open.containsKey(processId)) {
                var session = new Session(new SessionContext(this, processId, login, role, client));
                open.put(processId, session);
                counters.sessions.increment();
                return session;
            }
        }
    }

    private int roleOf(String user) {
        var role = look().role(user);
        return role == null ? 0 : role.oid();
    }

    void forget(int processId) {
        open.remove(processId);
    }

    boolean has(int processId) {
        return open.containsKey(processId);
    }

    boolean isSwept() {
        return isSwept;
    }

    void setSwept() {
        isSwept = true;
    }

    /// Before a sign-on: waits for the roles and passwords that were changed elsewhere a moment
    /// ago. A node without a leader goes by what it has, as a PostgreSQL standby does.
    public void tryCatchUp() {
        database.store().tryCatchUp();
    }

    /// The catalog as a new transaction sees it, for those who have no session yet.
    public CatalogSnapshot look() {
        var transaction = database.begin(Isolation.READ_COMMITTED, true, 0);
        try {
            transaction.beginStatement(false);
            return new SessionCatalog(catalog).snapshot(transaction);
        } finally {
            database.rollback(transaction);
        }
    }

    Database database() {
        return database;
    }

    Engine engine() {
        return engine;
    }

    CatalogStore catalog() {
        return catalog;
    }

    DatabaseCounters counters() {
        return counters;
    }

    NotificationBroadcast broadcast() {
        return broadcast;
    }

    /// To be called often: locks are reclaimed from a new leader. A session that cannot have its
    /// advisory locks back is ended, as if its server had gone.
    public void renewLocks() {
        database.lockOwners().followLeader();
        open.values().forEach(Session::checkLocks);
    }

    /// To be called by one thread, when this node has begun or ceased to lead.
    public void followRole() {
        boolean leads = !database.store().isStandby();
        open.values().forEach(session -> session.followRole(leads));
    }

    /// To be called now and then, by one thread that may block; see [SessionWatchdog].
    public void oversee() {
        var present = List.copyOf(open.values());
        if (!present.isEmpty()) {
            var now = look();
            written.add(System.nanoTime(), database.store().lsn());
            present.forEach(session -> session.oversee(now));
        }
    }

    /// For the thread of [#oversee].
    LsnTimeline written() {
        return written;
    }

    /// What an integer parameter is for this node, in its own unit.
    public long setting(String name) {
        look();
        return SessionSettings.number(name, catalog.system());
    }

    /// How long open transactions may go on when this node stops.
    public Duration drainTimeout() {
        if (!open.isEmpty()) {
            try {
                look();
            } catch (SqlException _) {
                // Then what was known last counts.
            }
        }
        return Duration.ofMillis(SessionSettings.number("ha.drain_timeout", catalog.system()));
    }

    ScheduledThreadPoolExecutor timer() {
        return timer;
    }

    @Override
    public List<Activity> all() {
        return open.values().stream().map(Session::activity).toList();
    }

    /// All that are open now.
    Collection<Session> open() {
        return open.values();
    }

    /// How all sessions until now have spent their time.
    SessionActivity.Times times() {
        var times = counters.pastTimes();
        open.values().forEach(session -> session.addTo(times));
        return times;
    }

    /// Answers what another member asks of these sessions; see [Cluster#askSessions].
    public byte[] tell(byte[] question) {
        return SessionViews.tell(this, question);
    }

    @Override
    public List<Integer> blockers(int processId) {
        var session = open.get(processId);
        // Monitors ask for every session: only one that waits is worth a question to the leader.
        return session != null && !session.isWaitingForLock()
                ? List.of()
                : database.lockOwners().blockers(processId);
    }

    @Override
    public boolean cancel(int processId) {
        var session = open.get(processId);
        if (session != null) {
            session.cancel();
        }
        return session != null;
    }

    @Override
    public boolean terminate(int processId) {
        var session = open.get(processId);
        if (session != null) {
            counters.killedSessions.increment();
            session.terminate();
        }
        return session != null;
    }

    @Override
    public void forgetStatements() {
        counters.statements.clear();
    }

    /// Ends all sessions: the node stops.
    public void terminateAll() {
        open.values().forEach(Session::terminate);
    }

    @Override
    public long startMicros() {
        return startMicros;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        broadcast.close();
    }
}
