package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A transaction over a [ReplicatedStore]: reads a view, keeps its writes in memory, and at the end
/// becomes one command that says what it relied on.
final class StoreTransaction implements Transaction {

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
    final StatementViews views = new StatementViews();
    private final PendingLocks claims;

    private int command;

    /// How large the buffer may grow until somebody looks again.
    private long nextCheck;

    private Recency recency = Recency.STRICT;

    /// Volatile: set by other threads.
    private volatile boolean isCancelled;

    private final RowMoves moves;

    private final Savepoints savepoints;

    StoreTransaction(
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
        reliance = new ReadSet(fresh);
        tables = new TablesInUse(this, replica, reliance);
        claims = new PendingLocks(replica, locks);
        moves = new RowMoves(this, replica, fresh);

        savepoints = new Savepoints(buffer, deferred, moves, reliance, locks, tables);
    }

    @Override
    public Isolation isolation() {
        return isolation;
    }

    @Override
    public boolean isReadOnly() {
        return isReadOnly;
    }

    @Override
    public long id() {
        return number.publish();
    }

    @Override
    public boolean isNumbered() {
        return number.known() != 0 || !buffer.isEmpty();
    }

    @Override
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

    @Override
    public void nextCommand() {
        command++;
        fresh.beginCommand(command, views.hasOthers());
        views.show(command);
    }

    @Override
    public int seenCommand() {
        return views.seen().command();
    }

    @Override
    public int lastCommand() {
        return command;
    }

    /// Sees another one's state, before its first statement.
    void adopt(ReadView view) {
        views.begin(view, command);
    }

    @Override
    public Snapshot snapshot() {
        return views.keep();
    }

    @Override
    public void resume(Snapshot snapshot) {
        views.resume(snapshot);
    }

    @Override
    public Snapshot enter() {
        return views.enter();
    }

    @Override
    public void leave(Snapshot outer) {
        views.leave(outer);
    }

    @Override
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

    @Override
    public @Nullable Row getCommitted(byte[] key) {
        return Row.of(views.seen().view().record(key));
    }

    @Override
    public KeyCursor scanCommitted(byte[] from, byte[] to) {
        var stored = views.seen().view().records(from, to, false);
        return new MergedCursor(stored, new WriteBuffer(), 0, from, to, false);
    }

    @Override
    public @Nullable Row getNewest(byte[] key) {
        var own = buffer.get(key);
        if (own != null) {
            return own.value() == null ? null : new Row(own.value(), 0, 0);
        }
        return Row.of(replica.record(key));
    }

    @Override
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

    @Override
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

    @Override
    public void put(byte[] key, byte[] value) {
        write(key, value);
    }

    @Override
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

    @Override
    public void beginFresh(byte[] from, byte[] to) {
        fresh.add(from, to);
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        put(DeadRanges.key(DeadRanges.LEFT, from), to);
    }

    @Override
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

    @Override
    public boolean lockSoon(byte[] key, Strength strength, @Nullable Runnable clash) {
        return isolation == Isolation.READ_COMMITTED
                && buffer.get(key) == null
                && !fresh.contains(key)
                && claims.add(Key.wrap(key), strength, clash);
    }

    @Override
    public void settleLocks() {
        claims.settle();
    }

    @Override
    public void awaitLock(byte[] key, Strength strength) {
        locks.passThrough(Key.wrap(key), () -> lock(key, strength, Wait.BLOCK));
    }

    @Override
    public WriterLocks writerLocks() {
        return new WriterLocks(
                this, replica, locks, reliance, k -> fresh.contains(k) || buffer.get(k) != null);
    }

    @Override
    public void forgetLock(byte[] key) {
        if (buffer.get(key) == null && !fresh.contains(key)) {
            locks.reduce(Map.of(Key.wrap(key), 0));
        }
    }

    @Override
    public void setRecency(Recency recency) {
        this.recency = recency;
    }

    @Override
    public Recency recency() {
        return recency;
    }

    @Override
    public void setLockTimeout(long millis) {
        locks.setTimeout(LockTable.nanos(millis));
    }

    @Override
    public @Nullable LockStatus awaitedLock() {
        return locks.awaited();
    }

    @Override
    public boolean lockTable(int relation, byte[] descriptor, int mode, Wait wait) {
        return tables.lock(relation, descriptor, mode, wait);
    }

    @Override
    public boolean relyOnTable(int relation, byte[] descriptor) {
        return tables.use(relation, descriptor, TableLockMode.ROW_EXCLUSIVE);
    }

    /// Whether it has written or deleted a key.
    boolean hasWritten(byte[] key) {
        return buffer.get(key) != null;
    }

    @Override
    public RowMoves moves() {
        return moves;
    }

    @Override
    public boolean hasJustWritten(byte[] key) {
        var own = buffer.get(key);
        return own != null
                ? own.command() >= views.seen().command()
                : fresh.hasJustSent(key, views.seen().command());
    }

    @Override
    public boolean hasCodeWritten(byte[] key) {
        var own = buffer.get(key);
        return own != null && own.firstDepthSince(views.seen().command()) > views.depth();
    }

    @Override
    public void expectRevision(byte[] key, long revision) {
        if (revision != 0) {
            reliance.on(new Expect.AtRevision(Key.wrap(key), revision));
        }
    }

    @Override
    public void expectSeen(byte[] key) {
        if (buffer.get(key) == null) {
            reliance.onRecord(key, replica.record(key));
        }
    }

    @Override
    public void expectPresent(byte[] key) {
        if (buffer.get(key) == null) {
            reliance.on(new Expect.Present(Key.wrap(key)));
        }
    }

    @Override
    public void expectAbsent(byte[] key) {
        if (buffer.get(key) == null) {
            reliance.on(new Expect.Absent(Key.wrap(key)));
        }
    }

    @Override
    public void expectUnchanged(byte[] from, byte[] to) {
        try (var now = replica.open()) {
            var range = new KeyRange(Key.wrap(from), Key.wrap(to));
            reliance.onRange(range, now.position().revision());
        }
    }

    @Override
    public DeferredChecks deferred() {
        return deferred;
    }

    @Override
    public TablesInUse tables() {
        return tables;
    }

    @Override
    public int mark() {
        // Locks that are on their way belong to what came before.
        claims.settle();
        return savepoints.mark();
    }

    @Override
    public void rollbackTo(int mark) {
        restartAt(mark);
        savepoints.unlockSince(mark);
    }

    @Override
    public void unlockSince(int mark) {
        claims.giveUp();
        savepoints.unlockSince(mark);
    }

    @Override
    public void restartAt(int mark) {
        savepoints.check(mark);
        claims.giveUp();
        savepoints.rollbackTo(mark, isolation == Isolation.SERIALIZABLE);
    }

    @Override
    public void cancel() {
        isCancelled = true;
        locks.cancel();
    }

    @Override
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
