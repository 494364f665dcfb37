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

    /// Beyond it fresh rows are sent ahead.
    private static final long BUFFER_BYTES = 8 << 20;

    /// What goes into one command together.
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

    /// How large the buffer may grow until somebody looks again.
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

    /// The transaction's own number, as `pg_current_xact_id()` shows it; assigned at first use.
    public long id() {
        return number.publish();
    }

    /// Whether it has a number, or will have one because it has written.
    public boolean isNumbered() {
        return number.known() != 0 || !buffer.isEmpty();
    }

    /// @param isProven whether the view must be as new as [#setRecency] says; not needed by a
    ///   statement that only writes, since its commit is checked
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

    /// The number of the present statement's command.
    public int seenCommand() {
        return views.seen().command();
    }

    /// That of the newest one: higher once code within the statement has begun others.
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

    /// As [#get], without this transaction's own writes, and not relied on: for the catalog, which
    /// says itself what a transaction relies on.
    public @Nullable Row getCommitted(byte[] key) {
        return Row.of(views.seen().view().record(key));
    }

    /// As [#scan] forwards, without own writes, and not relied on.
    public KeyCursor scanCommitted(byte[] from, byte[] to) {
        var stored = views.seen().view().records(from, to, false);
        return new MergedCursor(stored, new WriteBuffer(), 0, from, to, false);
    }

    /// The newest committed state of a key, or this transaction's write, whatever the view: for
    /// uniqueness and foreign keys, and for a row whose lock has been waited for. Hold its lock.
    public @Nullable Row getNewest(byte[] key) {
        var own = buffer.get(key);
        if (own != null) {
            return own.value() == null ? null : new Row(own.value(), 0, 0);
        }
        return Row.of(replica.record(key));
    }

    /// Rows `from <= key < to`. With SERIALIZABLE the range is validated at commit.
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

    /// As [#scan], of the newest committed state and all own writes.
    public KeyCursor scanNewest(byte[] from, byte @Nullable [] to) {
        // The cursor keeps the state that it walks, which lacks what is sent ahead meanwhile.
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
        // What was sent cannot be taken back alone, not even if the rest could not be sent.
        int before = savepoints.makeVoid();
        if (fresh.sendAhead(command, number.get())) {
            buffer.forgetOrder();
        } else {
            savepoints.restore(before);
        }
        buffer.checkSize();
        nextCheck = buffer.bytes() + BUFFER_BYTES;
    }

    /// Nobody else reads or writes keys `from <= key < to` before this transaction commits, as
    /// those of a table that it has just created: they need no locks, and may be stored ahead in
    /// any amount.
    public void beginFresh(byte[] from, byte[] to) {
        fresh.add(from, to);
    }

    /// Everything in the range, by one decision; for TRUNCATE and DROP. Only for ranges that nobody
    /// else writes: hold the table's lock.
    public void deleteRange(byte[] from, byte[] to) {
        put(DeadRanges.key(DeadRanges.LEFT, from), to);
    }

    /// Locks a key until the end of the transaction; false only with [Wait#NEVER]. With REPEATABLE
    /// READ and above 40001 if the key changed since the view.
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

    /// DDL compares catalog objects itself.
    private void checkUnchanged(byte[] key, Strength strength) {
        if (isolation != Isolation.READ_COMMITTED
                && key[0] != Keyspace.CATALOG
                && !hasWritten(key)) {
            ReadSet.checkUnchanged(replica.record(key), views.seen().view().record(key), strength);
        }
    }

    /// Asks for the lock of a key that this transaction has not written, and goes on meanwhile, if
    /// that saves time. Else false, and nothing was asked for.
    ///
    /// @param clash for a key that is to be inserted: runs if somebody else was faster, before
    ///   [#settleLocks] returns
    public boolean lockSoon(byte[] key, Strength strength, @Nullable Runnable clash) {
        return isolation == Isolation.READ_COMMITTED
                && buffer.get(key) == null
                && !fresh.contains(key)
                && claims.add(Key.wrap(key), strength, clash);
    }

    /// Waits for all that [#lockSoon] asked for. To be called at the end of each statement.
    public void settleLocks() {
        claims.settle();
    }

    /// Waits until nobody else holds a lock that forbids this one, but does not keep it.
    public void awaitLock(byte[] key, Strength strength) {
        locks.passThrough(Key.wrap(key), () -> lock(key, strength, Wait.BLOCK));
    }

    public WriterLocks writerLocks() {
        return new WriterLocks(
                this, replica, locks, reliance, k -> fresh.contains(k) || buffer.get(k) != null);
    }

    /// Gives back the lock of a key that is gone, unless this transaction has written it: others
    /// may insert it.
    public void forgetLock(byte[] key) {
        if (buffer.get(key) == null && !fresh.contains(key)) {
            locks.reduce(Map.of(Key.wrap(key), 0));
        }
    }

    /// How new views are from now on; [Recency#STRICT] until then.
    public void setRecency(Recency recency) {
        this.recency = recency;
    }

    public Recency recency() {
        return recency;
    }

    /// From now on locks are waited for at most so long; 0 is for ever.
    public void setLockTimeout(long millis) {
        locks.setTimeout(LockTable.nanos(millis));
    }

    /// The lock that it waits for, or null. Any thread.
    public @Nullable LockStatus awaitedLock() {
        return locks.awaited();
    }

    /// Locks a table in a mode of [TableLockMode]; false only with [Wait#NEVER].
    public boolean lockTable(int relation, byte[] descriptor, int mode, Wait wait) {
        return tables.lock(relation, descriptor, mode, wait);
    }

    /// [TablesInUse#use] for a table whose rows are about to be written.
    public boolean relyOnTable(int relation, byte[] descriptor) {
        return tables.use(relation, descriptor, TableLockMode.ROW_EXCLUSIVE);
    }

    /// Whether it has written or deleted a key.
    boolean hasWritten(byte[] key) {
        return buffer.get(key) != null;
    }

    /// Where rows are whose keys have changed.
    public RowMoves moves() {
        return moves;
    }

    /// Whether the present command wrote or deleted this key, or code within it.
    public boolean hasJustWritten(byte[] key) {
        var own = buffer.get(key);
        return own != null
                ? own.command() >= views.seen().command()
                : fresh.hasJustSent(key, views.seen().command());
    }

    /// Whether that code was the first, as far as the row is still in memory.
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

    /// A mark to which [#rollbackTo] takes writes, expectations and locks back. Marks nest.
    public int mark() {
        // Locks that are on their way belong to what came before.
        claims.settle();
        return savepoints.mark();
    }

    public void rollbackTo(int mark) {
        restartAt(mark);
        savepoints.unlockSince(mark);
    }

    /// Gives back the locks that were taken since a mark. Only [#rollbackTo] may follow.
    public void unlockSince(int mark) {
        claims.giveUp();
        savepoints.unlockSince(mark);
    }

    /// As [#rollbackTo], but the locks stay, for a statement that begins again.
    public void restartAt(int mark) {
        savepoints.check(mark);
        claims.giveUp();
        savepoints.rollbackTo(mark, isolation == Isolation.SERIALIZABLE);
    }

    /// Ends whatever this transaction waits for, and its statement, with 57014.
    public void cancel() {
        isCancelled = true;
        locks.cancel();
    }

    public void checkCancelled() {
        if (isCancelled) {
            throw LockTable.cancelled();
        }
    }

    /// Null if there is nothing to commit.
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

    /// Gives back everything that it holds.
    void end() {
        locks.release();
        fresh.close();
        views.close();
    }
}
