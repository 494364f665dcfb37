package dev.mainstay.client;

import dev.mainstay.client.internal.ClusterConnection;
import dev.mainstay.client.internal.NodeConnection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A connection to all nodes of one cluster. It is thread-safe: create one with [Mainstay#connect]
/// and share it.
///
/// Reads are linearizable unless [RangeOptions#mode] selects another mode. Each call goes to the
/// leader or to a working node, and is retried with randomized exponential backoff until its
/// deadline.
///
/// [#pinned], [#withTimeout] and [#session] return views that share this connection. Closing a view
/// does nothing; close the `Database` that [Mainstay] returned.
public final class Database implements KeyValueStore, AutoCloseable {

    private final CallContext calls;
    private final StoreCalls store;
    private final SqlOptions.Shared sql;
    private final boolean isView;

    Database(ClusterConnection cluster, Duration timeout, SqlOptions.Shared sql) {
        this(new CallContext(cluster, timeout, null, ignored -> {}), sql, false);
    }

    private Database(CallContext calls, SqlOptions.Shared sql, boolean isView) {
        this.sql = sql;
        this.calls = calls;
        this.store = new StoreCalls(calls);
        this.isView = isView;
    }

    private Database view(Duration timeout, @Nullable NodeConnection pin) {
        return new Database(
                new CallContext(calls.cluster(), timeout, pin, calls.tokens()), sql, true);
    }

    /// Returns a view that uses only the node that currently serves this client's reads.
    public Database pinned() {
        return view(calls.timeout(), calls.cluster().router().home());
    }

    /// Returns a view that uses only the node whose gRPC address is `endpoint` (`host:port`). A
    /// call fails if that node does not respond before the deadline.
    public Database pinned(String endpoint) {
        return view(
                calls.timeout(), calls.cluster().router().node(Mainstay.checkedEndpoint(endpoint)));
    }

    /// Returns a view whose calls have a different timeout.
    public Database withTimeout(Duration timeout) {
        return view(Mainstay.positive(timeout), calls.pin());
    }

    /// Starts a [Session], which reads its own writes from any node. Its token starts at 0.
    public Session session() {
        return new Session(calls);
    }

    /// Watches a range for changes from now on. Returns once a node has created the watch.
    public Watch watch(KeyRange range) throws InterruptedException {
        return watch(range, WatchOptions.DEFAULT);
    }

    public Watch watch(KeyRange range, WatchOptions options) throws InterruptedException {
        return CallFuture.await(watchAsync(range, options));
    }

    public CompletionStage<Watch> watchAsync(KeyRange range, WatchOptions options) {
        return Watch.start(calls, range, options);
    }

    /// Returns the SQL of the database `postgres`. Its role is the user of [Mainstay.Builder#user],
    /// or else the name in the client's certificate, or else `postgres`.
    public Sql sql() {
        return new Sql(SqlOptions.of(calls, sql));
    }

    public Leases leases() {
        return new Leases(calls);
    }

    /// Acquires the lock `name`, waiting at most `patience`. The lock is held until it is closed or
    /// `lease` ends. If the wait times out, this caller leaves the queue and the result is empty.
    ///
    /// @param name the waiters' keys are stored under `name/`; store nothing else under that prefix
    /// @throws LeaseNotFoundException if the lease ends, or the waiter's key is deleted
    public Optional<Lock> lock(String name, Lease lease, Duration patience)
            throws InterruptedException {
        return new LockQueue(calls, name, lease, patience).acquire(Bytes.EMPTY);
    }

    /// The asynchronous form of [#lock]. It waits on its own thread, which is virtual from Java 21
    /// on. Completing or cancelling the stage abandons the wait, and the caller gets no lock.
    public CompletionStage<Optional<Lock>> lockAsync(String name, Lease lease, Duration patience) {
        return ResultFuture.of(
                () -> lock(name, lease, patience), late -> late.ifPresent(Lock::close));
    }

    /// Returns the election `name`, whose candidates have their keys under `name/`.
    public Election election(String name) {
        return new Election(calls, name);
    }

    public Admin admin() {
        return new Admin(calls);
    }

    /// Creates an id for [Transaction#withId]. Use it within a few minutes.
    public TransactionId newTransactionId() throws InterruptedException {
        return calls.newIdForCaller();
    }

    /// Finds out whether the transaction `id` was committed. If the cluster has not seen the
    /// transaction, it first aborts the id, so the result is final.
    public CompletionStage<Outcome> outcomeAsync(TransactionId id) {
        return store.outcomeAsync(id);
    }

    public Outcome outcome(TransactionId id) throws InterruptedException {
        return CallFuture.await(outcomeAsync(id));
    }

    @Override
    public CompletionStage<RangeResult> getAllAsync(KeyRange range, RangeOptions options) {
        return store.getAllAsync(range, options);
    }

    @Override
    public CompletionStage<PutResult> putAsync(Bytes key, Bytes value, PutOptions options) {
        return store.putAsync(key, value, options);
    }

    @Override
    public CompletionStage<DeleteResult> deleteAsync(KeyRange range, boolean returnsPrevious) {
        return store.deleteAsync(range, returnsPrevious);
    }

    @Override
    public CompletionStage<TransactionResult> transactionAsync(Transaction transaction) {
        return store.transactionAsync(transaction);
    }

    /// Fails all calls in progress and closes the connections, without waiting. This client's
    /// leases and locks count as lost. Does nothing on a view.
    @Override
    public void close() {
        if (!isView) {
            calls.cluster().close();
        }
    }
}
