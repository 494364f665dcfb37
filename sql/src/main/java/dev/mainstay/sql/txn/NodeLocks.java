package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Records;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The locks of the node that leads: of its own transactions, and of those that other nodes carry
/// out. Any thread.
///
/// Locks are lost when another node leads, or when the way to it breaks; transactions go on, since
/// their commit says what they relied on. A lock that keeps writers out of a table protects more
/// than can be said there. So before it counts, the table's descriptor gets a new revision: every
/// writer relies on the old one, and whoever lost its lock cannot commit any more. Once a table and
/// term is enough, until the next place is lost.
public final class NodeLocks {

    /// Keys of advisory locks begin with it, which sessions may hold for ever.
    public static final byte ADVISORY = 1;

    private static final long EVERY_TERM = -1;

    private static final long LOOK_NANOS = 1_000_000;

    /// All writers wait so, while the election needs the processor.
    private static final long TURN_NANOS = 10_000_000;

    /// Whoever takes and gives back no lock for so long waits for its client.
    private static final long STILL_NANOS = 200_000_000;

    private final Replica replica;
    private final LockTable table = new LockTable();

    /// Guarded by itself: descriptors that have had their new revision in the present `term`.
    private final Set<Key> settled = new HashSet<>();

    /// Guarded by `settled`.
    private long settledTerm;

    /// Open transactions of other nodes that rely on their place.
    private final Set<Long> foreign = ConcurrentHashMap.newKeySet();

    /// See [#holdBack]. Volatile: looked at by whoever wants a lock.
    private volatile boolean isHeldBack;

    NodeLocks(Replica replica) {
        this.replica = replica;
    }

    /// Before another node leads: transactions that hold locks may take more and end, others wait
    /// for their first one, and get it where locks are then. So nobody loses any. Waits for that as
    /// long as `patience`, and not for transactions that do nothing: then it is up to their
    /// commits. Run what it answers when the hand-over is done, or has failed.
    public Runnable holdBack(Duration patience) {
        long begin = System.nanoTime();
        isHeldBack = true;
        int held = table.held(ADVISORY);
        long changed = begin;
        for (long now = begin;
                replica.term() != 0
                        && held > 0
                        && now - begin < patience.toNanos()
                        && now - changed < STILL_NANOS;
                now = System.nanoTime()) {
            LockSupport.parkNanos(LOOK_NANOS);
            int present = table.held(ADVISORY);
            changed = present == held ? changed : now;
            held = present;
        }
        return () -> isHeldBack = false;
    }

    /// A place for a transaction of this node, which has led in `term` a moment ago.
    Holder open(long term) {
        return new Place(term);
    }

    /// A place that is good whoever leads, for locks among the sessions of this node.
    Holder openLasting() {
        return new Place(EVERY_TERM);
    }

    /// A place for a transaction of another node; [Holder.LostException] if this one does not lead.
    public Foreign openForeign() {
        long term = replica.term();
        if (term == 0) {
            throw new Holder.LostException();
        }
        return new Foreign(term);
    }

    /// Whether another node still carries out the transaction of this number.
    boolean isForeign(long id) {
        return foreign.contains(id);
    }

    private final class Place implements Holder {

        private final LockTable.Owner owner = new LockTable.Owner();
        private final long term;

        private Place(long term) {
            this.term = term;
        }

        @Override
        public boolean take(LockRequest request, boolean isWaiting, long timeoutNanos) {
            if (isHeldBack()) {
                awaitTurn();
            }
            return table.acquire(owner, request, isWaiting, timeoutNanos);
        }

        @Override
        public boolean takeSoon(LockRequest request, long timeoutNanos) {
            return false;
        }

        @Override
        public void awaitTaken(boolean isWanted) {
            // Nothing is on its way.
        }

        private void awaitTurn() {
            while (isHeldBack() && !isLost()) {
                table.check(owner);
                LockSupport.parkNanos(TURN_NANOS);
            }
            if (isLost()) {
                throw new LostException();
            }
        }

        private boolean isHeldBack() {
            return isHeldBack && term != EVERY_TERM && !LockTable.holdsAny(owner);
        }

        @Override
        public boolean holds(Key key, int mode) {
            return LockTable.holds(owner, key, mode);
        }

        @Override
        public long guard(LongSupplier ids, byte[] descriptor) {
            if (isLost()) {
                throw new LostException();
            }
            if (descriptor.length > 0) {
                settle(Key.copyOf(descriptor), term);
            }
            return term;
        }

        /// Nobody gives up a transaction of this node but itself.
        @Override
        public void commitUnder(TxnId id) {
            // Its commit says in which term.
        }

        @Override
        public void handOver(Key key, Holder heir) {
            if (heir instanceof Place other && other.term == term) {
                table.handOver(owner, other.owner, key);
            }
        }

        @Override
        public void cancel() {
            table.cancel(owner);
        }

        @Override
        public void resume() {
            table.resume(owner);
        }

        @Override
        public void release() {
            table.release(owner);
        }

        @Override
        public List<ShownLock> show() {
            return table.show(owner);
        }

        @Override
        public boolean waitsFor(Holder other) {
            return other instanceof Place place && table.isBlocked(owner, place.owner);
        }

        @Override
        public boolean isLost() {
            return term != EVERY_TERM && replica.term() != term;
        }
    }

    /// The place of a transaction that another node carries out.
    public final class Foreign implements Holder {

        private final Place place;
        private long id;

        /// See [#commitUnder].
        private @Nullable TxnId otherId;

        private Foreign(long term) {
            place = new Place(term);
        }

        @Override
        public boolean take(LockRequest request, boolean isWaiting, long timeoutNanos) {
            if (isLost()) {
                throw new LostException();
            }
            return place.take(request, isWaiting, timeoutNanos);
        }

        @Override
        public boolean takeSoon(LockRequest request, long timeoutNanos) {
            return false;
        }

        @Override
        public void awaitTaken(boolean isWanted) {
            // Nothing is on its way.
        }

        @Override
        public boolean holds(Key key, int mode) {
            return place.holds(key, mode);
        }

        @Override
        public long guard(LongSupplier ids, byte[] descriptor) {
            id = ids.getAsLong();
            foreign.add(id);
            return place.guard(ids, descriptor);
        }

        @Override
        public void commitUnder(TxnId other) {
            if (isLost()) {
                throw new LostException();
            }
            otherId = other;
        }

        @Override
        public void handOver(Key key, Holder heir) {
            place.handOver(key, heir instanceof Foreign other ? other.place : heir);
        }

        @Override
        public void cancel() {
            place.cancel();
        }

        @Override
        public void resume() {
            place.resume();
        }

        /// Whether it would have to wait whatever it asks for.
        public boolean isHeldBack() {
            return place.isHeldBack();
        }

        /// Who gets its locks next finds here what it has committed there.
        @Override
        public void release() {
            replica.catchUp();
            end();
        }

        private void end() {
            place.release();
            foreign.remove(id);
        }

        @Override
        public List<ShownLock> show() {
            return place.show();
        }

        @Override
        public boolean waitsFor(Holder other) {
            return place.waitsFor(other);
        }

        @Override
        public boolean isLost() {
            return place.isLost();
        }

        /// Nobody knows whether the transaction goes on.
        public void abandon() {
            synchronized (settled) {
                settled.clear();
            }
            if (id != 0) {
                annul(new TxnId(0, id));
            }
            var other = otherId;
            if (other != null) {
                annul(other);
            }
            end();
        }

        private void annul(TxnId open) {
            boolean isOpen = true;
            while (isOpen && !isLost()) {
                try {
                    replica.annul(open);
                    isOpen = false;
                } catch (SqlException _) {
                    // As long as this node leads, somebody may rely on it.
                }
            }
        }
    }

    private void settle(Key descriptor, long term) {
        synchronized (settled) {
            if (settledTerm != term) {
                settled.clear();
                settledTerm = term;
            }
            if (settled.contains(descriptor)) {
                return;
            }
        }
        boolean isDone = false;
        while (!isDone) {
            isDone = renew(descriptor);
        }
        // Nobody can have lost the lock of a writer meanwhile: there was none beside this one.
        synchronized (settled) {
            if (settledTerm == term) {
                settled.add(descriptor);
            }
        }
    }

    /// Writes what is there; false if somebody else wrote meanwhile.
    private boolean renew(Key key) {
        var record = replica.record(key.bytes());
        if (record == null) {
            return true;
        }
        var value = Arrays.copyOfRange(record, Records.SQL_HEADER, record.length);
        var effects =
                new Replica.Effects(
                        replica.newId(),
                        List.of(new Write.Put(key, value)),
                        List.of(new Expect.AtRevision(key, Records.modRevision(record))));
        return replica.commit(effects) == Replica.Answer.COMMITTED;
    }
}
