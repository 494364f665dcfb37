package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The rows that one transaction's foreign keys refer to. One thread.
///
/// Who deletes such a row looks for children under its lock, and its commit does not say that it
/// found none. So it is not enough that the row is there when the child is committed: the child
/// must have the lock then. If it has lost that, it takes it anew.
public final class Parents {

    private final OwnLocks locks;
    private final Reliance reliance;
    private final FreshRanges fresh;

    /// By the key in the index that is referred to.
    private final SequencedMap<Key, Parent> kept = new LinkedHashMap<>();

    /// @param revision of the key in the index
    private record Parent(Key row, long revision) {}

    Parents(OwnLocks locks, Reliance reliance, FreshRanges fresh) {
        this.locks = locks;
        this.reliance = reliance;
        this.fresh = fresh;
    }

    /// A row that is locked with KEY SHARE must stay until the commit, under this key of an index.
    ///
    /// @param revision of `entry`; 0 if the transaction has written it, which protects it
    public void keep(byte[] entry, byte[] row, long revision) {
        if (revision != 0 && !fresh.contains(row)) {
            var key = Key.wrap(entry);
            reliance.on(new Expect.Present(key));
            kept.putIfAbsent(key, new Parent(Key.wrap(row), revision));
        }
    }

    int mark() {
        return kept.size();
    }

    void rollbackTo(int mark) {
        while (kept.size() > mark) {
            kept.pollLastEntry();
        }
    }

    /// Before the commit, which is void if the locks are lost after this.
    void secure() {
        if (!kept.isEmpty()) {
            locks.fenceAfter(() -> kept.forEach(this::lock));
        }
    }

    private void lock(Key entry, Parent parent) {
        int mode = Transaction.Strength.KEY_SHARE.mode();
        if (!locks.holdsRow(parent.row, mode)) {
            locks.takeRow(parent.row, mode, Transaction.Wait.BLOCK);
            if (!entry.equals(parent.row)) {
                // Else it may be another row's by now, which is not locked.
                reliance.on(new Expect.AtRevision(entry, parent.revision));
            }
        }
    }
}
