package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.QueuedCommit;
import dev.mainstay.sql.txn.owner.LocalLockOwners;
import dev.mainstay.sql.txn.owner.OwnedLocks;
import dev.mainstay.sql.txn.owner.SessionLocks;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A transaction: it reads a snapshot, buffers its writes, and commits as one log command that
/// carries the writes and the [ReadSet]. Used by one thread, except for [#cancel].
///
/// Each statement starts with [#beginStatement], which takes a new snapshot under READ COMMITTED.
/// Reads see the snapshot and this transaction's writes of **earlier** commands. The writes of the
/// current command become visible at [#nextCommand], so an UPDATE never meets its own rows. Only
/// [#getNewest] and [#scanNewest] see everything.
public final class Transaction {

    /// A larger buffer sends the rows of its private ranges ahead before it commits.
    private static final long COMMAND_BYTES = Thresholds.of(1 << 20, 200);

    private final ReplicatedStore store;

    final TransactionId number;
    final OwnedLocks locks;
    final SessionLocks session;

    /// Volatile: written by the session's thread, and read by the watchdog.
    private volatile Isolation isolation;

    private boolean isReadOnly;
    private final TempDirectory temp;
    private final long heapLimit;

    final WriteBuffer buffer;
    final PrivateRanges privateRanges;
    private final ReadSet readSet;
    private final TablesInUse tables;
    private final TablesRead tablesRead = new TablesRead(this);

    public final WriteCounts written = new WriteCounts();
    public final RelationCounts counts = new RelationCounts();
    private final DeferredChecks deferred;
    private final TransactionSnapshots snapshots = new TransactionSnapshots();
    private final KeyLocks keyLocks;
    public final LockPrefetch prefetch;
    public final DryRun dryRun = new DryRun(this);
    final ReusedKeys reusedKeys;

    private int command;

    private Recency recency = Recency.STRICT;

    /// Volatile: set by other threads.
    private volatile boolean isCancelled;

    private final RowMoves moves;

    private final ChangeLog changeLog = new ChangeLog(this);
    private final Savepoints savepoints;
    private final Predecessors predecessors = new Predecessors(this);

    /// Set by [EarlyLockRelease] once other transactions may depend on this one's commit.
    @Nullable QueuedCommit queuedCommit;

    /// Set by [CommitReceipts#attach].
    UnaryOperator<ReplicatedStore.Effects> receipt = UnaryOperator.identity();

    Transaction(
            ReplicatedStore store,
            LocalTransactionIds ids,
            LocalLockOwners owners,
            SessionLocks session,
            Isolation isolation,
            boolean isReadOnly,
            TempDirectory temp,
            long heapLimit) {
        this.store = store;
        this.temp = temp;
        this.heapLimit = heapLimit;
        buffer = new WriteBuffer(temp, heapLimit);
        this.session = session;
        this.locks = session.beginTransaction(owners);
        number = new TransactionId(store, ids::begin, locks::guardedId);
        this.isolation = isolation;
        this.isReadOnly = isReadOnly;
        privateRanges = new PrivateRanges(store, buffer, heapLimit / 2, ids, locks);
        readSet = new ReadSet(store, buffer, privateRanges, temp, heapLimit / 2);
        tables = new TablesInUse(this, store, readSet);
        keyLocks = new KeyLocks(this, store);
        prefetch = new LockPrefetch(this, store);
        deferred = new DeferredChecks(prefetch);
        moves = new RowMoves(this, store, privateRanges, temp, collectionLimit());
        reusedKeys = new ReusedKeys(store);
        savepoints = new Savepoints(this);
    }

    public ReplicatedStore store() {
        return store;
    }

    public TempDirectory tempDirectory() {
        return temp;
    }

    /// Returns the heap bytes at which something that a statement collects for each row spills.
    public long collectionLimit() {
        return heapLimit / 4;
    }

    /// Returns the oid of the database whose tables the transaction reads and locks.
    public int databaseOid() {
        return session.database;
    }

    /// Returns the key of a relation's descriptor.
    public byte[] descriptorKey(int relation) {
        return DatabaseKeys.descriptor(session.database, relation);
    }

    public Isolation isolation() {
        return isolation;
    }

    public boolean isReadOnly() {
        return isReadOnly;
    }

    /// Changes the modes of a transaction that has read no rows yet. Its locks stay.
    public void setModes(Isolation isolation, boolean isReadOnly) {
        this.isolation = isolation;
        this.isReadOnly = isReadOnly;
    }

    /// Returns the id that `pg_current_xact_id()` shows. The first call assigns it, by a commit.
    public long shownId() {
        dryRun.beforeEffect();
        return number.show(() -> privateRanges.announce(locks));
    }

    /// Gives the transaction an id that no longer changes, and returns it.
    public long id() {
        return number.publish();
    }

    /// Returns the id under which the transaction was proposed last, or 0.
    public long number() {
        return number.known();
    }

    /// Whether the transaction has an id, or will get one because it has written.
    public boolean hasId() {
        return number.known() != 0 || !buffer.isEmpty() || changeLog.hasChanges();
    }

    /// Begins a statement, and takes a snapshot if the isolation level calls for one.
    ///
    /// @param isProven whether the snapshot must be as fresh as [#setRecency] demands. [ReadProof]
    ///   says which of a client's statements can do without the proof
    public void beginStatement(boolean isProven) {
        isCancelled = false;
        command++;
        snapshots.isAssuming &= !isProven || snapshots.depth() > 0;
        if (snapshots.depth() == 0) {
            dryRun.end();
        }
        locks.beginStatement();
        privateRanges.beginCommand(command, snapshots.hasOthers());
        if (snapshots.hasBegun() && isolation != Isolation.READ_COMMITTED) {
            snapshots.setCommand(command);
        } else {
            var view = isProven || recency.isLocal() ? store.open(recency) : store.open();
            snapshots.begin(checked(view), command);
            tables.noteSnapshot();
        }
    }

    /// Gives the current statement the newest state of this node as its snapshot.
    void renewSnapshot() {
        snapshots.begin(checked(store.open()), currentCommand());
    }

    /// Returns a view that has just been opened, or closes it; see [OwnedLocks#checkAfterRead].
    private ReadView checked(ReadView view) {
        try {
            locks.checkAfterRead(false);
            return view;
        } catch (RuntimeException e) {
            view.close();
            throw e;
        }
    }

    public void nextCommand() {
        command++;
        privateRanges.beginCommand(command, snapshots.hasOthers());
        snapshots.setCommand(command);
    }

    /// Returns the command number of the current statement.
    public int currentCommand() {
        return snapshots.current().command();
    }

    /// Returns the newest command number. It exceeds [#currentCommand] once a function or trigger
    /// has run statements of its own.
    public int lastCommand() {
        return command;
    }

    public @Nullable StoredValue get(byte[] key) {
        var now = snapshots.current();
        var visible = buffer.seenBy(key, now.command());
        if (visible != null) {
            predecessors.beforeRead(key);
            reusedKeys.checkOwnWrite(key, now.view());
            return visible.value() == null ? null : new StoredValue(visible.value(), 0, 0);
        }
        var ahead = privateRanges.view(key, now.command());
        if (ahead != null) {
            return StoredValue.own(ahead.record(key));
        }
        var record = now.view().record(key);
        if (recordsReads()) {
            readSet.addRecord(key, record);
        }
        return StoredValue.of(record);
    }

    private boolean recordsReads() {
        return isolation == Isolation.SERIALIZABLE && !isReadOnly && !dryRun.isRunning();
    }

    /// Returns a value that this transaction has written and then replaced or deleted, or null.
    public byte @Nullable [] getReplaced(byte[] key) {
        return buffer.replaced(key);
    }

    /// Like [#get], but ignores own writes and adds nothing to the read set. For the catalog, which
    /// declares its dependencies itself.
    public @Nullable StoredValue getCommitted(byte[] key) {
        return StoredValue.of(snapshots.current().view().record(key));
    }

    /// Like an ascending [#scan], but ignores own writes and adds nothing to the read set.
    public KeyCursor scanCommitted(byte[] from, byte[] to) {
        var stored = snapshots.current().view().records(from, to, false);
        return new MergedCursor(stored, new WriteBuffer(temp, 0), 0, from, to, false, false);
    }

    /// Returns this transaction's latest write of a key, or else its newest committed version,
    /// regardless of the snapshot. For unique and foreign key checks, and for a row whose lock was
    /// waited for. The caller must hold the key's lock.
    public @Nullable StoredValue getNewest(byte[] key) {
        return getNewest(key, null);
    }

    public @Nullable StoredValue getNewest(byte[] key, @Nullable NewestRows rows) {
        if (!privateRanges.prepareRead(key)) {
            return null;
        }
        var own = buffer.newest(key);
        if (own != null) {
            predecessors.beforeRead(key);
            return own.value() == null ? null : new StoredValue(own.value(), 0, 0);
        }
        var record = rows == null ? store.record(key) : rows.record(key);
        locks.checkAfterRead(false);
        return privateRanges.contains(key) ? StoredValue.own(record) : StoredValue.of(record);
    }

    /// Scans the rows with `from <= key < to`. Under SERIALIZABLE the range joins the read set.
    public KeyCursor scan(byte[] from, byte @Nullable [] to, boolean isDescending) {
        var now = snapshots.current();
        var ahead = privateRanges.view(from, now.command());
        if (ahead != null) {
            return merged(ahead, now.command(), from, to, isDescending);
        }
        if (recordsReads()) {
            readSet.addScanned(KeyRange.copyOf(from, to), now.view().position());
        }
        return merged(now.view(), now.command(), from, to, isDescending)
                .onHiding(key -> reusedKeys.checkOwnWrite(key, now.view()));
    }

    /// Like an ascending [#scan], but returns only own writes. For a caller that knows the
    /// snapshot's keys in the range, which must not be private.
    public KeyCursor scanBuffered(byte[] from, byte[] to) {
        var now = snapshots.current();
        if (recordsReads()) {
            readSet.addScanned(KeyRange.copyOf(from, to), now.view().position());
        }
        predecessors.beforeRead(from);
        return new MergedCursor(
                MergedCursor.NO_ROWS, buffer, now.command(), from, to, false, false);
    }

    /// Like [#scan], but over the newest committed state and all own writes.
    public KeyCursor scanNewest(byte[] from, byte @Nullable [] to) {
        privateRanges.settle(from);
        try (var view = checked(store.open())) {
            return scanNewest(view, from, to);
        }
    }

    /// Opens the newest state for several scans, between which the transaction must not write.
    public ReadView openNewest() {
        privateRanges.settle();
        return checked(store.open());
    }

    /// @param view from [#openNewest]
    public KeyCursor scanNewest(ReadView view, byte[] from, byte @Nullable [] to) {
        var cursor = merged(view, Integer.MAX_VALUE, from, to, false);
        return privateRanges.contains(from)
                ? cursor.onClose(buffer.pin(KeyRange.copyOf(from, to)))
                : cursor;
    }

    /// Whether the transaction has writes in a range that the store does not have yet.
    public boolean hasBuffered(byte[] from, byte[] to) {
        return buffer.cursor(from, to, false).peek() != null;
    }

    private MergedCursor merged(
            ReadView view, int command, byte[] from, byte @Nullable [] to, boolean isDescending) {
        predecessors.beforeRead(from);
        var stored = view.records(from, to, isDescending);
        return new MergedCursor(
                stored, buffer, command, from, to, isDescending, privateRanges.contains(from));
    }

    public void put(byte[] key, byte[] value) {
        write(key, value);
    }

    public void delete(byte[] key) {
        write(key, null);
    }

    void checkWritable() {
        if (isReadOnly) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION, "cannot write in a read-only transaction");
        }
    }

    private void write(byte[] key, byte @Nullable [] value) {
        checkWritable();
        written.add(key, value);
        dryRun.noteWrite();
        if (privateRanges.append(key, value, command, snapshots.depth())) {
            return;
        }
        buffer.write(key, value, command, snapshots.depth());
        if (buffer.isFull()) {
            privateRanges.shrinkBuffer(command);
        }
    }

    public OwnedLocks locks() {
        return locks;
    }

    public KeyLocks keyLocks() {
        return keyLocks;
    }

    public WriterLocks writerLocks() {
        return new WriterLocks(this);
    }

    /// Whether the transaction has written a key, or the key lies in one of its [PrivateRanges].
    public boolean isOwn(byte[] key) {
        return privateRanges.contains(key) || hasWritten(key);
    }

    /// Sets how fresh later snapshots must be. The default is [Recency#STRICT].
    public void setRecency(Recency recency) {
        this.recency = recency;
        locks.setUsesCache(recency.isLinearizable());
    }

    public Recency recency() {
        return recency;
    }

    /// Whether the transaction has written or deleted a key.
    boolean hasWritten(byte[] key) {
        return privateRanges.prepareRead(key) && buffer.contains(key);
    }

    public ChangeLog changeLog() {
        return changeLog;
    }

    public RowMoves moves() {
        return moves;
    }

    /// Whether the current command, or a trigger or function within it, wrote or deleted this key.
    public boolean hasJustWritten(byte[] key) {
        int newest = privateRanges.prepareRead(key) ? buffer.newestCommand(key) : -1;
        return newest >= 0
                ? newest >= snapshots.current().command()
                : privateRanges.hasJustSent(key, snapshots.current().command());
    }

    /// Whether a trigger or function wrote this key before its calling statement did.
    public boolean wasWrittenByNestedCode(byte[] key) {
        return privateRanges.prepareRead(key)
                && buffer.firstDepthSince(key, currentCommand()) > snapshots.depth()
                && !privateRanges.hasJustSent(key, currentCommand());
    }

    public PrivateRanges privateRanges() {
        return privateRanges;
    }

    public Savepoints savepoints() {
        return savepoints;
    }

    public Predecessors predecessors() {
        return predecessors;
    }

    public ReadSet readSet() {
        return readSet;
    }

    public TransactionSnapshots snapshots() {
        return snapshots;
    }

    public DeferredChecks deferred() {
        return deferred;
    }

    public TablesInUse tables() {
        return tables;
    }

    public TablesRead tablesRead() {
        return tablesRead;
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
        // SET TRANSACTION READ ONLY may follow the last write.
        isReadOnly = false;
        stateSize(Math.max(written.bytes, changeLog.store()));
        privateRanges.settle();
        if (buffer.isEmpty() && !privateRanges.hasSent()) {
            return null;
        }
        tables.checkScannedStorage();
        if (buffer.hasSpilled() || buffer.heapBytes() > COMMAND_BYTES) {
            privateRanges.sendAll(true);
        }
        boolean isLarge =
                buffer.hasSpilled() || readSet.hasSpilled() || buffer.heapBytes() > heapLimit / 2;
        return receipt.apply(
                new BufferedEffects(buffer, readSet).toEffects(number, isLarge, privateRanges));
    }

    /// Makes a large commit count at its size for the lag of replication slots, if there are any.
    private void stateSize(long bytes) {
        if (bytes >= ChangeLog.PIECE_BYTES
                && (!buffer.isEmpty() || privateRanges.hasSent())
                && (changeLog.hasChanges() || hasSlots())) {
            put(Keyspace.COMMIT_SIZE.bytes(), new ByteSink(Long.BYTES).int64(bytes).toByteArray());
        }
    }

    private boolean hasSlots() {
        var from = Keyspace.SLOTS.from().bytes();
        try (var view = store.open();
                var slots = view.records(from, DeadRanges.after(from), false)) {
            return slots.next();
        }
    }

    /// Releases the locks, closes the snapshots and deletes the temporary files.
    void end() {
        Interrupts.hold(() -> {
            session.endTransaction(locks);
            number.end();
        });
        privateRanges.end();
        snapshots.close();
        buffer.close();
        readSet.close();
        moves.close();
        changeLog.close();
        deferred.close();
    }
}
