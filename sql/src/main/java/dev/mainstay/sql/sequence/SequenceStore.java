package dev.mainstay.sql.sequence;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.table.TableLayout;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The leader's state of the sequences. It reserves blocks of values in the store, and hands them
/// out from memory. Thread-safe.
final class SequenceStore {

    /// The state of a sequence. While `isCalled` is false, the next value is `last` itself.
    public record Position(long last, boolean isCalled) {}

    private static final int STAMP_OFFSET = 9;
    private static final int BLOCK_MIN = 32;
    private static final int BLOCK_MAX = 4_096;

    /// How long a block should last.
    private static final long BLOCK_NANOS = 500_000_000;

    private final TransactionManager transactions;

    /// By storage number.
    private final Map<Integer, Block> blocks = new ConcurrentHashMap<>();

    /// The unused rest of a reserved block. Guarded by itself.
    private static final class Block {

        private @Nullable Position position;

        /// The definition that the reservation was made for.
        private Relation.@Nullable Sequence definition;

        /// The term of the reservation. In a later term another leader may have changed the
        /// sequence.
        private long term;

        private int left;
        private int size = BLOCK_MIN;
        private long reservedAt;

        /// The random stamp of this node's last write, which reveals writes of other nodes.
        private long stamp;

        /// The ticket of the range that ends at `position`, while nothing else has used the
        /// sequence since; else 0.
        private long ticket;
    }

    SequenceStore(TransactionManager transactions) {
        this.transactions = transactions;
    }

    long next(SequenceDefinition target) {
        var block = blocks.computeIfAbsent(target.storage(), _ -> new Block());
        synchronized (block) {
            long term = transactions.store().term();
            if (!isUsable(block, target, term)) {
                block.term = term;
                reserve(target, block);
            }
            var position = block.position;
            if (position == null) {
                throw new IllegalStateException("nothing reserved");
            }
            var next = step(target, position);
            block.position = next;
            block.left--;
            block.ticket = 0;
            return next.last();
        }
    }

    /// Draws up to `wanted` values from one block. A cycling sequence gives only one, because the
    /// values might not be consecutive.
    SequenceRange nextRange(SequenceDefinition target, int wanted) {
        var block = blocks.computeIfAbsent(target.storage(), _ -> new Block());
        synchronized (block) {
            long first = next(target);
            int further = target.definition().isCycling() ? 0 : Math.min(wanted - 1, block.left);
            advance(target, block, further);
            block.ticket = ThreadLocalRandom.current().nextLong() | 1;
            return new SequenceRange(first, 1 + further, block.ticket);
        }
    }

    /// Takes back the last values of a range, unless the sequence has been used since.
    void takeBack(SequenceDefinition target, long ticket, int count) {
        var block = blocks.computeIfAbsent(target.storage(), _ -> new Block());
        synchronized (block) {
            if (block.ticket == ticket) {
                block.ticket = 0;
                advance(target, block, -count);
            }
        }
    }

    private static void advance(SequenceDefinition target, Block block, int steps) {
        long last = Objects.requireNonNull(block.position).last();
        block.position = new Position(last + steps * target.definition().increment(), true);
        block.left -= steps;
    }

    private static boolean isUsable(Block block, SequenceDefinition target, long term) {
        return block.left > 0 && block.term == term && target.definition().equals(block.definition);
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
    /// last block was used up.
    private void reserve(SequenceDefinition target, Block block) {
        long now = System.nanoTime();
        long wanted =
                block.definition == null
                        ? 0
                        : block.size * BLOCK_NANOS / Math.max(1, now - block.reservedAt);
        block.size = Math.clamp(wanted, BLOCK_MIN, Math.min(BLOCK_MAX, block.size * 2));

        block.reservedAt = now;
        write(
                target,
                block,
                from -> {
                    var end = step(target, from);
                    int count = 1;
                    try {
                        for (; count < block.size; count++) {
                            end = step(target, end);
                        }
                    } catch (SqlException _) {
                        // The last block ends at the sequence's limit.
                    }
                    block.position = from;
                    block.left = count;
                    block.definition = target.definition();
                    return end;
                });
    }

    /// Moves the stored position, in a transaction of its own.
    private void write(SequenceDefinition target, Block block, Function<Position, Position> move) {
        block.ticket = 0;
        while (true) {
            try (var internal = transactions.beginInternal()) {
                var transaction = internal.transaction();
                var key = key(target);
                var stored = transaction.getNewest(key);
                var next = move.apply(position(target, block, stored));
                long stamp = ThreadLocalRandom.current().nextLong();
                if (stored == null) {
                    transaction.readSet().expectAbsent(key);
                } else {
                    transaction.readSet().expectRevision(key, stored.revision());
                }
                transaction.put(key, encode(next, stamp));
                internal.commit();
                block.stamp = stamp;
                return;
            } catch (SqlException e) {
                if (e.state() != SqlState.T_R_SERIALIZATION_FAILURE) {
                    block.left = 0;
                    throw e;
                }
            }
        }
    }

    /// Returns the true position: the one in memory, unless another node has written since.
    private static Position position(
            SequenceDefinition target, Block block, @Nullable StoredValue row) {
        var known = block.position;
        boolean isOwn =
                row != null
                        && ByteBuffer.wrap(row.value()).getLong(row.offset() + STAMP_OFFSET)
                                == block.stamp;
        return known != null && isOwn ? known : stored(target, row);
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

    void set(SequenceDefinition target, long value, boolean isCalled) {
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
        var block = blocks.computeIfAbsent(target.storage(), _ -> new Block());
        synchronized (block) {
            block.left = 0;
            var position = new Position(value, isCalled);
            write(target, block, _ -> position);
            block.position = position;
        }
    }

    /// Returns the position that `SELECT … FROM` the sequence shows.
    Position position(SequenceDefinition target) {
        var block = blocks.computeIfAbsent(target.storage(), _ -> new Block());
        var transaction = transactions.begin(Isolation.READ_COMMITTED, true, 0);
        try {
            synchronized (block) {
                return position(target, block, transaction.getNewest(key(target)));
            }
        } finally {
            transactions.rollback(transaction);
        }
    }

    /// Returns how many values this node can hand out without another commit.
    int reserved(SequenceDefinition target) {
        var block = blocks.get(target.storage());
        if (block == null) {
            return 0;
        }
        synchronized (block) {
            return isUsable(block, target, transactions.store().term()) ? block.left : 0;
        }
    }
}
