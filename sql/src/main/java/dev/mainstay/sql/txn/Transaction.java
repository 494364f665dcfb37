package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A transaction as the engine uses it. One thread; [#cancel] from any.
///
/// A statement begins with [#beginStatement]: with READ COMMITTED the view is new then. Reads see
/// the view and this transaction's writes of **earlier** commands: what the present command writes
/// shows after [#nextCommand], so an UPDATE never meets its own rows. Only [#getNewest] sees
/// everything.
public interface Transaction {

    enum Isolation {
        READ_COMMITTED,
        REPEATABLE_READ,
        SERIALIZABLE
    }

    /// How long a lock is waited for.
    enum Wait {
        /// Until `lock_timeout`; 40P01 for whoever closes a circle.
        BLOCK,
        /// Not at all: the answer is false.
        NEVER
    }

    /// PostgreSQL's four row locks, and three modes that order a check of a unique key behind the
    /// open writers of the row that has the key.
    enum Strength {
        /// Waits for REWRITE and REMOVAL, but not for a transaction that has only locked the row.
        EXISTENCE(0),
        KEY_SHARE(1),
        SHARE(2),
        NO_KEY_UPDATE(3),
        UPDATE(4),
        /// UPDATE, held by a transaction that deletes the row or changes a key of it.
        REMOVAL(5),
        /// NO_KEY_UPDATE, held by a transaction that updates the row.
        REWRITE(6);

        private final int mode;

        Strength(int mode) {
            this.mode = mode;
        }

        int mode() {
            return mode;
        }
    }

    /// One row or entry: `revision` is 0 for this transaction's own write.
    record Row(byte[] value, int offset, long revision) {

        /// Whether both have the same value, whoever wrote it.
        public boolean isSame(@Nullable Row other) {
            return other != null
                    && Arrays.equals(
                            value,
                            offset,
                            value.length,
                            other.value,
                            other.offset,
                            other.value.length);
        }

        static @Nullable Row of(byte @Nullable [] record) {
            return record == null
                    ? null
                    : new Row(
                            record, VersionRecords.SQL_HEADER, VersionRecords.modRevision(record));
        }
    }

    Isolation isolation();

    boolean isReadOnly();

    /// The transaction's own number, as `pg_current_xact_id()` shows it; assigned at first use.
    long id();

    /// Whether it has a number, or will have one because it has written.
    boolean isNumbered();

    /// @param isProven whether the view must be as new as [#setRecency] says; not needed by a
    ///   statement that only writes, since its commit is checked
    void beginStatement(boolean isProven);

    /// How new views are from now on; [Recency#STRICT] until then.
    void setRecency(Recency recency);

    Recency recency();

    void nextCommand();

    /// The number of the present statement's command.
    int seenCommand();

    /// That of the newest one: higher once code within the statement has begun others.
    int lastCommand();

    /// What the present statement sees, for a portal that goes on later; [#resume] returns to it.
    /// Kept until the transaction ends.
    Snapshot snapshot();

    void resume(Snapshot snapshot);

    /// Code begins in the midst of the present statement: other statements may begin and end until
    /// [#leave] goes back to it.
    Snapshot enter();

    void leave(Snapshot outer);

    /// What a statement sees.
    interface Snapshot {}

    @Nullable Row get(byte[] key);

    /// As [#get], without this transaction's own writes, and not relied on: for the catalog, which
    /// says itself what a transaction relies on.
    @Nullable Row getCommitted(byte[] key);

    /// As [#scan] forwards, without own writes, and not relied on.
    KeyCursor scanCommitted(byte[] from, byte[] to);

    /// The newest committed state of a key, or this transaction's write, whatever the view: for
    /// uniqueness and foreign keys, and for a row whose lock has been waited for. Hold its lock.
    @Nullable Row getNewest(byte[] key);

    /// Rows `from <= key < to`. With SERIALIZABLE the range is validated at commit.
    KeyCursor scan(byte[] from, byte @Nullable [] to, boolean isDescending);

    /// As [#scan], of the newest committed state and all own writes.
    KeyCursor scanNewest(byte[] from, byte @Nullable [] to);

    void put(byte[] key, byte[] value);

    void delete(byte[] key);

    /// Everything in the range, by one decision; for TRUNCATE and DROP. Only for ranges that nobody
    /// else writes: hold the table's lock.
    void deleteRange(byte[] from, byte[] to);

    /// Nobody else reads or writes keys `from <= key < to` before this transaction commits, as
    /// those of a table that it has just created: they need no locks, and may be stored ahead in
    /// any amount.
    void beginFresh(byte[] from, byte[] to);

    /// Locks a key until the end of the transaction; false only with [Wait#NEVER]. With REPEATABLE
    /// READ and above 40001 if the key changed since the view.
    boolean lock(byte[] key, Strength strength, Wait wait);

    /// Asks for the lock of a key that this transaction has not written, and goes on meanwhile, if
    /// that saves time. Else false, and nothing was asked for.
    ///
    /// @param clash for a key that is to be inserted: runs if somebody else was faster, before
    ///   [#settleLocks] returns
    boolean lockSoon(byte[] key, Strength strength, @Nullable Runnable clash);

    /// Waits for all that [#lockSoon] asked for. To be called at the end of each statement.
    void settleLocks();

    /// Waits until nobody else holds a lock that forbids this one, but does not keep it.
    void awaitLock(byte[] key, Strength strength);

    WriterLocks writerLocks();

    /// Gives back the lock of a key that is gone, unless this transaction has written it: others
    /// may insert it.
    void forgetLock(byte[] key);

    /// From now on locks are waited for at most so long; 0 is for ever.
    void setLockTimeout(long millis);

    /// Locks a table in a mode of [TableLockMode]; false only with [Wait#NEVER].
    boolean lockTable(int relation, byte[] descriptor, int mode, Wait wait);

    /// [TablesInUse#use] for a table whose rows are about to be written.
    boolean relyOnTable(int relation, byte[] descriptor);

    /// The lock that it waits for, or null. Any thread.
    @Nullable LockStatus awaitedLock();

    /// Where rows are whose keys have changed.
    RowMoves moves();

    /// Whether the present command wrote or deleted this key, or code within it.
    boolean hasJustWritten(byte[] key);

    /// Whether that code was the first, as far as the row is still in memory.
    boolean hasCodeWritten(byte[] key);

    /// The commit fails with 40001 unless the key's newest version is still that of `revision`, as
    /// [#getNewest] gave it. Own writes need none.
    void expectRevision(byte[] key, long revision);

    /// As [#expectRevision], or [#expectAbsent], by what the key is now.
    void expectSeen(byte[] key);

    /// The commit fails with 40001 unless the key still exists.
    void expectPresent(byte[] key);

    /// The commit fails with 40001 if the key exists.
    void expectAbsent(byte[] key);

    /// The commit fails with 40001 if anything in the range changes from now on.
    void expectUnchanged(byte[] from, byte[] to);

    DeferredChecks deferred();

    TablesInUse tables();

    /// A mark to which [#rollbackTo] takes writes, expectations and locks back. Marks nest.
    int mark();

    void rollbackTo(int mark);

    /// As [#rollbackTo], but the locks stay, for a statement that begins again.
    void restartAt(int mark);

    /// Gives back the locks that were taken since a mark. Only [#rollbackTo] may follow.
    void unlockSince(int mark);

    /// Ends whatever this transaction waits for, and its statement, with 57014.
    void cancel();

    void checkCancelled();
}
