package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.routine.CallStack;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.session.Engine.Work;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.InternalCommits;
import dev.mainstay.sql.txn.ReadProof;
import dev.mainstay.sql.txn.SessionLocks;
import dev.mainstay.sql.txn.StatementViews;
import dev.mainstay.sql.txn.Transaction;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What belongs to one session, for those who carry out its statements.
final class SessionContext {

    /// The classes of errors that say nothing about the data or the catalog.
    private static final Set<String> TRANSIENT = Set.of("08", "25", "40", "53", "55", "57");

    final Sessions node;
    final int processId;
    final Login login;

    /// The role that has signed on, whatever it is called by now.
    final int loginRole;

    final SessionClient client;
    final SessionSettings settings;
    final SessionRole role;
    final TransactionBlock block;
    final Cancellation cancellation;
    final NamedStatements statements = new NamedStatements();
    final Portals portals = new Portals();
    final SessionCatalog catalog;
    final SessionEnv env;
    final SessionState state;
    final HeldAdvisoryLocks locks;
    final SessionLocks sessionLocks;
    final ListenState listening;
    final NotificationQueue inbox;
    final InterruptScope supervision;
    final SessionServices sessionServices;
    final EngineServices engineServices;
    final StatementCompiler compiler;
    final StatementDispatcher dispatcher;
    private final CommitWait commitWait = new CommitWait(this);
    final LostCommitReport lost = new LostCommitReport(this);

    /// Whether the present statement shares its transaction with others, though there is no block.
    boolean isOneOfMany;

    private long statement;

    /// Whether a function runs, within a statement.
    private boolean isInside;

    /// Whether the function must not see more than the statement that called it.
    private boolean isViewFixed;

    private int endings;
    private int functions;

    final CallStack calls = new CallStack();

    /// Whether a view of the present statement, or of one around it, was proven to be new.
    private boolean isProvenSince;

    /// The number of the statement whose snapshot only its commit will prove; -1 for none.
    private long unproven = -1;

    /// How many portals had been made when the last transaction ended.
    private long madeBefore;

    SessionContext(Sessions node, int processId, Login login, int loginRole, SessionClient client) {
        this.node = node;
        this.processId = processId;
        this.login = login;
        this.loginRole = loginRole;
        this.client = client;
        this.state = new SessionState(this);
        this.settings = new SessionSettings(state);
        this.role = new SessionRole(node.database(), settings);

        this.sessionLocks = node.database().newSession(processId);
        this.locks = new HeldAdvisoryLocks(this, sessionLocks);
        this.block = new TransactionBlock(node.database(), settings, role, sessionLocks, locks);
        this.cancellation = new Cancellation(this::wake);
        this.catalog = new SessionCatalog(node.catalog());
        this.env = new SessionEnv(this);

        this.listening = new ListenState(this);
        this.inbox = new NotificationQueue(client);
        this.sessionServices =
                new SessionServices(
                        state,
                        node,
                        locks,
                        listening,
                        new SessionViews(this),
                        this::transaction,
                        (function, detail) -> client.note(new AuditedChange(function, detail)),
                        new SessionSignals(this),
                        new AlterNode(this));
        this.engineServices = node.engine().services(env);
        this.supervision = new InterruptScope(this);
        this.compiler = new StatementCompiler(this);
        this.dispatcher = new StatementDispatcher(this, compiler);
    }

    /// Ends what the session's thread waits for; called by others.
    void wake() {
        var transaction = block.begun();
        if (transaction != null) {
            transaction.cancel();
        }
        sessionLocks.cancel();
    }

    Engine engine() {
        return node.engine();
    }

    /// Begins a statement of the transaction: it sees what was committed until now.
    ///
    /// @param isProven whether that must be everything that anybody was told of
    void beginStatement(boolean isProven) {
        beginStatement(isProven ? ReadProof.FIRST : ReadProof.NONE);
    }

    void beginStatement(ReadProof needed) {
        if (isViewFixed) {
            return;
        }
        statement++;
        if (block.awaitOwn(needed == ReadProof.FIRST, cancellation::check)) {
            lost.give();
        }
        // Code may see nothing older than the statement that called it, and that is enough.
        var proof = !isInside ? needed : isProvenSince ? ReadProof.NONE : ReadProof.FIRST;
        env.begin(block.beginStatement(proof));
        isProvenSince = isInside || proof == ReadProof.FIRST;
        unproven = proof == ReadProof.AT_COMMIT ? statement : -1;
    }

    /// The error that the client shall see: a statement that ran with an unproven snapshot must not
    /// fail because the snapshot was stale.
    SqlException confirm(SqlException error) {
        var transaction = block.begun();
        boolean isUnproven = unproven == statement;
        unproven = -1;
        if (isUnproven
                && transaction != null
                && !TRANSIENT.contains(error.code().substring(0, 2))) {
            try {
                node.database().leaderSnapshots().checkError(transaction);
            } catch (SqlException e) {
                return e;
            }
        }
        return transaction == null ? error : InternalCommits.explain(error, transaction);
    }

    /// See [dev.mainstay.sql.txn.TablesInUse#renewView]. With a fixed snapshot only the catalog is
    /// renewed.
    boolean renewView() {
        boolean isRenewed =
                !isViewFixed && (transaction().tables().renewView() || block.isSnapshotFixed());
        if (isRenewed) {
            env.forgetCatalog();
        }
        return isRenewed;
    }

    /// DDL has changed a table since the snapshot: 40001 unless the statement can begin again with
    /// a newer one.
    void checkCanReplan() {
        if (block.isSnapshotFixed() || isViewFixed) {
            throw new SqlException(
                    SqlState.T_R_SERIALIZATION_FAILURE,
                    "could not serialize access due to concurrent update");
        }
    }

    /// What [#leave] goes back to.
    record Outer(
            Transaction transaction,
            StatementViews.Outer view,
            CatalogView catalog,
            long statement,
            boolean isInside,
            boolean isViewFixed) {}

    /// A function begins in the midst of a statement, which will go on with what it sees.
    ///
    /// @param isFixed whether the function sees the same, and changes nothing
    Outer enter(boolean isFixed) {
        var present = transaction();
        var outer =
                new Outer(
                        present, present.views().enter(), view(), statement, isInside, isViewFixed);
        isInside = true;
        if (isFixed && block.awaitOwn(true, cancellation::check)) {
            // A caller that reads something itself has waited before.
            env.begin(block.beginStatement(ReadProof.NONE));
        }
        isViewFixed = isFixed;
        return outer;
    }

    void leave(Outer outer) {
        isInside = outer.isInside;
        isViewFixed = outer.isViewFixed;
        statement = outer.statement;
        outer.transaction.views().leave(outer.view);
        env.show(outer.catalog);
    }

    /// COMMIT or ROLLBACK in code: a new transaction goes on with it.
    void endInside(boolean isCommit) {
        endings++;
        if (isCommit) {
            commit();
        } else {
            rollback();
        }
        block.start(env.statementMicros());
        beginStatement(true);
    }

    /// How many transactions have ended in the midst of statements, which can't be repeated then.
    int endings() {
        return endings;
    }

    /// Whether a function runs, which may not end the transaction; a procedure may.
    boolean isInFunction() {
        return functions > 0;
    }

    void addFunctions(int change) {
        functions += change;
    }

    /// Whether code runs within the present statement.
    boolean isInside() {
        return isInside;
    }

    boolean isViewFixed() {
        return isViewFixed;
    }

    /// Goes back to what a portal sees, if other statements came between.
    void resume(Portal portal) {
        // Volatile functions take new snapshots, and time has passed since the last proof.
        isProvenSince &= isInside;
        if (!portal.isHeld() && portal.snapshot != null && portal.statement != statement) {
            transaction().views().resume(portal.snapshot);
            portal.statement = ++statement;
        }
    }

    /// Gives up the states that the transaction reads, while the client is waited for.
    ///
    /// @param untilMicros while a portal that was made later still reads, only the others end
    void expire(long untilMicros) {
        statement++;
        if (portals.expire(untilMicros)) {
            node.database().expire(transaction());
        }
    }

    /// Other statements may come before the portal goes on.
    void suspend(Portal portal) {
        if (!portal.isHeld() && !portal.isAtEnd() && !portal.isExpired()) {
            portal.snapshot = transaction().views().keep();
            portal.statement = statement;
        }
    }

    /// The kind of lock that it waits for, as `pg_locks` calls it; null if it waits for none. Any
    /// thread.
    @Nullable String waitsFor() {
        if (sessionLocks.awaited() != null) {
            return "advisory";
        }
        var transaction = block.begun();
        var awaited = transaction == null ? null : transaction.awaitedLock();
        if (awaited == null) {
            return null;
        }
        return awaited.relation() == 0 ? "virtualxid" : "relation";
    }

    void commit() {
        boolean hasWritten = block.hasWritten();
        var copies = hasWritten ? commitWait.wanted() : null;
        var hasty = hasWritten ? commitWait.hasty() : null;
        long made = portals.made();
        try {
            portals.commit();
            TemporarySchema.finish(this);

            var begun = block.begun();
            if (begun != null && !begun.deferred().isEmpty()) {
                // The last statement's may be older than that of the code within it.
                env.forgetCatalog();
                // Deferred triggers must see what was acknowledged before the COMMIT.
                isProvenSince &= isInside;
                // Now, and not within the commit: they may send notifications.
                begun.beginStatement(false);
                begun.deferred().set(null, false);
            }
            listening.write();
            block.commit(hasty);
        } catch (RuntimeException | Error e) {
            portals.rollbackTo(madeBefore);
            block.rollback();
            listening.rollback();
            throw e;
        } finally {
            locks.endTransaction();
            madeBefore = made;
        }
        node.counters().commits.increment();
        listening.commit();
        if (copies != null) {
            commitWait.await(copies);
        }
    }

    void rollback() {
        if (block.state() != TransactionBlock.State.IDLE) {
            node.counters().rollbacks.increment();
        }
        try {
            portals.rollback();
        } finally {
            block.rollback();
            locks.endTransaction();
            listening.rollback();
            madeBefore = portals.made();
        }
    }

    /// After an error: see [TransactionBlock#fail].
    void fail() {
        if (block.state() == TransactionBlock.State.FAILED) {
            return;
        }
        if (!block.isOpen()) {
            rollback();
            return;
        }
        if (!block.hasSavepoints()) {
            portals.fail();
        }
        block.fail();
    }

    /// The number of the present statement: a portal that finds another one here must not read on
    /// in its view.
    long statement() {
        return statement;
    }

    /// The present statement's surroundings.
    Work work() {
        return new Work(transaction(), catalog, env, settings);
    }

    Transaction transaction() {
        return block.transaction();
    }

    CatalogView view() {
        return env.catalog();
    }

    void warn(SqlState state, String message) {
        client.tell(Notice.warning(state, message));
    }
}
