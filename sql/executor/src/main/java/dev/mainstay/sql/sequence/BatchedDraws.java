package dev.mainstay.sql.sequence;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.service.Sequences;
import dev.mainstay.sql.txn.DryRun;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Draws the sequence values of one session, and saves round trips to a remote leader within a
/// [Sequences.Batch]. A batch asks for as many values as it has used so far. Its unused values go
/// back before the session touches the sequence in any other way, so a lone session sees no gap.
final class BatchedDraws {

    /// A batch draws so many values of a sequence one by one.
    private static final int SINGLE_DRAWS = Thresholds.of(8, 2);

    private static final int RANGE_MAX = 4_096;

    private final SequenceAllocator allocator;

    /// At most one for each sequence.
    private final List<HeldValues> holdings = new ArrayList<>(0);

    /// The batch whose work is running.
    private @Nullable Batch active;

    /// The values of one sequence that a batch holds.
    private static final class HeldValues {

        private final Batch batch;
        private final SequenceDefinition sequence;
        private SequenceRange range = new SequenceRange(0, 0, 0);
        private int left;
        private long drawn;

        HeldValues(Batch batch, SequenceDefinition sequence) {
            this.batch = batch;
            this.sequence = sequence;
        }
    }

    private final class Batch implements Sequences.Batch {

        private final BooleanSupplier test;
        private @Nullable Boolean isAllowed;

        Batch(BooleanSupplier test) {
            this.test = test;
        }

        boolean isAllowed() {
            if (isAllowed == null) {
                isAllowed = test.getAsBoolean();
            }
            return isAllowed;
        }

        @Override
        public <T extends @Nullable Object> T run(Supplier<T> work) {
            var outer = active;
            active = this;
            try {
                return work.get();
            } finally {
                active = outer;
            }
        }

        @Override
        public void close() {
            for (int i = holdings.size() - 1; i >= 0; i--) {
                if (equals(holdings.get(i).batch)) {
                    giveBack(holdings.get(i));
                }
            }
        }
    }

    BatchedDraws(SequenceAllocator allocator) {
        this.allocator = allocator;
    }

    Sequences.Batch newBatch(BooleanSupplier isAllowed) {
        return new Batch(isAllowed);
    }

    long next(Relation relation, DryRun dryRun) {
        var sequence = SequenceDefinition.of(relation);
        var held = heldByActiveBatch(sequence);
        var predicted = dryRun.takeDrawn(sequence);
        if (held == null) {
            return predicted != null ? predicted : allocator.next(sequence);
        }
        long earlier = held.drawn++;
        if (predicted != null) {
            return predicted;
        }
        if (held.left == 0) {
            if (earlier < SINGLE_DRAWS || !allocator.hasRemoteRanges() || !held.batch.isAllowed()) {
                return allocator.next(sequence);
            }
            held.range = allocator.nextRange(sequence, (int) Math.min(earlier, RANGE_MAX));
            held.left = held.range.count();
        }
        int steps = held.range.count() - held.left--;
        return held.range.first() + steps * sequence.definition().increment();
    }

    /// Returns what the running batch holds, or null if none runs.
    private @Nullable HeldValues heldByActiveBatch(SequenceDefinition sequence) {
        var held = find(sequence.storage());
        if (held != null && held.batch.equals(active) && held.sequence.equals(sequence)) {
            return held;
        }
        giveBack(sequence.storage());
        if (active == null) {
            return null;
        }
        holdings.add(new HeldValues(active, sequence));
        return holdings.getLast();
    }

    private @Nullable HeldValues find(int storage) {
        for (var held : holdings) {
            if (held.sequence.storage() == storage) {
                return held;
            }
        }
        return null;
    }

    /// Gives back the values that a batch holds of the sequence with this storage number.
    void giveBack(int storage) {
        var held = find(storage);
        if (held != null) {
            giveBack(held);
        }
    }

    private void giveBack(HeldValues held) {
        holdings.remove(held);
        if (held.left > 0) {
            allocator.giveBack(held.sequence, held.range, held.left);
        }
    }
}
