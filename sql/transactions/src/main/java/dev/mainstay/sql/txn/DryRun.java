package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.owner.AssumedLocks;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Predicts the row locks and sequence values that a statement needs from a remote leader, by
/// running the statement without any and rolling it back. The *real run* follows, and its result
/// does not depend on the prediction. Belongs to the session's thread.
///
/// **Code that changes what a savepoint does not restore, or that may wait, must call
/// [#beforeEffect]**, or test [#isRunning]. The session's `RetryLog` makes that call, and so do the
/// callers of volatile built-in functions and of utility statements.
public final class DryRun {
    /// The most steps of PL/pgSQL, and bytes of writes, that are worth running twice.
    private static final int STEPS_MAX = 200;

    private static final long BYTES_MAX = Thresholds.of(128 << 10, 4 << 10);

    /// No counter of rows or large values gets this far.
    private static final long UNUSED_NUMBERS = 1L << 62;

    private final Transaction transaction;

    /// Not null while the dry run lasts.
    private @Nullable AssumedLocks locks;

    /// Whether a dry run, or the part of the real run that it has predicted, is running.
    private boolean isActive;

    private int steps;
    private long bytesBefore;
    private long numbers;

    /// The snapshot of the dry run under READ COMMITTED; else null.
    private @Nullable ReadView replaced;

    private boolean fixesSnapshot;
    private boolean hasReadUnlocked;
    private final List<LockBatch.Draw> draws = new ArrayList<>(0);

    /// The sequence of each of `draws`.
    private final List<Object> sequences = new ArrayList<>(0);

    /// What the real run gets in place of new sequence values, and of new random values.
    private final List<Value> drawn = new ArrayList<>(0);

    private final List<Value> generated = new ArrayList<>(0);

    private record Value(Object source, Object value) {}

    /// What a statement will probably ask the leader for.
    record Prediction(List<LockRequest> requests, List<LockBatch.Draw> draws, boolean writes) {
        static final Prediction NONE = new Prediction(List.of(), List.of(), false);
    }

    DryRun(Transaction transaction) {
        this.transaction = transaction;
    }

    public boolean isRunning() {
        return locks != null;
    }

    public boolean isActive() {
        return isActive;
    }

    /// Makes the dry run. `statement` must roll its own work back, and must not fail.
    ///
    /// @param isSnapshotNew false if the statement keeps the snapshot of an earlier one
    Prediction run(Runnable statement, boolean isSnapshotNew) {
        end();
        transaction.locks.releasePrefetched();
        var assumed = new AssumedLocks();
        long keysBefore = transaction.written.keys;
        bytesBefore = transaction.written.bytes;
        replaced =
                transaction.isolation() == Isolation.READ_COMMITTED
                        ? transaction.snapshots().view()
                        : null;
        fixesSnapshot = isSnapshotNew && replaced == null;
        hasReadUnlocked = false;
        draws.clear();
        sequences.clear();
        steps = 0;
        isActive = true;
        locks = assumed;
        transaction.locks.assume(assumed);
        try {
            statement.run();
            return new Prediction(
                    assumed.rows(), List.copyOf(draws), transaction.written.keys > keysBefore);
        } finally {
            transaction.locks.assume(null);
            locks = null;
            steps = 0;
            transaction.written.keys = keysBefore;
            transaction.written.bytes = bytesBefore;
        }
    }

    /// Whether the real run takes the snapshot that REPEATABLE READ or SERIALIZABLE keeps.
    public boolean fixesSnapshot() {
        return fixesSnapshot;
    }

    boolean hasDrawn() {
        return !drawn.isEmpty();
    }

    /// Keeps the values that the leader has drawn for the real run, which has its snapshot by now.
    /// A fixed snapshot must not be newer than a value, since it could then show later ones.
    void keep(List<LockBatch.Drawn> values) {
        if (values.isEmpty()
                || (fixesSnapshot
                        && transaction.snapshots().view().position().revision()
                                > values.getFirst().revision())) {
            return;
        }
        for (int i = 0; i < values.size(); i++) {
            drawn.add(new Value(sequences.get(i), values.get(i).value()));
        }
    }

    /// Ends the dry run by an error. The real run instead gives up the rest of the prediction,
    /// since no dry run gets beyond this point.
    public void beforeEffect() {
        if (locks != null) {
            throw locks.stop();
        }
        end();
    }

    /// Gives up the locks and values that the real run has not used.
    public void end() {
        if (isActive && locks == null) {
            isActive = false;
            drawn.clear();
            generated.clear();
            if (transaction.locks.prefetched().hasPredicted()) {
                transaction.locks.releasePrefetched();
            }
        }
    }

    /// Counts a step of a function. A prediction covers only so many.
    public void step() {
        if (isActive && ++steps > STEPS_MAX) {
            beforeEffect();
        } else if (locks != null) {
            locks.checkNotStopped();
        }
    }

    void noteWrite() {
        if (locks != null && transaction.written.bytes - bytesBefore > BYTES_MAX) {
            throw locks.stop();
        }
    }

    /// Notes that the statement opens a scan. The leader draws before the real run reads. So a
    /// statement that reads rows without locking them, before it draws or under its first snapshot,
    /// could find a later value of the sequence than it gets itself. It must draw in the real run.
    ///
    /// @param isLocked whether the scan finds at most one row, which the statement then locks
    public void noteScan(boolean isLocked) {
        if (!isActive || isLocked || replaced == null) {
            return;
        }
        drawn.clear();
        hasReadUnlocked = true;
        var snapshots = transaction.snapshots();
        if (locks != null
                && !draws.isEmpty()
                && (snapshots.depth() == 0 || snapshots.view().equals(replaced))) {
            locks.rows().subList(draws.getFirst().position(), locks.rows().size()).clear();
            draws.clear();
            throw locks.stop();
        }
    }

    /// Notes that the statement locks a stored row. If the prediction lacks that lock, the row's
    /// last holder may have drawn later values, and the statement must not get earlier ones.
    void noteRowLock(LockRequest request) {
        var key = request.key().bytes();
        if (locks != null
                && draws.stream().anyMatch(draw -> draw.isIn(key))
                && transaction.store().record(key) != null) {
            // The leader would put the drawn value into this key, and so lock another row.
            throw locks.stop();
        }
        if (!drawn.isEmpty() && !transaction.locks.prefetched().isFree(request)) {
            drawn.clear();
        }
    }

    /// Records that the dry run draws from a sequence, and returns a placeholder for the value.
    ///
    /// @param sequence identifies the sequence by `equals`
    /// @param placeholder returns the placeholder that follows so many others of the sequence
    public long assumeDraw(Object sequence, byte[] request, LongUnaryOperator placeholder) {
        var assumed = Objects.requireNonNull(locks, "no dry run");
        assumed.checkNotStopped();
        if (hasReadUnlocked) {
            throw assumed.stop();
        }
        long value = placeholder.applyAsLong(sequences.stream().filter(sequence::equals).count());
        draws.add(new LockBatch.Draw(assumed.rows().size(), request, value));
        sequences.add(sequence);
        return value;
    }

    /// Returns the next value that the leader has drawn for the real run, or null.
    public @Nullable Long takeDrawn(Object sequence) {
        return (Long) take(drawn, sequence);
    }

    /// Returns a new value of a random generator, or in the real run the value that the dry run
    /// got. The value may be part of a key.
    public Object generate(Object generator, Supplier<Object> next) {
        var known = locks == null ? take(generated, generator) : null;
        var value = known == null ? next.get() : known;
        if (locks != null) {
            generated.add(new Value(generator, value));
        }
        return value;
    }

    private static @Nullable Object take(List<Value> values, Object source) {
        for (int i = 0; i < values.size(); i++) {
            if (values.get(i).source.equals(source)) {
                return values.remove(i).value;
            }
        }
        return null;
    }

    /// Returns a number for a row or a large value of the dry run.
    public long unusedNumber() {
        return UNUSED_NUMBERS + numbers++;
    }
}
