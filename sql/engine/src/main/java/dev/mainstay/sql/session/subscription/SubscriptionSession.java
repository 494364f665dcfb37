package dev.mainstay.sql.session.subscription;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.service.Publishers;
import dev.mainstay.sql.session.ConnectionSlots;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.session.statistics.SubscriptionStatus;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.subscription.RemoteRelation;
import dev.mainstay.sql.subscription.SubscriptionStore;
import dev.mainstay.sql.subscription.SubscriptionStore.Errors;
import dev.mainstay.sql.subscription.TableApplier;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The session of a subscription's worker: it writes the publisher's rows, as the subscription's
/// owner or as each table's owner, and with `session_replication_role = replica`. Used by the
/// worker's thread, except for [#terminate] and [#status].
///
/// **Nothing is applied twice.** The origin is stored in the same commit as the rows. Each commit
/// expects the origin that this session has last stored, and the descriptor with which it has
/// started. So the log refuses the commit of a worker whose node no longer leads, of a worker that
/// does not know the outcome of an earlier commit, and of one whose subscription was altered.
///
/// After a failure the transaction is rolled back, and only [#start] and the methods about errors
/// may follow.
public final class SubscriptionSession implements AutoCloseable {
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "session_replication_role", "replica",
                    "search_path", "",
                    "statement_timeout", "0",
                    "lock_timeout", "0",
                    "default_transaction_isolation", "read committed",
                    "default_transaction_read_only", "off");

    private final Subscription subscription;
    private final SubscriptionClient client;
    private final Session session;
    private final SessionContext context;
    private final SubscriptionChanges changes;
    private final SubscriptionStatus status;
    private long descriptorRevision;
    private long position;
    private long skipLsn;
    private @Nullable String systemId;

    /// See [SubscriptionStore#tables].
    private final Map<Integer, Long> tables = new LinkedHashMap<>();

    /// @param onTerminate stops the worker's wait for the publisher; called by any thread
    public SubscriptionSession(
            Sessions node,
            Subscription subscription,
            Runnable onTerminate,
            Consumer<Notice> onNotice) {
        this.subscription = subscription;
        var catalog = node.currentCatalog(subscription.database());
        var owner = catalog.role(subscription.owner());
        if (owner == null) {
            throw altered();
        }
        client = new SubscriptionClient(subscription.options().isMirror(), onTerminate, onNotice);
        session =
                node.open(
                        new Login(
                                owner.name(),
                                owner.isSuperuser(),
                                catalog.currentDatabase().name()),
                        client,
                        ConnectionSlots.Kind.INTERNAL);
        context = session.context();
        SETTINGS.forEach(context.settings::setDefaultUnchecked);
        if (subscription.options().isMirror()) {
            context.settings.setDefault("search_path", searchPathOf(catalog));
        }
        context.settings.setDefault("application_name", subscription.name());
        // Only what a majority has may be confirmed to the publisher, so no commit is asynchronous.
        var level = subscription.options().synchronousCommit();
        context.settings.setDefaultUnchecked(
                "synchronous_commit", level.equals("off") ? "local" : level);
        changes = new SubscriptionChanges(context, tables, subscription.newer().runsAsTableOwner());
        status = new SubscriptionStatus(subscription.oid(), session.processId());
        node.subscriptions.put(session.processId(), status);
    }

    /// Returns the database's search path, on which the functions of indexes and generated columns
    /// may rely.
    private static String searchPathOf(CatalogView catalog) {
        return catalog.objects(CatalogPrefix.ROLE_SETTINGS).stream()
                .filter(RoleSettings.class::isInstance)
                .map(RoleSettings.class::cast)
                .filter(found -> found.role() == 0 && found.database() == catalog.databaseOid())
                .map(found -> found.values().getOrDefault("search_path", "public"))
                .findAny()
                .orElse("public");
    }

    public TempDirectory tempDirectory() {
        return context.node.transactions().tempDirectory();
    }

    /// Reads how far the subscription has come, after waiting for DDL on it and for undecided
    /// commits. Fails with 40001 if the subscription was altered.
    public void start() {
        run(() -> {
            open();
            var key = subscription.key().bytes();
            context.transaction().keyLocks().lock(key, RowLockMode.KEY_SHARE, LockWait.BLOCK);
            position = store().lockOrigin().remoteLsn();
            context.beginStatement(true);
            var descriptor = context.transaction().getCommitted(key);
            if (descriptor == null
                    || !subscription.equals(
                            Subscription.find(context.view(), subscription.oid()))) {
                throw altered();
            }
            descriptorRevision = descriptor.revision();
            skipLsn = store().skipLsn();
            systemId = store().systemId();
            tables.clear();
            tables.putAll(store().tables());
            finish();
        });
    }

    /// Throws 55000 unless the server is the one to which the subscription has first connected, or
    /// a standby of it. Another server's changes would be skipped up to [#position].
    public void checkPublisher(String actualId) {
        if (systemId == null) {
            run(() -> {
                begin();
                store().putSystemId(actualId);
                finish();
            });
            systemId = actualId;
        } else if (!systemId.equals(actualId)) {
            throw SqlErrors.wrongState(
                            "the publisher has the system identifier %s, but the subscription follows %s"
                                    .formatted(actualId, systemId))
                    .withHint(
                            "Correct the connection string. To follow another server, create a new"
                                    + " subscription.");
        }
    }

    /// Returns the publisher's LSN before which all transactions are applied and committed.
    public long position() {
        return position;
    }

    /// Returns the LSN of the transaction to skip, or 0.
    public long skipLsn() {
        return skipLsn;
    }

    /// Returns the tables that have yet to be copied, by oid.
    public Map<Integer, Publishers.TableName> tablesToCopy() {
        var catalog = context.node.currentCatalog(subscription.database());
        var names = new LinkedHashMap<Integer, Publishers.TableName>();
        tables.forEach((oid, lsn) -> {
            var table = catalog.relation(oid);
            var schema = table == null ? null : catalog.namespace(table.namespace());
            if (lsn == SubscriptionStore.NOT_COPIED && table != null && schema != null) {
                names.put(oid, new Publishers.TableName(schema.name(), table.name()));
            }
        });
        return names;
    }

    /// Loads a table in a transaction of its own. Later changes apply to the table if the publisher
    /// has committed them at `lsn` or after it.
    ///
    /// @param rows in COPY's text format
    public void copy(
            int oid, Publishers.TableName name, List<String> columns, CopySource rows, long lsn) {
        run(() -> {
            begin();
            var table = changes.lock(name.schema(), name.name());
            if (table.oid() != oid) {
                throw altered();
            }
            TableApplier.localColumns(table, name.schema() + "." + name.name(), columns, false);
            store().putTable(oid, lsn);
        });
        var list = columns.stream().map(IdentifierQuoting::quote).collect(Collectors.joining(", "));
        client.rows = rows;
        var command =
                "COPY %s.%s %s FROM STDIN"
                        .formatted(
                                IdentifierQuoting.quote(name.schema()),
                                IdentifierQuoting.quote(name.name()),
                                list.isEmpty() ? "" : "(" + list + ")");
        guarded(() ->
                changes.writeTo(
                        Objects.requireNonNull(context.view().relation(oid)),
                        () -> session.query(command)));
        client.rows = null;
        commit(position);
        tables.put(oid, lsn);
    }

    /// Applies a change, unless its table is not subscribed or the table's copy has the change.
    ///
    /// @param finalLsn the LSN of the commit of the change's transaction
    public void change(RemoteRelation table, long finalLsn, Consumer<TableApplier> change) {
        run(() -> {
            begin();
            changes.change(table, finalLsn, change);
        });
    }

    public void truncate(List<RemoteRelation> truncated, boolean restartsIdentity, long finalLsn) {
        run(() -> {
            begin();
            changes.truncate(truncated, restartsIdentity, finalLsn);
        });
    }

    /// Ends one of the publisher's transactions, without a commit: runs its deferred checks, and
    /// uses up ALTER SUBSCRIPTION … SKIP.
    public void endTransaction() {
        if (skipLsn == 0 && !(hasChanges() && !context.transaction().deferred().isEmpty())) {
            return;
        }
        run(() -> {
            begin();
            if (skipLsn != 0) {
                store().putSkipLsn(0);
                skipLsn = 0;
            }
            context.beginStatement(false);
            context.transaction().deferred().set(null, false);
            context.transaction().deferred().set(null, true);
        });
    }

    /// Whether a local transaction is open.
    public boolean hasChanges() {
        return context.block.isOpen();
    }

    /// Commits the changes so far together with a new [#position], and returns when a majority has
    /// them.
    public void commit(long newPosition) {
        run(() -> {
            begin();
            store().putOrigin(newPosition);
            finish();
        });
        position = newPosition;
    }

    /// Takes back the changes since the last commit.
    public void rollback() {
        changes.close();
        context.rollback();
        session.idle();
    }

    /// Changes the stored errors, in a transaction of its own.
    public void changeErrors(UnaryOperator<Errors> change) {
        run(() -> {
            open();
            expectDescriptor();
            store().changeErrors(change);
            finish();
        });
    }

    /// Disables the subscription, unless somebody has altered it since [#start].
    public void disable() {
        run(() -> {
            open();
            expectDescriptor();
        });
        query("ALTER SUBSCRIPTION " + IdentifierQuoting.quote(subscription.name()) + " DISABLE");
        run(this::finish);
    }

    private void open() {
        if (context.node.transactions().store().isStandby()) {
            throw StatementErrors.leaderChanged();
        }
        session.activity.run("");
        context.block.start(context.env.statementMicros());
        context.block.open();
        context.beginStatement(false);
    }

    /// Begins a transaction that writes rows, unless one is open.
    private void begin() {
        if (hasChanges()) {
            return;
        }
        open();
        expectDescriptor();
        if (store().lockOrigin().remoteLsn() != position) {
            throw altered();
        }
        context.transaction().changeLog().setOrigin(subscription.oid());
        // Rows come one by one, so the publisher's statement is complete only with its transaction.
        context.transaction().deferred().set(null, true);
    }

    private void expectDescriptor() {
        var key = subscription.key().bytes();
        var descriptor = context.transaction().getNewest(key);
        if (descriptor == null || descriptor.revision() != descriptorRevision) {
            throw altered();
        }
        context.transaction().readSet().expectRevision(key, descriptorRevision);
    }

    private void finish() {
        changes.close();
        context.commit();
        session.idle();
    }

    private SqlException altered() {
        return SqlErrors.serializationFailure(
                "could not serialize access due to a concurrent change of " + subscription);
    }

    private SubscriptionStore store() {
        return new SubscriptionStore(context.transaction(), subscription.oid());
    }

    private void run(Runnable work) {
        guarded(() -> context.interrupts.runTimed(work));
    }

    private void query(String text) {
        guarded(() -> session.query(text));
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (SqlException e) {
            changes.close();
            var explained = session.fail(e);
            rollback();
            throw explained;
        }
    }

    public SubscriptionStatus status() {
        return status;
    }

    /// Ends the session's waits, and tells the worker to stop. Any thread.
    public void terminate() {
        session.terminate();
    }

    @Override
    public void close() {
        context.node.subscriptions.remove(session.processId());
        changes.close();
        session.close();
    }
}
