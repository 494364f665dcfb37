package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A transaction: it reads a snapshot, buffers its writes in memory, and commits as one log command
/// that carries the writes and the [ReadSet]. Used by one thread, except for [#cancel].
///
/// Each statement starts with [#beginStatement], which takes a new snapshot under READ COMMITTED.
/// Reads see the snapshot and this transaction's writes of **earlier** commands. The writes of the
/// current command become visible at [#nextCommand], so an UPDATE never meets its own rows. Only
/// [#getNewest] and [#scanNewest] see everything.
public final class Transaction {

    /// When the buffer exceeds this size, rows of [PrivateRanges] are sent ahead.
    private static final long BUFFER_BYTES = 8 << 20;

    /// A larger buffer sends the rows of its private ranges ahead before it commits.
    private static final long COMMAND_BYTES = 1 << 20;

    private final ReplicatedStore replica;

    final TransactionId number;
    final OwnedLocks locks;
    final SessionLocks session;
    private final Isolation isolation;
    private final boolean isReadOnly;
    final WriteBuffer buffer = new WriteBuffer();
    private final PrivateRanges fresh;
    private final ReadSet reliance;

    private final TablesInUse tables;

    private final DeferredChecks deferred = new DeferredChecks();
    private final StatementViews views = new StatementViews();
    private final PendingLocks claims;

    private int command;

    /// The buffer size at which it is next shrunk and checked against its limit.
    private long nextCheck;

    private Recency recency = Recency.STRICT;

    /// Volatile: set by other threads.
    private volatile boolean isCancelled;

    private final RowMoves moves;

    private final Savepoints savepoints;

    Transaction(
            ReplicatedStore replica,
            LongConsumer begun,
            LocalLockOwners owners,
            SessionLocks session,
            Isolation isolation,
            boolean isReadOnly,
            long lockTimeoutNanos) {
        this.replica = replica;
        number = new TransactionId(replica, begun);
        this.session = session;
        this.locks = new OwnedLocks(owners, session.processId(), false);
        locks.setTimeout(lockTimeoutNanos);
        this.isolation = isolation;
        this.isReadOnly = isReadOnly;
        fresh = new PrivateRanges(replica, buffer, () -> locks.announce(number.publish()));
        reliance = new ReadSet(replica, buffer, fresh);
        tables = new TablesInUse(this, replica, reliance);
        claims = new PendingLocks(replica, locks);
        moves = new RowMoves(this, replica, fresh);

        savepoints = new Savepoints(buffer, deferred, moves, reliance, locks, tables);
    }

    public Isolation isolation() {
        return isolation;
    }

    public boolean isReadOnly() {
        return isReadOnly;
    }

    /// Returns the id that `pg_current_xact_id()` shows, and assigns it at first use.
    public long id() {
        return number.publish();
    }

    /// Whether the transaction has an id, or will get one because it has written.
    public boolean isNumbered() {
        return number.known() != 0 || !buffer.isEmpty();
    }

    /// Begins a statement, and takes a snapshot if the isolation level calls for one.
    ///
    /// @param isProven whether the snapshot must be as fresh as [#setRecency] demands. A statement
    ///   that only writes does not need that, since its commit is validated
    public void beginStatement(boolean isProven) {
        isCancelled = false;
        command++;
        locks.beginStatement();
        fresh.beginCommand(command, views.hasOthers());
        if (views.hasBegun() && isolation != Isolation.READ_COMMITTED) {
            views.show(command);
        } else {
            views.begin(
                    isProven || recency.isLocal() ? replica.open(recency) : replica.open(),
                    command);

            tables.noteSnapshot();
        }
    }

    public void nextCommand() {
        command++;
        fresh.beginCommand(command, views.hasOthers());
        views.show(command);
    }

    /// Returns the command number of the current statement.
    public int seenCommand() {
        return views.seen().command();
    }

    /// Returns the newest command number. It exceeds [#seenCommand] once a function or trigger has
    /// run statements of its own.
    public int lastCommand() {
        return command;
    }

    public @Nullable Row get(byte[] key) {
        var now = views.seen();
        var own = buffer.get(key);
        var visible = own == null ? null : own.seenBy(now.command());
        if (visible != null) {
            return visible.value() == null ? null : new Row(visible.value(), 0, 0);
        }
        var ahead = fresh.view(key, now.command());
        if (ahead != null) {
            return Row.of(ahead.record(key));
        }
        var record = now.view().record(key);
        if (isolation == Isolation.SERIALIZABLE && !isReadOnly) {
            reliance.onRecord(key, record);
        }
        return Row.of(record);
    }

    /// Like [#get], but ignores own writes and adds nothing to the read set. For the catalog, which
    /// declares its dependencies itself.
    public @Nullable Row getCommitted(byte[] key) {
        return Row.of(views.seen().view().record(key));
    }

    /// Like an ascending [#scan], but ignores own writes and adds nothing to the read set.
    public KeyCursor scanCommitted(byte[] from, byte[] to) {
        var stored = views.seen().view().records(from, to, false);
        return new MergedCursor(stored, new WriteBuffer(), 0, from, to, false);
    }

    /// Returns this transaction's latest write of a key, or else its newest committed version,
    /// regardless of the snapshot. For unique and foreign key checks, and for a row whose lock was
    /// waited for. The caller must hold the key's lock.
    public @Nullable Row getNewest(byte[] key) {
        var own = buffer.get(key);
        if (own != null) {
            return own.value() == null ? null : new Row(own.value(), 0, 0);
        }
        return Row.of(replica.record(key));
    }

    /// Scans the rows with `from <= key < to`. Under SERIALIZABLE the range joins the read set.
    public KeyCursor scan(byte[] from, byte @Nullable [] to, boolean isDescending) {
        var now = views.seen();
        var ahead = fresh.view(from, now.command());
        if (ahead != null) {
            return merged(ahead, now.command(), from, to, isDescending);
        }
        if (isolation == Isolation.SERIALIZABLE && !isReadOnly) {
            long revision = now.view().position().revision();
            reliance.onRange(
                    new KeyRange(Key.copyOf(from), to == null ? null : Key.copyOf(to)), revision);
        }
        return merged(now.view(), now.command(), from, to, isDescending);
    }

    /// Like [#scan], but over the newest committed state and all own writes.
    public KeyCursor scanNewest(byte[] from, byte @Nullable [] to) {
        // The cursor's view will lack rows that are sent ahead during the scan, so they are copied.
        var own = fresh.contains(from) ? buffer.copy(from, to) : buffer;
        try (var view = replica.open()) {
            var stored = view.records(from, to, false);
            return new MergedCursor(stored, own, Integer.MAX_VALUE, from, to, false);
        }
    }

    private KeyCursor merged(
            ReadView view, int command, byte[] from, byte @Nullable [] to, boolean isDescending) {
        var stored = view.records(from, to, isDescending);
        return new MergedCursor(stored, buffer, command, from, to, isDescending);
    }

    public void put(byte[] key, byte[] value) {
        write(key, value);
    }

    public void delete(byte[] key) {
        write(key, null);
    }

    private void write(byte[] key, byte @Nullable [] value) {
        if (isReadOnly) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION, "cannot write in a read-only transaction");
        }
        buffer.write(key, value, command, views.depth());
        if (buffer.bytes() > BUFFER_BYTES && buffer.bytes() > nextCheck) {
            shrink();
        }
    }

    private void shrink() {
        // Rows that were sent ahead cannot be rolled back to a savepoint, even if sending fails
        // halfway.
        int before = savepoints.makeVoid();
        if (fresh.sendAhead(command, number.get())) {
            buffer.forgetOrder();
        } else {
            savepoints.restore(before);
        }
        buffer.checkSize();
        nextCheck = buffer.bytes() + BUFFER_BYTES;
    }

    /// Declares that no other transaction reads or writes the keys `from <= key < to` before this
    /// one commits, as with a table that it has just created. Such keys need no locks and have no
    /// size limit; see [PrivateRanges].
    public void beginFresh(byte[] from, byte[] to) {
        fresh.add(from, to);
    }

    /// Marks a whole range for deletion in the background, for TRUNCATE and DROP. The caller must
    /// hold the table's lock, so that no other transaction writes the range.
    public void deleteRange(byte[] from, byte[] to) {
        put(DeadRanges.key(DeadRanges.LEFT, from), to);
    }

    /// Locks a key until the transaction ends. Returns false only with [Wait#NEVER]. Under
    /// REPEATABLE READ and SERIALIZABLE, fails with 40001 if the key has changed since the
    /// snapshot.
    public boolean lock(byte[] key, Strength strength, Wait wait) {
        if (fresh.contains(key)) {
            return true;
        }
        var request = new LockRequest(Key.wrap(key), strength.mode());
        if (locks.holds(request)) {
            return true;
        }
        checkCancelled();
        // As in PostgreSQL, a row that has changed already is not waited for.
        checkUnchanged(key, strength);
        boolean isTaken = locks.take(request, wait);
        if (isTaken) {
            checkUnchanged(key, strength);
        }
        return isTaken;
    }

    /// Catalog keys are exempt, because DDL compares catalog objects itself.
    private void checkUnchanged(byte[] key, Strength strength) {
        if (isolation != Isolation.READ_COMMITTED
                && key[0] != Keyspace.CATALOG
                && !hasWritten(key)) {
            ReadSet.checkUnchanged(replica.record(key), views.seen().view().record(key), strength);
        }
    }

    /// Requests the lock of a key that this transaction has not written, without waiting for the
    /// reply. Returns false and requests nothing if that would save no round trip.
    ///
    /// @param clash for a key that is being inserted: runs before [#settleLocks] returns if another
    ///   transaction has stored the key
    public boolean lockSoon(byte[] key, Strength strength, @Nullable Runnable clash) {
        return isolation == Isolation.READ_COMMITTED
                && buffer.get(key) == null
                && !fresh.contains(key)
                && claims.add(Key.wrap(key), strength, clash);
    }

    /// Waits for all locks that [#lockSoon] requested. Must be called at the end of each statement.
    public void settleLocks() {
        claims.settle();
    }

    /// Waits until a lock could be granted, but does not keep it.
    public void awaitLock(byte[] key, Strength strength) {
        locks.passThrough(Key.wrap(key), () -> lock(key, strength, Wait.BLOCK));
    }

    public WriterLocks writerLocks() {
        return new WriterLocks(
                this, replica, locks, reliance, k -> fresh.contains(k) || buffer.get(k) != null);
    }

    /// Releases the lock of a key whose row is gone, so that others can insert the key. Does
    /// nothing if this transaction has written the key.
    public void forgetLock(byte[] key) {
        if (buffer.get(key) == null && !fresh.contains(key)) {
            locks.reduce(Map.of(Key.wrap(key), 0));
        }
    }

    /// Sets how fresh later snapshots must be. The default is [Recency#STRICT].
    public void setRecency(Recency recency) {
        this.recency = recency;
    }

    public Recency recency() {
        return recency;
    }

    /// Sets `lock_timeout` for later waits; 0 for no limit.
    public void setLockTimeout(long millis) {
        locks.setTimeout(LockTable.nanos(millis));
    }

    /// Returns the lock that the transaction waits for, or null. Any thread.
    public @Nullable LockStatus awaitedLock() {
        return locks.awaited();
    }

    /// Locks a table in a mode of [TableLockMode]. Returns false only with [Wait#NEVER].
    public boolean lockTable(int relation, byte[] descriptor, int mode, Wait wait) {
        return tables.lock(relation, descriptor, mode, wait);
    }

    /// Takes ROW EXCLUSIVE on a table. Returns false if DDL has changed the table since the
    /// snapshot.
    public boolean relyOnTable(int relation, byte[] descriptor) {
        return tables.use(relation, descriptor, TableLockMode.ROW_EXCLUSIVE);
    }

    /// Whether the transaction has written or deleted a key.
    boolean hasWritten(byte[] key) {
        return buffer.get(key) != null;
    }

    public RowMoves moves() {
        return moves;
    }

    /// Whether the current command, or a trigger or function within it, wrote or deleted this key.
    public boolean hasJustWritten(byte[] key) {
        var own = buffer.get(key);
        return own != null
                ? own.command() >= views.seen().command()
                : fresh.hasJustSent(key, views.seen().command());
    }

    /// Whether a trigger or function wrote this key before its calling statement did. False for
    /// rows that were already sent ahead.
    public boolean hasCodeWritten(byte[] key) {
        var own = buffer.get(key);
        return own != null && own.firstDepthSince(views.seen().command()) > views.depth();
    }

    public ReadSet readSet() {
        return reliance;
    }

    public StatementViews views() {
        return views;
    }

    public DeferredChecks deferred() {
        return deferred;
    }

    public TablesInUse tables() {
        return tables;
    }

    /// Sets a savepoint, to which [#rollbackTo] restores the writes, the read set and the locks.
    /// Savepoints nest.
    public int mark() {
        // Lock requests in flight belong to the work before the savepoint.
        claims.settle();
        return savepoints.mark();
    }

    public void rollbackTo(int mark) {
        restartAt(mark);
        savepoints.unlockSince(mark);
    }

    /// Releases the locks taken since a savepoint. Only [#rollbackTo] may follow.
    public void unlockSince(int mark) {
        claims.giveUp();
        savepoints.unlockSince(mark);
    }

    /// Like [#rollbackTo], but keeps the locks, for a statement that restarts.
    public void restartAt(int mark) {
        savepoints.check(mark);
        claims.giveUp();
        savepoints.rollbackTo(mark, isolation == Isolation.SERIALIZABLE);
    }

    /// Cancels the current statement, and any wait of it, with 57014. Any thread.
    public void cancel() {
        isCancelled = true;
        locks.cancel();
    }

    public void checkCancelled() {
        if (isCancelled) {
            throw LockTable.cancelled();
        }
    }

    /// Runs the deferred checks and returns what to commit, or null if there is nothing.
    ReplicatedStore.@Nullable Effects effects() {
        if (!deferred.isEmpty()) {
            beginStatement(false);
            deferred.set(null, false);
        }
        if (buffer.isEmpty() && !fresh.hasSent()) {
            return null;
        }

        if (buffer.bytes() > COMMAND_BYTES) {
            fresh.sendAhead(PrivateRanges.ALL, number.get());
        }
        var writes = buffer.writes();
        var relied = reliance.keys();
        fresh.finish(writes, relied, reliance.ranges());
        return new ReplicatedStore.Effects(
                number.get(), reliance.rangesAt(), 0, writes, relied, reliance.ranges());
    }

    /// Releases the locks and closes the snapshots.
    void end() {
        locks.release();
        fresh.close();
        views.close();
    }
}
