package dev.mainstay.sql.session;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.log.ServerLog;
import dev.mainstay.sql.service.Backends;
import dev.mainstay.sql.service.MemberRequest.AboutSessions;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.session.admission.AdmissionControl;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.session.client.SessionClient;
import dev.mainstay.sql.session.load.LoadHistory;
import dev.mainstay.sql.session.notify.NotificationBroadcast;
import dev.mainstay.sql.session.statistics.DatabaseCounters;
import dev.mainstay.sql.session.statistics.NodeStatistics;
import dev.mainstay.sql.session.statistics.StatementTimes;
import dev.mainstay.sql.session.statistics.SubscriptionStatus;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The sessions of one node, and the state that they share. Thread-safe.
public final class Sessions implements Backends, AutoCloseable {

    private static final Duration LOGIN_WAIT = Duration.ofMillis(500);

    /// The wait of a login if [#areStandbysFresh]. An operator must still get into a node that
    /// lags.
    private static final Duration FRESH_LOGIN_WAIT = Duration.ofSeconds(4);

    /// A process id has the node's number above these bits.
    private static final int SEQUENCE_BITS = 20;

    private final TransactionManager transactions;
    private final Engine engine;
    private final CatalogStore catalog;
    private final int node;
    private final ConnectionSlots slots;
    private final NotificationBroadcast broadcast;

    /// Starts at random, so that process ids from before a restart are not reused at once.
    private final AtomicInteger sequence =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(1 << SEQUENCE_BITS));

    /// The databases in which all temporary schemas of this node belong to sessions that are open.
    final Set<Integer> swept = ConcurrentHashMap.newKeySet();

    private final Map<Integer, Session> open = new ConcurrentHashMap<>();

    /// The process ids of the sessions that hold advisory locks beyond their transactions.
    final Set<Integer> withAdvisoryLocks = ConcurrentHashMap.newKeySet();

    private final ScheduledExecutorService timer;
    private final AdmissionControl admission;
    private final long startMicros = SessionClock.micros();
    private final NodeStatistics statistics = new NodeStatistics();
    private final LoadHistory load = new LoadHistory(statistics.meter(), SessionClock::micros);
    public final StatementTimes statements = new StatementTimes();

    public final ServerLog log = new ServerLog();

    /// The status of this node's subscription workers, by process id.
    public final Map<Integer, SubscriptionStatus> subscriptions = new ConcurrentHashMap<>();

    private final LsnSamples written = new LsnSamples();

    /// Set by the thread that stops the node.
    private volatile boolean isStopping;

    final SnapshotEviction eviction = new SnapshotEviction();
    public final AnnouncedSwaps swaps = new AnnouncedSwaps();

    /// @param node the node's number in the cluster, 0 to 2047
    /// @param limit the default of `max_connections`
    public Sessions(
            TransactionManager transactions,
            CatalogStore catalog,
            Engine engine,
            int node,
            int limit) {
        this.transactions = transactions;
        this.broadcast = new NotificationBroadcast(transactions.store().feed());
        this.engine = engine;
        this.catalog = catalog;
        this.node = node;
        this.slots = new ConnectionSlots(limit, catalog::system);
        this.timer = Threads.platform("sql-timer").timer();
        this.admission = new AdmissionControl(Runtime.getRuntime().availableProcessors(), timer);
    }

    /// Returns the number of the node that runs the session with this process id.
    public static int nodeOf(int processId) {
        return processId >>> SEQUENCE_BITS;
    }

    public int node() {
        return node;
    }

    /// Opens a session for an authenticated user. Fails with 53300 if there are too many sessions,
    /// and with 3D000 if the database does not exist.
    public Session open(Login login, SessionClient client) {
        return open(login, client, ConnectionSlots.Kind.CLIENT);
    }

    private static boolean mayUseReserved(int oid, CatalogView catalog) {
        var role = catalog.role(oid);
        return role != null
                && new RolePrivileges(catalog, role)
                        .hasPrivilegesOf(BuiltInObjects.RESERVED_CONNECTIONS);
    }

    /// Returns the error for a user who is no superuser when only reserved connections are left.
    public static SqlException slotsReserved() {
        return new SqlException(
                SqlState.TOO_MANY_CONNECTIONS,
                "remaining connection slots are reserved for non-replication superuser"
                        + " connections");
    }

    /// Like [#open], for a replication connection.
    public Session openReplication(Login login, SessionClient client) {
        return open(login, client, ConnectionSlots.Kind.REPLICATION);
    }

    public Session open(Login login, SessionClient client, ConnectionSlots.Kind kind) {
        var now = currentCatalog();
        int role = login.role() != 0 ? login.role() : roleOf(login.user(), now);
        int oid = now.requireDatabase(login.database()).oid();
        while (true) {
            int number = sequence.incrementAndGet() & ((1 << SEQUENCE_BITS) - 1);
            int processId = node << SEQUENCE_BITS | number;
            if (number != 0 && !open.containsKey(processId)) {
                slots.take(processId, kind, login.isSuperuser(), () -> mayUseReserved(role, now));
                Session session;
                try {
                    session =
                            new Session(
                                    new SessionContext(this, processId, login, role, oid, client));
                } catch (RuntimeException | Error e) {
                    slots.release(processId);
                    throw e;
                }
                if (kind == ConnectionSlots.Kind.CLIENT) {
                    session.context().admission.enable();
                }
                open.put(processId, session);
                session.context().counters.sessions.increment();
                return session;
            }
        }
    }

    /// Counts the open sessions that pass a test, without those of the console and the node itself.
    public long countClients(Predicate<Session> test) {
        return open.values().stream()
                .filter(test.and(one -> slots.isTakenBy(one.processId())))
                .count();
    }

    private static int roleOf(String user, CatalogSnapshot catalog) {
        var role = catalog.role(user);
        return role == null ? 0 : role.oid();
    }

    void forget(int processId) {
        slots.release(processId);
        withAdvisoryLocks.remove(processId);
        open.remove(processId);
    }

    public @Nullable Session find(int processId) {
        return open.get(processId);
    }

    boolean has(int processId) {
        return open.containsKey(processId);
    }

    /// Waits briefly before a login for roles and passwords that were just changed on another node.
    /// A node without a leader uses what it has, as a PostgreSQL standby does.
    public void tryCatchUp() {
        transactions.store().tryCatchUp(areStandbysFresh() ? FRESH_LOGIN_WAIT : LOGIN_WAIT);
    }

    /// Returns whether a session on a follower sees every acknowledged commit by default. A standby
    /// cluster, and a node whose replay is paused or delayed, are behind on purpose.
    boolean areStandbysFresh() {
        var store = transactions.store();
        return "all".equalsIgnoreCase(systemValues().get("ha.read_leases"))
                && !store.isReadOnly()
                && store.replay().position() == null;
    }

    /// Returns this node's newest catalog of the first database, which also has the roles and the
    /// list of databases. This refreshes the settings of ALTER SYSTEM.
    public CatalogSnapshot currentCatalog() {
        return currentCatalog(BuiltInObjects.FIRST_DATABASE);
    }

    /// Returns this node's newest catalog of a database, outside of any session.
    public CatalogSnapshot currentCatalog(int databaseOid) {
        return new SessionCatalog(catalog).newest(transactions, databaseOid, Recency.STRICT);
    }

    public TransactionManager transactions() {
        return transactions;
    }

    public Engine engine() {
        return engine;
    }

    CatalogStore catalog() {
        return catalog;
    }

    public DatabaseCounters counters(int databaseOid) {
        return statistics.of(databaseOid);
    }

    public NodeStatistics statistics() {
        return statistics;
    }

    public LoadHistory load() {
        return load;
    }

    /// Returns `max_connections`.
    public int limit() {
        return slots.limit();
    }

    NotificationBroadcast broadcast() {
        return broadcast;
    }

    /// Reclaims locks from a new leader, and terminates sessions that have lost an advisory lock,
    /// as if their server had died. Must be called often.
    public void renewLocks() {
        transactions.lockOwners().followLeader();
        withAdvisoryLocks.stream()
                .map(open::get)
                .filter(one -> one != null && one.context().locks.mustEndSession())
                .forEach(Session::terminate);
    }

    /// Applies `ha.on_demote` to all sessions. Called by one thread when this node has begun or
    /// ceased to lead.
    public void followRole() {
        boolean leads = !transactions.store().isStandby();
        open.values().forEach(session -> session.followRole(leads));
    }

    /// Runs the [SessionWatchdog] on all sessions. Called periodically, by one thread that may
    /// block.
    public void runWatchdog() {
        written.add(System.nanoTime(), transactions.store().lsn());
        var present = List.copyOf(open.values());
        if (!present.isEmpty()) {
            var now = currentCatalog();
            present.forEach(session -> SessionWatchdog.check(session, now));
            forgetDroppedDatabases();
        }
    }

    /// Notes what each running statement waits for, for `ha.statement_waits`.
    ///
    /// @param millis the time since the last sample
    public void sampleWaits(double millis) {
        open.values()
                .forEach(session -> session.context().tracking.sample(session.activity, millis));
    }

    /// Returns whether `pg_stat_statements` is on.
    public boolean tracksStatements() {
        return catalog.tracksStatements();
    }

    /// Chooses the snapshots that [#runWatchdog] ends to free disk space, and returns how many it
    /// has added. Called by the same thread.
    ///
    /// @param now by [System#nanoTime]
    public int evictSnapshots(boolean isDiskShort, long now) {
        var taken = new ArrayList<Long>();
        for (var session : open.values()) {
            long age =
                    new SessionWatchdog(session.context())
                            .snapshotAgeNanos(session.context().replication);
            if (age > 0) {
                taken.add(System.nanoTime() - age);
            }
        }
        return eviction.step(isDiskShort, taken, written.ageNanos(0, now), now);
    }

    /// Returns the age beyond which [#evictSnapshots] lets no snapshot stay, or [Long#MAX_VALUE].
    public long snapshotAgeLimitNanos() {
        return eviction.limitNanos();
    }

    /// Frees what this node keeps for databases that are gone. A database that is created meanwhile
    /// loses at most its first counts.
    private void forgetDroppedDatabases() {
        var now = currentCatalog();
        IntPredicate exists = oid -> now.database(oid) != null;
        statistics.retain(exists);
        swept.removeIf(oid -> !exists.test(oid));
        catalog.retain(exists);
        engine.retain(exists, this::currentCatalog);
    }

    /// Only for the thread of [#runWatchdog].
    LsnSamples written() {
        return written;
    }

    /// Returns this node's value of an integer setting, in the setting's unit.
    public long setting(String name) {
        currentCatalog();
        return SettingRules.number(name, catalog.system());
    }

    /// Returns what ALTER SYSTEM has set, as of the last [#setting] or statement.
    public Map<String, String> systemValues() {
        return catalog.system();
    }

    /// Returns how long open transactions may continue when this node stops.
    public Duration drainTimeout() {
        if (!open.isEmpty()) {
            try {
                currentCatalog();
            } catch (SqlException _) {
                // The last known value applies.
            }
        }
        return Duration.ofMillis(SettingRules.number("ha.drain_timeout", catalog.system()));
    }

    public AdmissionControl admission() {
        return admission;
    }

    ScheduledExecutorService timer() {
        return timer;
    }

    public List<Activity> all() {
        return open.values().stream().map(session -> session.activity.now()).toList();
    }

    /// Returns the open sessions.
    public Collection<Session> open() {
        return open.values();
    }

    public List<Session> connectedTo(int databaseOid) {
        return open.values().stream().filter(one -> one.databaseOid() == databaseOid).toList();
    }

    /// Returns the total times of a database's sessions, open and closed.
    public DatabaseCounters.Times times(int databaseOid) {
        var times = counters(databaseOid).pastTimes();
        connectedTo(databaseOid).forEach(session -> session.activity.addTo(times));
        return times;
    }

    /// Answers a request about these sessions, from this member or another. Any thread.
    public List<Map<String, @Nullable Object>> answer(AboutSessions request) {
        return engine.answer(this, request);
    }

    @Override
    public List<Integer> blockers(int processId) {
        var session = open.get(processId);
        // Monitors ask this for every session, so only a waiting session is worth a request to the
        // leader.
        return session != null && session.context().waitsFor() == null
                ? List.of()
                : transactions.lockOwners().blockers(processId);
    }

    /// Cancels a session's statement. Returns false if there is no such session.
    public boolean cancel(int processId) {
        var session = open.get(processId);
        if (session != null) {
            session.cancel();
        }
        return session != null;
    }

    /// Terminates a session. Returns false if there is no such session.
    public boolean terminate(int processId) {
        var session = open.get(processId);
        if (session != null) {
            counters(session.databaseOid()).killedSessions.increment();
            session.terminate();
        }
        return session != null;
    }

    @Override
    public void resetStatementStatistics() {
        statements.clear();
    }

    /// Terminates all sessions, because the node stops.
    public void terminateAll() {
        isStopping = true;
        open.values().forEach(Session::terminate);
    }

    boolean isStopping() {
        return isStopping;
    }

    /// Throws 57P01 after [#terminateAll]. A background job that began another statement would wait
    /// for a leader, and keep the store open with its snapshot.
    public void requireRunning() {
        if (isStopping) {
            throw new SqlException(
                    SqlState.ADMIN_SHUTDOWN, "terminating connection due to administrator command");
        }
    }

    @Override
    public long startMicros() {
        return startMicros;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        admission.close();
        broadcast.close();
    }
}
