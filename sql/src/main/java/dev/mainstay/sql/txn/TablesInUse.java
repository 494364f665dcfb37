package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.Transaction.Wait;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The tables that one transaction has locked, and whose descriptors its commit relies on. One
/// thread.
public final class TablesInUse {

    private static final int ROW_EXCLUSIVE = 3;

    private final Replica replica;
    private final OwnLocks locks;
    private final Reliance reliance;
    private final Map<Integer, Relied> written = new HashMap<>();

    /// The tables of statements that have not written all yet, and which statements.
    private final Map<Object, Set<Integer>> running = new HashMap<>();

    /// Of tables that were locked for writing, and where.
    private final Map<Key, Holder> descriptors = new HashMap<>();

    /// The revision of a descriptor that is known to be current, or 0 if this transaction changed
    /// it, and where the table was locked.
    private record Relied(long revision, @Nullable Holder place) {}

    TablesInUse(Replica replica, OwnLocks locks, Reliance reliance) {
        this.replica = replica;
        this.locks = locks;
        this.reliance = reliance;
    }

    boolean lock(int relation, byte[] descriptor, int mode, Wait wait) {
        boolean isTaken = locks.takeTable(relation, descriptor, mode, wait);
        if (isTaken && mode >= OwnLocks.KEEPS_WRITERS_OUT) {
            relyAnew(relation, descriptor);
        }
        return isTaken;
    }

    /// The lock may have given the descriptor a new revision. Nobody else can have done that since
    /// this transaction wrote to the table, unless its lock was lost.
    private void relyAnew(int relation, byte[] descriptor) {
        if (replica.term() == 0) {
            replica.open(Recency.STRICT).close();
        }
        var relied = written.get(relation);
        if (relied != null && relied.revision != 0 && locks.isIn(relied.place)) {
            long now = Reliance.revision(replica.record(descriptor));
            reliance.renew(Key.wrap(descriptor), relied.revision, now);
            written.put(relation, new Relied(now, relied.place));
        }
    }

    /// Until [#endWriting] the statement relies on the table as it is, also against its own code.
    public void beginWriting(Object statement, int relation) {
        running.computeIfAbsent(statement, _ -> new HashSet<>()).add(relation);
    }

    public void endWriting(Object statement) {
        running.remove(statement);
    }

    public boolean isBeingWritten(int relation) {
        return running.values().stream().anyMatch(tables -> tables.contains(relation));
    }

    boolean isWritten(int relation) {
        return written.containsKey(relation);
    }

    /// Locks a table whose rows are about to be written.
    void lockForWriting(int relation, byte[] descriptor) {
        lock(relation, descriptor, ROW_EXCLUSIVE, Wait.BLOCK);
        descriptors.put(Key.wrap(descriptor), locks.place());
    }

    /// Whether the key is the descriptor of a table whose lock this transaction has for its rows.
    boolean isLockedForWriting(Key descriptor) {
        var place = descriptors.get(descriptor);
        return place != null && locks.isIn(place) && !place.isLost();
    }

    /// @param revision of the descriptor; 0 for an own one
    void addWritten(int relation, long revision) {
        written.put(relation, new Relied(revision, locks.place()));
    }
}
