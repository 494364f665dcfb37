package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.routine.CallStack;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.session.Engine.StatementContext;
import dev.mainstay.sql.session.admission.Admission;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.session.client.SessionClient;
import dev.mainstay.sql.session.notify.NotificationQueue;
import dev.mainstay.sql.session.statement.NamedStatements;
import dev.mainstay.sql.session.statistics.DatabaseCounters;
import dev.mainstay.sql.session.statistics.NodeStatistics;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.ReadProof;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.owner.SessionLocks;
import dev.mainstay.sql.txn.store.InternalCommits;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// All state of one session, shared by the classes that execute its statements. Also coordinates
/// what spans several parts: beginning a statement, calling a function, commit and rollback.
public final class SessionContext {

    /// The classes of errors that say nothing about the data or the catalog.
    private static final Set<String> TRANSIENT = Set.of("08", "25", "40", "53", "55", "57");

    public final Sessions node;
    public final int processId;
    public final Login login;
    public final int databaseOid;
    final NodeStatistics statistics;
    final DatabaseCounters counters;

    /// The oid of the role that logged in, which stays valid if the role is renamed.
    public final int loginRole;

    public final SessionClient client;
    public final SessionSettings settings;
    public final SessionRole role;
    public final TransactionBlock block;
    public final TransactionModes modes = new TransactionModes(this);
    final SessionCommits commits;
    public final Cancellation cancellation;
    public final Admission admission;
    public final NamedStatements statements = new NamedStatements();
    public final Portals portals = new Portals();

    /// The queries that have started and are not closed yet.
    final List<OpenQuery> queries = new ArrayList<>();

    /// The queries of the FOR loops that are running in functions, the innermost last.
    public final List<SuspendedQuery> loops = new ArrayList<>(0);

    public final Progress progress = new Progress();
    public final SessionCatalog catalog;
    public final SessionEnv env;
    public final SessionIdentity identity;
    public final SettingHooks settingHooks = new SettingHooks(this);
    public final SessionBackend backend = new SessionBackend(this);
    public final DumpGuard dumps = new DumpGuard(this);
    public final HeldAdvisoryLocks locks;
    public final SessionLocks sessionLocks;
    public final SessionSlots slots = new SessionSlots(this);
    public final ListenState listening;
    public final NotificationQueue inbox;
    public final InterruptScope interrupts;
    final SessionServices sessionServices;
    public final EngineServices engineServices;
    public final StatementCompiler compiler;
    public final Dispatcher dispatcher;
    public final StatementTracking tracking = new StatementTracking(this);
    final CommitWait commitWait = new CommitWait(this);
    final LostCommitReport lostCommits = new LostCommitReport(this);
    public final StatementAttempt attempt = new StatementAttempt(this);
    public final PostponedProof postponed = new PostponedProof(this);
    public final SessionAsOf asOf = new SessionAsOf(this);
    public final SessionFailover failover = new SessionFailover(this);
    public final SessionLog log = new SessionLog(this);

    /// Whether the current statement shares an implicit transaction with other statements.
    public boolean isInImplicitBlock;

    /// Whether the statement must be alone in its transaction, which so does not wait for Sync.
    boolean needsImmediateCommit;

    /// Whether the current statement is one of several in a simple query. PostgreSQL treats such a
    /// query as a transaction block.
    public boolean isInMultiStatementQuery;

    /// Whether ALTER SYSTEM has run since the last Sync or simple Query.
    public boolean hasAlteredSystem;

    /// See [SessionBackend#queryText]. An idle session drops the text, which may be large.
    @Nullable String queryText;

    /// Null unless the client has connected with `replication=database`. Volatile: written before
    /// the first message, and read by other sessions.
    public volatile @Nullable ReplicationCommands replication;

    /// What the session waits for, unless that is a lock or the client. Volatile: the session's
    /// thread writes it for `pg_stat_activity`.
    volatile @Nullable WaitEvent waitEvent;

    private long statement;

    /// Whether a function, procedure or DO block is running within a statement.
    private boolean isInside;

    /// Whether a non-volatile function is running, which must use its caller's snapshot.
    private boolean isViewFixed;

    private int functions;

    public final CallStack calls = new CallStack();

    /// Whether a snapshot of the current statement, or of a calling statement, was proven fresh.
    private boolean isProvenSince;

    /// The number of the statement whose snapshot only its commit will prove; -1 for none.
    private long unproven = -1;

    /// The number of portals created before the current transaction.
    private long portalsBefore;

    SessionContext(
            Sessions node,
            int processId,
            Login login,
            int loginRole,
            int databaseOid,
            SessionClient client) {
        this.databaseOid = databaseOid;
        statistics = client.isCounted() ? node.statistics() : new NodeStatistics();
        counters = statistics.of(databaseOid);
        this.node = node;
        this.processId = processId;
        this.login = login;
        this.loginRole = loginRole;
        this.client = client;
        this.identity = new SessionIdentity(this);
        this.settings = new SessionSettings(settingHooks);
        this.role = new SessionRole(node.transactions(), settings);

        this.sessionLocks = node.transactions().newSession(processId, databaseOid);
        this.locks = new HeldAdvisoryLocks(this, sessionLocks);
        this.commits = new SessionCommits(this);
        this.block = new TransactionBlock(this);
        this.cancellation = new Cancellation(this::wake, client::hasUnreadInput, node.admission());
        this.admission = cancellation.admission;
        this.catalog = new SessionCatalog(node.catalog());
        this.env = new SessionEnv(this);

        this.listening = new ListenState(this);
        this.inbox = new NotificationQueue(client::notifyLater, client::terminate);
        this.sessionServices = node.engine().sessionServices(this);
        this.engineServices = node.engine().services(env, databaseOid);
        this.interrupts = new InterruptScope(this);
        this.compiler = new StatementCompiler(this);
        this.dispatcher = node.engine().dispatcher(this);
    }

    /// Ends the wait of the session's thread for a lock, a slot or the cluster. Any thread.
    void wake() {
        var transaction = block.begun();
        if (transaction != null) {
            transaction.cancel();
        }
        sessionLocks.cancel();
        admission.wake();
        LockSupport.unpark(cancellation.waiting);
    }

    public Engine engine() {
        return node.engine();
    }

    /// Begins a statement in the transaction, with a new snapshot if the isolation level allows it.
    ///
    /// @param isProven whether the snapshot must be as fresh as the session's read mode demands
    public void beginStatement(boolean isProven) {
        beginStatement(isProven ? ReadProof.FIRST : ReadProof.NONE);
    }

    void beginStatement(ReadProof needed) {
        if (isViewFixed) {
            return;
        }
        statement++;
        postponed.forget();
        if (block.awaitAsyncCommits(needed.readsRows())) {
            lostCommits.report();
        }
        if (isInside || !(needed.isDeferred() || postponed.isBeginning())) {
            // The other statements may be speculative, which is known when they start.
            var _ = block.awaitPredecessors();
        }
        // A function's snapshot need only be as new as that of its calling statement.
        var proof = !isInside ? needed : isProvenSince ? ReadProof.NONE : ReadProof.FIRST;
        if (proof == ReadProof.AT_COMMIT_IF_FOUND && block.isOpen()) {
            // The client learns the row count before the commit checks it, and may never commit.
            proof = ReadProof.FIRST;
        }
        node.swaps.await(this);
        env.begin(block.beginStatement(proof));
        // The transaction has just forgotten any request to end its waits for locks.
        cancellation.checkReason();
        isProvenSince = isInside || proof == ReadProof.FIRST;
        unproven = proof.isDeferred() ? statement : -1;
    }

    /// Begins a client's statement for [DiagnosticReads], and waits for nothing.
    void beginDiagnosticStatement() {
        statement++;
        postponed.forget();
        env.begin(block.beginDiagnosticStatement());
        cancellation.checkReason();
        isProvenSince = false;
        unproven = -1;
    }

    /// Notes that the current statement has a proven snapshot now, or makes a dry run.
    void noteProvenSnapshot() {
        env.forgetCatalog();
        isProvenSince = true;
    }

    /// Returns whether the current statement may have an unproven snapshot.
    public boolean isUnproven() {
        return unproven == statement;
    }

    /// Returns the error to send to the client. If the statement ran with an unproven snapshot,
    /// first makes sure that a stale snapshot did not cause the error.
    SqlException verifyError(SqlException error) {
        var transaction = block.begun();
        boolean isUnproven = unproven == statement;
        unproven = -1;
        if (isUnproven
                && transaction != null
                && !TRANSIENT.contains(error.code().substring(0, 2))) {
            try {
                node.transactions().leaderSnapshots().checkError(transaction);
            } catch (SqlException e) {
                return e;
            }
        }
        return transaction == null ? error : InternalCommits.explain(error, transaction::id);
    }

    /// See [dev.mainstay.sql.txn.TablesInUse#renewView]. With a fixed snapshot only the catalog is
    /// renewed.
    public boolean renewView() {
        boolean isRenewed =
                !isViewFixed && (transaction().tables().renewView() || modes.isSnapshotKept());
        if (isRenewed) {
            env.forgetCatalog();
        }
        return isRenewed;
    }

    /// Runs a function, procedure or DO block within the current statement.
    ///
    /// @param isFixed whether the code uses the caller's snapshot and writes nothing
    public <T extends @Nullable Object> T callNested(boolean isFixed, Supplier<T> code) {
        boolean wasInside = isInside;
        boolean wasFixed = isViewFixed;
        var snapshots = transaction().snapshots();
        Supplier<T> nested =
                () -> {
                    isInside = true;
                    if (isFixed && block.awaitAsyncCommits(true)) {
                        // Only a caller that reads nothing itself gets here; others have waited.
                        env.begin(block.beginStatement(ReadProof.NONE));
                    }
                    isViewFixed = isFixed;
                    return code.get();
                };
        try {
            return env.call(env.statementCatalog(), asOf.point, () -> snapshots.callNested(nested));
        } finally {
            isInside = wasInside;
            isViewFixed = wasFixed;
        }
    }

    public void runNested(boolean isFixed, Runnable code) {
        callNested(
                isFixed,
                () -> {
                    code.run();
                    return code;
                });
    }

    /// Executes COMMIT or ROLLBACK inside a procedure or DO block, and starts a new transaction.
    /// The new transaction has no snapshot yet, so its modes are still open.
    public void endInside(boolean isCommit) {
        attempt.forbid();
        if (isCommit) {
            commit();
        } else {
            rollback();
        }
        block.start(SessionClock.micros());
    }

    /// Whether a function is running. Unlike a procedure, a function may not end the transaction.
    public boolean isInFunction() {
        return functions > 0;
    }

    public void addFunctions(int change) {
        functions += change;
    }

    /// Whether a function, procedure or DO block is running within the current statement.
    public boolean isInside() {
        return isInside;
    }

    public boolean isViewFixed() {
        return isViewFixed;
    }

    /// Makes the next function prove its snapshot fresh, because the client has had time to learn
    /// of other commits since the last proof.
    public void expireProof() {
        isProvenSince &= isInside;
    }

    /// Gives up the transaction's snapshots because they are too old. Called while the session is
    /// idle.
    ///
    /// @param untilMicros while a portal created after this time is still reading, only older
    ///   portals expire
    void expire(long untilMicros) {
        statement++;
        if (portals.expire(untilMicros)) {
            node.transactions().expireSnapshots(transaction());
        }
    }

    /// Returns the lock that the session waits for, or null. Any thread.
    @Nullable LockStatus awaitedLock() {
        var ofSession = sessionLocks.awaited();
        var transaction = block.begun();
        return ofSession != null || transaction == null ? ofSession : transaction.locks().awaited();
    }

    /// Returns the `locktype` of the lock that the session waits for, or null. Any thread.
    @Nullable String waitsFor() {
        var ofSession = sessionLocks.awaited();
        if (ofSession != null) {
            return ofSession.isAdvisory() ? "advisory" : "relation";
        }
        var transaction = block.begun();
        var awaited = transaction == null ? null : transaction.locks().awaited();
        if (awaited == null) {
            return null;
        }
        return awaited.relation() == 0 ? "virtualxid" : "relation";
    }

    public void commit() {
        boolean hasWritten = block.hasWritten();
        expireProof();
        long began = hasWritten ? System.nanoTime() : 0;
        var copies = hasWritten ? commitWait.requiredStandbys() : null;
        var asyncAuthor = hasWritten ? commitWait.asyncAuthor() : null;
        try {
            // A deferred trigger may declare a cursor, and a cursor's query may defer a check.
            do {
                runDeferredChecks();
            } while (portals.holdNext());
            portals.endTransaction();
            TemporarySchema.runOnCommitActions(this);
            listening.write();
            commits.checkKeys();
            if (hasWritten) {
                admission.release();
                waitEvent = WaitEvent.WAL_WRITE;
            }
            block.commit(asyncAuthor);
        } catch (RuntimeException | Error e) {
            var explained = e instanceof SqlException error ? commits.explain(error) : null;
            portals.rollbackTo(portalsBefore);
            block.rollback();
            listening.rollback();
            if (explained != null) {
                throw explained;
            }
            throw e;
        } finally {
            if (hasWritten) {
                waitEvent = null;
            }
            endTransaction();
            portalsBefore = portals.created();
        }
        counters.commits.increment();
        Interrupts.hold(listening::commit);
        if (copies != null) {
            commitWait.await(copies);
        }
        if (hasWritten) {
            statistics.commits().add(System.nanoTime() - began);
        }
    }

    /// The transaction's outcome is settled, and no interrupt may replace it by an error.
    private void endTransaction() {
        Interrupts.hold(() -> {
            env.endTransaction();
            locks.endTransaction();
        });
    }

    /// The checks run before the commit itself, because triggers may send notifications.
    private void runDeferredChecks() {
        var begun = block.begun();
        if (begun != null && !begun.deferred().isEmpty()) {
            var _ = begun.predecessors().await();
            // The last statement's catalog may be older than that of the functions it called.
            env.forgetCatalog();
            begun.beginStatement(false);
            begun.deferred().set(null, false);
        }
    }

    public void rollback() {
        if (block.state() != TransactionBlock.State.IDLE) {
            counters.rollbacks.increment();
        }
        discardAttempt();
    }

    /// Rolls back without counting a transaction.
    void discardAttempt() {
        try {
            portals.endTransaction();
        } finally {
            block.rollback();
            endTransaction();
            listening.rollback();
            portalsBefore = portals.created();
        }
    }

    /// Handles an error: rolls back an implicit transaction, or fails the block
    /// ([TransactionBlock#fail]).
    void fail() {
        if (block.state() == TransactionBlock.State.FAILED) {
            return;
        }
        if (!block.isOpen()) {
            // This also counts a transaction that failed before its start, or in its commit.
            counters.rollbacks.increment();
            discardAttempt();
            return;
        }
        if (!block.hasSavepoints()) {
            portals.fail();
        }
        block.fail();
    }

    /// Returns the number of the statement that began last.
    long statement() {
        return statement;
    }

    /// Returns the session state to pass to the [Engine].
    public StatementContext work() {
        return new StatementContext(transaction(), catalog, env, settings);
    }

    public Transaction transaction() {
        return block.transaction();
    }

    public CatalogView view() {
        return env.catalog();
    }

    public void warn(SqlState state, String message) {
        sendNotice(Notice.warning(state, message));
    }

    /// Sends the client a notice, unless a dry run has raised it.
    public void sendNotice(Notice notice) {
        var begun = block.begun();
        if (begun == null || !begun.dryRun.isRunning()) {
            client.sendNotice(notice);
        }
    }

    /// Returns whether a statement that needs a transaction block has one. A function and a query
    /// of several statements count as blocks, and in PostgreSQL 18 so does the rest of a pipeline.
    public boolean isInBlock() {
        return block.isOpen()
                || isInMultiStatementQuery
                || isInside()
                || isInFunction()
                || (isInImplicitBlock && settings.version() != ServerVersion.V15);
    }

    public void warnIfNotInBlock(String tag) {
        if (!isInBlock()) {
            warn(
                    SqlState.NO_ACTIVE_SQL_TRANSACTION,
                    tag + " can only be used in transaction blocks");
        }
    }

    boolean isAlone() {
        return !block.isOpen() && !isInImplicitBlock && !isInside();
    }

    /// Throws 25001 unless the statement is a transaction of its own.
    public void checkAlone(String tag) {
        needsImmediateCommit = !isInside();
        if (!block.isOpen() && isInImplicitBlock && !isInMultiStatementQuery && !isInside()) {
            throw new SqlException(
                    SqlState.ACTIVE_SQL_TRANSACTION, tag + " cannot be executed within a pipeline");
        }
        if (block.isOpen() || (isInImplicitBlock && !isInside())) {
            throw new SqlException(
                    SqlState.ACTIVE_SQL_TRANSACTION,
                    tag + " cannot run inside a transaction block");
        }
        if (isInside()) {
            throw new SqlException(
                    SqlState.ACTIVE_SQL_TRANSACTION, tag + " cannot be executed from a function");
        }
    }
}
