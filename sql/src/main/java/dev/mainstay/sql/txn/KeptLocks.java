package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.Transaction.Strength;
import dev.mainstay.sql.txn.Transaction.Wait;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Locks on which one transaction's foreign and deferrable keys rest, so that it must have them
/// when its commit is applied. One thread.
///
/// Who deletes a parent looks for children under its lock, and its commit does not say that it
/// found none. So it is not enough that the row is there when a child is committed: the child must
/// have the lock then. If it has lost that, it takes it anew.
public final class KeptLocks {

    private static final int ROW_SHARE = 2;

    private final StoreTransaction transaction;
    private final Replica replica;
    private final OwnLocks locks;
    private final Reliance reliance;
    private final FreshRanges fresh;

    /// By the key in the index that is referred to.
    private final SequencedMap<Key, Kept> parents = new LinkedHashMap<>();

    /// By their numbers. No savepoint gives them back.
    private final Map<Integer, Kept> tables = new HashMap<>();

    /// @param key of a row, or of a table's descriptor
    /// @param revision of the key in the index, or of the descriptor
    /// @param place where it was locked
    private record Kept(Key key, long revision, @Nullable Holder place) {}

    KeptLocks(StoreTransaction transaction, Replica replica, Reliance reliance, FreshRanges fresh) {
        this.transaction = transaction;
        this.replica = replica;
        this.locks = transaction.locks;
        this.reliance = reliance;
        this.fresh = fresh;
    }

    /// A row that is locked with KEY SHARE must stay until the commit, under this key of an index.
    ///
    /// @param revision of `entry`; 0 if the transaction has written it, which protects it
    public void keepParent(byte[] entry, byte[] row, long revision) {
        if (revision != 0 && !fresh.contains(row)) {
            var key = Key.wrap(entry);
            reliance.on(new Expect.Present(key));
            parents.putIfAbsent(key, new Kept(Key.wrap(row), revision, locks.present()));
        }
    }

    /// Locks a table in which parents or children are looked for (ROW SHARE), so that its rows stay
    /// where they are. False if it is no longer as the statement sees it, 40001 if no later one
    /// would see it either.
    public boolean keepTable(int relation, byte[] descriptor) {
        if (tables.containsKey(relation)
                || transaction.tables.isWritten(relation)
                || transaction.hasWritten(descriptor)) {
            return true;
        }
        transaction.lockTable(relation, descriptor, ROW_SHARE, Wait.BLOCK);
        var now = replica.record(descriptor);
        var seen = transaction.getCommitted(descriptor);
        // A lock alone may give it a new revision.
        if (seen == null || !seen.isSame(Transaction.Row.of(now))) {
            if (transaction.isolation() != Transaction.Isolation.READ_COMMITTED) {
                throw Reliance.broken("update");
            }
            return false;
        }
        tables.put(
                relation, new Kept(Key.wrap(descriptor), Reliance.revision(now), locks.present()));
        return true;
    }

    /// Locks a key against all others. The commit is void if the lock is lost before it.
    public void lock(byte[] key) {
        if (!fresh.contains(key)) {
            locks.fenceAfter(() -> transaction.lock(key, Strength.UPDATE, Wait.BLOCK));
        }
    }

    /// From now on the commit is void if a lock is lost before it. False if one was lost already.
    public boolean keepAll() {
        return locks.keep();
    }

    int mark() {
        return parents.size();
    }

    void rollbackTo(int mark) {
        while (parents.size() > mark) {
            parents.pollLastEntry();
        }
    }

    /// Before the commit, which is void if the locks are lost after this.
    void secure() {
        if (!parents.isEmpty() || !tables.isEmpty()) {
            locks.fenceAfter(() -> {
                tables.forEach(this::secureTable);
                parents.forEach(this::secureParent);
            });
        }
    }

    private void secureTable(int relation, Kept table) {
        if (!locks.isIn(table.place)) {
            locks.takeTable(relation, table.key.bytes(), ROW_SHARE, Wait.BLOCK);
            reliance.on(new Expect.AtRevision(table.key, table.revision));
        }
    }

    private void secureParent(Key entry, Kept parent) {
        int mode = Strength.KEY_SHARE.mode();
        if (!locks.holdsRow(parent.key, mode)) {
            locks.takeRow(parent.key, mode, Wait.BLOCK);
        }
        if (!locks.isIn(parent.place) && !entry.equals(parent.key)) {
            // Else it may be another row's by now, which is not locked.
            reliance.on(new Expect.AtRevision(entry, parent.revision));
        }
    }
}
