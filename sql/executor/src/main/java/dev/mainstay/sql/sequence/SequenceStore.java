package dev.mainstay.sql.sequence;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.store.InternalCommits;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.store.ReservationLock;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The leader's state of the sequences. It reserves blocks of values in the store, and hands them
/// out from memory. Thread-safe.
///
/// A write is valid only in the term in which this node leads, because the next leader may have a
/// block already. Methods that write throw [LockOwner.LostException] if that term is over.
///
/// Each write has a *stamp*. `setval` stores a random one, and a reservation adds 1. So the stamp
/// tells both whether another node has written, and whether the sequence was set.
final class SequenceStore {

    /// The state of a sequence. While `isCalled` is false, the next value is `last` itself.
    public record Position(long last, boolean isCalled) {}

    private static final int STAMP_OFFSET = 9;
    private static final int BLOCK_MIN = 32;
    private static final int BLOCK_MAX = 4_096;

    /// How long a block should last at least.
    private static final long BLOCK_NANOS = 500_000_000;

    /// A block should also last so many times as long as its reservation, for which all callers
    /// wait.
    private static final int RESERVATIONS_PER_BLOCK = 20;

    /// A block is forgotten once so many others were created since its last use. Its sequence was
    /// probably dropped, and otherwise skips the rest of the block.
    private static final int NEWER_BLOCKS_MAX = 32_768;

    private static final int BLOCKS_BETWEEN_SWEEPS = 1_024;

    private final ReplicatedStore replica;
    private final AtomicLong createdBlocks = new AtomicLong();

    /// By storage number.
    private final Map<Integer, Block> blocks = new ConcurrentHashMap<>();

    /// The unused rest of a reserved block. Guarded by its lock.
    private final class Block {

        private final ReservationLock lock = new ReservationLock(replica);

        /// The value of `createdBlocks` at the last use. Volatile: written without the lock.
        private volatile long lastUse = createdBlocks.incrementAndGet();

        private @Nullable Position position;

        /// The definition that the reservation was made for.
        private Relation.@Nullable Sequence definition;

        /// The term of the reservation. In a later term another leader may have changed the
        /// sequence.
        private long term;

        private int left;
        private int size = BLOCK_MIN;
        private long reservedAt;
        private long reservationNanos;

        /// The stamp of this node's last write, or 0. Volatile: written under the lock.
        private volatile long stamp;

        /// The ticket of the range that ends at `position`, while nothing else has used the
        /// sequence since; else 0.
        private long ticket;
    }

    SequenceStore(ReplicatedStore replica) {
        this.replica = replica;
    }

    private Block block(SequenceDefinition target) {
        long created = createdBlocks.get();
        var block = blocks.get(target.storage());
        if (block != null) {
            block.lastUse = created;
            return block;
        }
        if (created % BLOCKS_BETWEEN_SWEEPS == 0) {
            blocks.values().removeIf(old -> created - old.lastUse >= NEWER_BLOCKS_MAX);
        }
        return blocks.computeIfAbsent(target.storage(), _ -> new Block());
    }

    long next(SequenceDefinition target) {
        return next(target, block(target));
    }

    private long next(SequenceDefinition target, Block block) {
        return block.lock.call(() -> {
            if (!isUsable(block, target)) {
                reserve(target, block);
            }
            var next = step(target, Objects.requireNonNull(block.position));
            block.position = next;
            block.left--;
            block.ticket = 0;
            return next.last();
        });
    }

    /// Draws up to `wanted` values from one block. A cycling sequence gives only one, because the
    /// values might not be consecutive.
    SequenceRange nextRange(SequenceDefinition target, int wanted) {
        var block = block(target);
        return block.lock.call(() -> {
            long first = next(target, block);
            int further = target.definition().isCycling() ? 0 : Math.min(wanted - 1, block.left);
            advance(target, block, further);
            block.ticket = ThreadLocalRandom.current().nextLong() | 1;
            return new SequenceRange(first, 1 + further, block.ticket);
        });
    }

    /// Takes back the last values of a range, unless the sequence has been used since.
    void takeBack(SequenceDefinition target, long ticket, int count) {
        var block = block(target);
        block.lock.run(() -> {
            if (block.ticket == ticket) {
                block.ticket = 0;
                advance(target, block, -count);
            }
        });
    }

    private static void advance(SequenceDefinition target, Block block, int steps) {
        long last = Objects.requireNonNull(block.position).last();
        block.position = new Position(last + steps * target.definition().increment(), true);
        block.left -= steps;
    }

    private boolean isUsable(Block block, SequenceDefinition target) {
        return block.left != 0
                && block.term == replica.term()
                && target.definition().equals(block.definition);
    }

    /// Returns the position after one more value. Fails with 2200H at the sequence's limit.
    private static Position step(SequenceDefinition target, Position position) {
        var sequence = target.definition();
        if (!position.isCalled()) {
            return new Position(position.last(), true);
        }
        long increment = sequence.increment();
        boolean isUp = increment > 0;
        long last = position.last();
        boolean isOver =
                isUp
                        ? last > sequence.max() - increment
                                || sequence.max() < Long.MIN_VALUE + increment
                        : last < sequence.min() - increment
                                || sequence.min() > Long.MAX_VALUE + increment;
        if (!isOver) {
            return new Position(last + increment, true);
        }
        if (sequence.isCycling()) {
            return new Position(isUp ? sequence.min() : sequence.max(), true);
        }
        throw new SqlException(
                SqlState.SEQUENCE_GENERATOR_LIMIT_EXCEEDED,
                "nextval: reached "
                        + (isUp ? "maximum" : "minimum")
                        + " value of sequence \""
                        + target.name()
                        + "\" ("
                        + (isUp ? sequence.max() : sequence.min())
                        + ")");
    }

    /// Reserves a block. All callers wait for its commit, so its size follows the rate at which the
    /// last block was used up, and the time of the last commit.
    private void reserve(SequenceDefinition target, Block block) {
        long now = System.nanoTime();
        long aim = Math.max(BLOCK_NANOS, RESERVATIONS_PER_BLOCK * block.reservationNanos);
        long wanted =
                block.definition == null
                        ? 0
                        : block.size * aim / Math.max(1, now - block.reservedAt);
        block.size = Math.clamp(wanted, BLOCK_MIN, Math.min(BLOCK_MAX, block.size * 2));

        block.reservedAt = now;
        while (!tryReserve(target, block)) {
            Interrupts.check();
        }
        block.reservationNanos = System.nanoTime() - now;
    }

    private boolean tryReserve(SequenceDefinition target, Block block) {
        var row = row(target);
        var from = position(target, block, row);
        var end = step(target, from);
        int count = 1;
        try {
            for (; count < block.size; count++) {
                end = step(target, end);
            }
        } catch (SqlException _) {
            // The last block ends at the sequence's limit.
        }
        if (!tryWrite(target, block, row, end, stamp(row) == 0 ? newStamp() : stamp(row) + 1)) {
            return false;
        }
        block.position = from;
        block.left = count;
        block.definition = target.definition();
        return true;
    }

    /// Gives up the block, and stores a position in a commit of its own. Returns false if `row` is
    /// no longer the stored version.
    private boolean tryWrite(
            SequenceDefinition target,
            Block block,
            @Nullable StoredValue row,
            Position position,
            long stamp) {
        block.ticket = 0;
        block.left = 0;
        block.term = replica.term();
        if (block.term == 0) {
            throw new LockOwner.LostException();
        }
        var key = Key.wrap(key(target));
        var write = new Write.Put(key, encode(position, stamp));
        Expect unchanged =
                row == null ? new Expect.Absent(key) : new Expect.AtRevision(key, row.revision());
        var effects = new Effects(replica.newId(), List.of(write), List.of(unchanged));
        var inTerm = effects.under(effects.id(), block.term);
        return switch (InternalCommits.run(() -> replica.commitForClient(inTerm))) {
            case WRONG_TERM -> throw new LockOwner.LostException();
            case CONFLICT -> false;
            case COMMITTED -> {
                block.stamp = stamp;
                block.position = position;
                yield true;
            }
        };
    }

    private @Nullable StoredValue row(SequenceDefinition target) {
        return StoredValue.of(replica.record(key(target)));
    }

    static long newStamp() {
        return ThreadLocalRandom.current().nextLong() | 1;
    }

    private static long stamp(@Nullable StoredValue row) {
        return row == null ? 0 : ByteBuffer.wrap(row.value()).getLong(row.offset() + STAMP_OFFSET);
    }

    /// Returns whether a row is the write with this stamp, or only reservations have followed.
    private static boolean descendsFrom(@Nullable StoredValue row, long stamp) {
        return (stamp(row) - stamp) >>> Integer.SIZE == 0;
    }

    /// Returns a test of whether the sequence has been set since this node's last write so far.
    BooleanSupplier watchSets(SequenceDefinition target) {
        long stamp = block(target).stamp;
        return () -> stamp != 0 && !descendsFrom(row(target), stamp);
    }

    /// Returns the true position: the one in memory, unless another node has written since.
    private static Position position(
            SequenceDefinition target, Block block, @Nullable StoredValue row) {
        var known = block.position;
        return known != null && stamp(row) == block.stamp ? known : stored(target, row);
    }

    static Position stored(SequenceDefinition target, @Nullable StoredValue row) {
        if (row == null) {
            return new Position(target.definition().first(), false);
        }
        var stored = ByteBuffer.wrap(row.value());
        stored.position(row.offset());
        return new Position(stored.getLong(), stored.get() != 0);
    }

    /// Stores the first position of a sequence that a transaction creates.
    static void initialize(Transaction transaction, SequenceDefinition target, Position position) {
        transaction.put(key(target), encode(position, 0));
    }

    private static byte[] encode(Position position, long stamp) {
        return ByteBuffer.allocate(17)
                .putLong(position.last())
                .put((byte) (position.isCalled() ? 1 : 0))
                .putLong(stamp)
                .array();
    }

    private static byte[] key(SequenceDefinition target) {
        return TableLayout.prefix(target.storage());
    }

    /// Executes `setval`, unless an earlier attempt with this stamp has. Setting the sequence twice
    /// would repeat the values that were drawn in between.
    void set(SequenceDefinition target, long value, boolean isCalled, long stamp) {
        var sequence = target.definition();
        if (value < sequence.min() || value > sequence.max()) {
            throw SqlErrors.numberOutOfRange(
                    "setval: value "
                            + value
                            + " is out of bounds for sequence \""
                            + target.name()
                            + "\" ("
                            + sequence.min()
                            + ".."
                            + sequence.max()
                            + ")");
        }
        var block = block(target);
        var position = new Position(value, isCalled);
        block.lock.run(() -> {
            var row = row(target);
            while (!descendsFrom(row, stamp) && !tryWrite(target, block, row, position, stamp)) {
                Interrupts.check();
                row = row(target);
            }
        });
    }

    /// Returns the position that `SELECT … FROM` the sequence shows.
    Position position(SequenceDefinition target) {
        var block = blocks.get(target.storage());
        return block == null
                ? stored(target, row(target))
                : block.lock.call(() -> position(target, block, row(target)));
    }

    /// Returns how many values this node can hand out without another commit.
    int reserved(SequenceDefinition target) {
        var block = blocks.get(target.storage());
        return block == null ? 0 : block.lock.call(() -> isUsable(block, target) ? block.left : 0);
    }
}
