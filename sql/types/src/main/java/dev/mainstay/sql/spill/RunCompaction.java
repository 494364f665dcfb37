package dev.mainstay.sql.spill;

import dev.mainstay.sql.error.Interrupts;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges consecutive runs of a [SpillMap] into one, without their hidden entries.
///
/// [#write] may run on another thread while the map is read and written, provided that nothing is
/// rolled back or removed meanwhile.
public final class RunCompaction {

    /// The oldest run first.
    final List<SortedRun> inputs;

    private final TempFile file;
    @Nullable SortedRun output;

    /// Reads an input, and stands for its current entry.
    private static final class Head implements RunMerge.Run<Head>, Comparable<Head> {

        private final RunPosition position;
        private byte[] key = {};
        private boolean hasBegun;

        private Head(SortedRun run) {
            position = new RunPosition(run, false);
            position.seek(key, false);
        }

        @Override
        public @Nullable Head next() {
            if (hasBegun) {
                position.advance();
            }
            hasBegun = true;
            var next = position.key();
            key = next == null ? key : next;
            return next == null ? null : this;
        }

        @Override
        public int compareTo(Head other) {
            int order = Arrays.compareUnsigned(key, other.key);
            return order != 0
                    ? order
                    : Long.compare(other.position.sequence(), position.sequence());
        }
    }

    RunCompaction(List<SortedRun> inputs, TempFile file) {
        this.inputs = List.copyOf(inputs);
        this.file = file;
    }

    /// Writes the merged run, for [SpillMap#finish]. A failure leaves the map as it was.
    public void write() {
        long entries = inputs.stream().mapToLong(run -> run.entries).sum();
        try (var writer = new RunWriter(file, entries)) {
            var merge =
                    new RunMerge<Head>(inputs.stream().map(Head::new).toList(), Head::compareTo);
            for (var head = merge.next(); head != null; head = merge.next()) {
                Interrupts.check();
                var run = head.position.run;
                if (!run.isRolledBack(head.position.sequence())
                        && run.removedRange(head.key) == null) {
                    writer.copy(head.position, head.key);
                }
            }
            output = writer.finish(inputs.getFirst().firstSequence, inputs.getFirst().tier + 1);
        }
    }
}
