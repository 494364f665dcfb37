package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.Transaction.Wait;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What one transaction has locked, wherever the table of locks is. Its thread, but for [#cancel]
/// and what [LocksInUse] says.
final class OwnLocks implements LocksInUse {

    /// Rows are locked by their keys; tables by this and their number, which no key begins with.
    private static final byte TABLE_LOCK = 0;

    /// From this mode on a table's lock keeps writers out.
    static final int KEEPS_WRITERS_OUT = 4;

    private static final int STRONGEST = 8;

    private static final byte[] NO_TABLE = {};

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /// Places that are lost so soon after each other are lost for one reason.
    private static final long LOSSES_APART_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<Holder> places;
    private final LongSupplier ids;
    private long timeoutNanos;

    /// Volatile, like the next: others cancel.
    private volatile @Nullable Holder holder;

    private volatile boolean isCancelled;

    /// Whether the present statement knows that its place is good, as far as anybody can.
    private boolean isPlaceKnown;

    /// Rows that were locked since the first mark, for going back.
    private final List<Key> taken = new ArrayList<>();

    private boolean isMarked;

    /// Whether a place was lost with what it held.
    private boolean hasLost;

    /// Whether the commit relies on the place, and on one that was lost.
    private boolean isGuarded;

    private boolean isVoid;

    /// Places lost one soon after the other, and when the first and the last of them were.
    private int losses;

    private long lostFirst;
    private long lostLast;

    /// The term in which the place was good when it was last relied on.
    private long goodTerm;

    /// See [#term].
    private long term;

    /// @param places gives a place in the table of the node that leads
    /// @param ids gives the transaction's number
    OwnLocks(Supplier<Holder> places, LongSupplier ids, long timeoutNanos) {
        this.places = places;
        this.ids = ids;
        this.timeoutNanos = timeoutNanos;
    }

    void setTimeout(long nanos) {
        timeoutNanos = nanos;
    }

    /// Whatever was cancelled is over: this statement may wait again.
    void beginStatement() {
        isPlaceKnown = false;
        if (isCancelled) {
            isCancelled = false;
            var present = holder;
            if (present != null) {
                present.resume();
            }
        }
    }

    boolean holdsRow(Key key, int mode) {
        var present = holder;
        return present != null && present.holds(key, mode);
    }

    boolean takeRow(Key key, int mode, Wait wait) {
        var request = new LockRequest(key, false, mode);
        // What an advisory lock protects is known to its user alone.
        boolean isFenced = key.bytes()[0] == NodeLocks.ADVISORY;
        remember(key);
        while (take(request, wait)) {
            if (!isFenced || fence()) {
                return true;
            }
        }
        return false;
    }

    private void remember(Key key) {
        if (isMarked && !Reliance.isLasting(key) && !holdsRow(key, 1)) {
            taken.add(key);
        }
    }

    int mark() {
        isMarked = true;
        return taken.size();
    }

    /// Gives back the rows that were first locked since.
    void rollbackTo(int mark) {
        var since = taken.subList(mark, taken.size());
        if (!since.isEmpty()) {
            var heir = new OwnLocks(places, ids, timeoutNanos);
            since.forEach(key -> handOver(key, heir));
            heir.release();
        }
        since.clear();
    }

    /// See [Holder#takeSoon].
    boolean takeRowSoon(Key key, int mode) {
        try {
            var present = place();
            remember(key);
            return !present.holds(key, mode)
                    && present.takeSoon(new LockRequest(key, false, mode), timeoutNanos);
        } catch (Holder.LostException _) {
            lose();
            return false;
        }
    }

    /// See [Holder#awaitTaken]. What a lost place held is up to the commit.
    void awaitTaken(boolean isWanted) {
        var present = holder;
        try {
            if (present != null) {
                present.awaitTaken(isWanted);
            }
        } catch (Holder.LostException _) {
            lose();
        }
    }

    /// The term in which the first lock was taken whose loss the commit would not notice by what
    /// others changed, as one that keeps writers out of a table; or 0. The commit is void once
    /// another node leads, which knows nothing of the lock.
    long term() {
        return term;
    }

    boolean takeTable(int relation, byte[] descriptor, int mode, Wait wait) {
        var key =
                Key.copyOf(
                        TABLE_LOCK,
                        (byte) (relation >>> 24),
                        (byte) (relation >>> 16),
                        (byte) (relation >>> 8),
                        (byte) relation);
        if (holdsRow(key, mode)) {
            return true;
        }
        var request = new LockRequest(key, true, mode);
        while (take(request, wait)) {
            if (mode < KEEPS_WRITERS_OUT || guard(descriptor)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public List<Lock> all() {
        var found = new ArrayList<Lock>();
        var present = holder;
        for (var lock : present == null ? List.<ShownLock>of() : present.show()) {
            int relation = relation(lock.key().bytes());
            for (int mode = 1; relation != 0 && mode <= STRONGEST; mode++) {
                if ((lock.modes() & 1 << mode) != 0) {
                    found.add(new Lock(relation, mode, lock.sinceMillis()));
                }
            }
            if (relation == 0 && lock.sinceMillis() != 0) {
                found.add(new Lock(0, 0, lock.sinceMillis()));
            }
        }
        return found;
    }

    /// 0 for the key of a row.
    private static int relation(byte[] key) {
        return key.length == 1 + Integer.BYTES && key[0] == TABLE_LOCK
                ? ByteBuffer.wrap(key).getInt(1)
                : 0;
    }

    @Override
    public boolean isLost() {
        var present = holder;
        return present != null && present.isLost();
    }

    @Override
    public boolean waitFor(LocksInUse other) {
        var present = holder;
        var others = ((OwnLocks) other).holder;
        return present != null && others != null && present.waitsFor(others);
    }

    /// The transaction stores rows ahead: as long as it is known where locks are, nobody takes them
    /// for left-overs.
    void announce() {
        boolean isKnown = false;
        while (!isKnown) {
            isKnown = guard(NO_TABLE);
        }
    }

    /// See [KeptLocks#keepAll].
    boolean keep() {
        return holder != null && fence() && !hasLost;
    }

    /// Runs `taking` until all that it takes is in one place that is good. From then on the commit
    /// is void if that is lost.
    void fenceAfter(Runnable taking) {
        isPlaceKnown = false;
        while (true) {
            try {
                var present = place();
                taking.run();
                if (isIn(present) && fence()) {
                    return;
                }
            } catch (Holder.LostException _) {
                lose();
            }
        }
    }

    /// From now on the commit is void once another node leads. False if the place was lost.
    private boolean fence() {
        if (!guard(NO_TABLE)) {
            return false;
        }
        if (term == 0) {
            term = goodTerm;
        }
        return true;
    }

    /// The transaction is about to commit under an id that whoever keeps the locks has not heard
    /// of. False if it may not, since it has lost what it relied on.
    boolean commitUnder(TxnId id) {
        var present = holder;
        if (present == null || !isGuarded) {
            return true;
        }
        try {
            present.commitUnder(id);
            return !isVoid;
        } catch (Holder.LostException _) {
            return false;
        }
    }

    /// Where the last lock was taken.
    @Nullable Holder present() {
        return holder;
    }

    boolean isIn(@Nullable Holder place) {
        return place != null && place.equals(holder);
    }

    /// After it the lock is looked for where it is now. A leader that nobody reaches for locks must
    /// not hold a statement up for ever.
    private void lose() {
        isPlaceKnown = false;
        if (isCancelled) {
            throw LockTable.cancelled();
        }
        long now = System.nanoTime();
        if (losses == 0 || now - lostLast > LOSSES_APART_NANOS) {
            losses = 0;
            lostFirst = now;
        }
        losses++;
        lostLast = now;
        if (now - lostFirst > PATIENCE_NANOS) {
            throw new SqlException(
                            SqlState.CANNOT_CONNECT_NOW,
                            "the database system has no leader that can be reached")
                    .withDetail("This node cannot ask the leader for locks.");
        }
    }

    /// False if the place was lost.
    private boolean guard(byte[] descriptor) {
        try {
            goodTerm = place().guard(ids, descriptor);
            isGuarded = true;
            if (descriptor.length > 0 && term == 0) {
                term = goodTerm;
            }
            return true;
        } catch (Holder.LostException _) {
            lose();
            return false;
        }
    }

    private boolean take(LockRequest request, Wait wait) {
        while (true) {
            try {
                return place().take(request, wait == Wait.BLOCK, timeoutNanos);
            } catch (Holder.LostException _) {
                lose();
            }
        }
    }

    /// What a lost place held is not locked again: whoever took it meanwhile decides, and the
    /// commit finds out.
    Holder place() {
        var present = holder;
        if (present != null && (isPlaceKnown || !present.isLost())) {
            isPlaceKnown = true;
            return present;
        }
        if (present != null) {
            hasLost = true;
            isVoid |= isGuarded;
            present.release();
        }
        var next = places.get();
        holder = next;
        isPlaceKnown = true;
        if (isCancelled) {
            next.cancel();
        }
        return next;
    }

    /// Of a place that is lost there is nothing to inherit.
    void handOver(Key key, OwnLocks heir) {
        var present = holder;
        try {
            if (present != null && !present.isLost()) {
                present.handOver(key, heir.place());
            }
        } catch (Holder.LostException _) {
            // Another node has just begun to lead.
        }
    }

    void giveBack(Key key) {
        var heir = new OwnLocks(places, ids, timeoutNanos);
        handOver(key, heir);
        heir.release();
    }

    void cancel() {
        isCancelled = true;
        var present = holder;
        if (present != null) {
            present.cancel();
        }
    }

    /// Leaves everything to whoever releases it later.
    Holder leave() {
        var present = holder == null ? place() : holder;
        holder = null;
        return present;
    }

    /// Takes back what [#leave] gave.
    void takeBack(Holder place) {
        holder = place;
    }

    /// Nobody knows what became of the commit. If it relies on its locks they stay, until `decide`
    /// has found that out; a thread of their own tries that.
    void releaseAfter(Runnable decide) {
        var present = holder;
        if (present == null || !isGuarded) {
            return;
        }
        holder = null;
        Thread.ofVirtual().name("sql-undecided").start(() -> releaseAfter(decide, present));
    }

    private static void releaseAfter(Runnable decide, Holder place) {
        try {
            while (!place.isLost()) {
                try {
                    decide.run();
                    return;
                } catch (SqlException _) {
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
        } finally {
            place.release();
        }
    }

    void release() {
        var present = holder;
        if (present != null) {
            present.release();
        }
    }
}
