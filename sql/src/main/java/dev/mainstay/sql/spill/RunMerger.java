package dev.mainstay.sql.spill;

import dev.mainstay.sql.error.Interrupts;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Merges consecutive runs of a [SpillMap] into one, without their hidden entries.
///
/// [#write] may run on another thread while the map is read and written, provided that nothing is
/// rolled back or removed meanwhile.
public final class RunMerger {

    /// The oldest run first.
    final List<SortedRun> inputs;

    private final TempFile file;
    @Nullable SortedRun output;

    /// An input's next entry.
    private static final class Head implements Comparable<Head> {

        private final RunPosition position;
        private byte[] key = {};

        private Head(SortedRun run) {
            position = new RunPosition(run, false);
            position.seek(key, false);
        }

        /// Reads the key at the position. Returns false at the end.
        private boolean load() {
            var next = position.key();
            key = next == null ? key : next;
            return next != null;
        }

        @Override
        public int compareTo(Head other) {
            int order = Arrays.compareUnsigned(key, other.key);
            return order != 0
                    ? order
                    : Long.compare(other.position.sequence(), position.sequence());
        }
    }

    RunMerger(List<SortedRun> inputs, TempFile file) {
        this.inputs = List.copyOf(inputs);
        this.file = file;
    }

    /// Writes the merged run, for [SpillMap#finish]. A failure leaves the map as it was.
    public void write() {
        long entries = inputs.stream().mapToLong(run -> run.entries).sum();
        try (var writer = new RunWriter(file, entries)) {
            var heads = new PriorityQueue<Head>();
            inputs.stream().map(Head::new).filter(Head::load).forEach(heads::add);
            for (var head = heads.poll(); head != null; head = heads.poll()) {
                if (copyUntil(head, heads.peek(), writer)) {
                    heads.add(head);
                }
            }
            output = writer.finish(inputs.getFirst().firstSequence, inputs.getFirst().tier + 1);
        }
    }

    /// Copies an input's entries that precede the head of the next input. Returns false if the
    /// input has ended.
    private static boolean copyUntil(Head head, @Nullable Head next, RunWriter writer) {
        var position = head.position;
        do {
            Interrupts.check();
            var run = position.run;
            if (!run.isRolledBack(position.sequence()) && run.removedRange(head.key) == null) {
                writer.copy(position, head.key);
            }
            position.advance();
            if (!head.load()) {
                return false;
            }
        } while (next == null || head.compareTo(next) < 0);
        return true;
    }
}
