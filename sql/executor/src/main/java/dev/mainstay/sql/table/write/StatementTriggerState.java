package dev.mainstay.sql.table.write;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.spill.SpillMap;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The trigger state of one table that all steps and referential actions of a statement share.
/// Belongs to one statement's thread.
final class StatementTriggerState {

    /// The writes of one event that statement triggers and transition tables treat as one
    /// statement; PostgreSQL's `AfterTriggersTableData`. A batch is closed when a trigger receives
    /// its transition tables, and the writes of a later referential action then begin another
    /// batch.
    static final class Batch {
        final int number;

        /// Null until a trigger wants the transition tables.
        @Nullable TransitionRows rows;

        boolean hasFiredBefore;

        /// How often the AFTER STATEMENT triggers were queued. Only the last calls run.
        long ends;

        private Batch(int number) {
            this.number = number;
        }
    }

    private final List<Batch> batches = new ArrayList<>();
    private final Map<TriggerEvent, Batch> open = new EnumMap<>(TriggerEvent.class);

    /// The keys that the statement itself has written or deleted.
    private final SpillMap written;

    StatementTriggerState(Execution execution) {
        var transaction = execution.transaction();
        written = new SpillMap(transaction.collectionLimit(), transaction.tempDirectory());
        execution.onClose(written::close);
    }

    Batch openBatch(TriggerEvent event) {
        return open.computeIfAbsent(
                event,
                _ -> {
                    batches.add(new Batch(batches.size()));
                    return batches.getLast();
                });
    }

    Batch batch(int number) {
        return batches.get(number);
    }

    /// Closes a batch, and returns its transition tables.
    @Nullable TransitionRows close(TriggerEvent event, int number) {
        open.remove(event, batch(number));
        return batch(number).rows;
    }

    void wrote(byte[] key) {
        if (written.findOnHeap(key, SpillMap.NEWEST) == null) {
            written.put(key, 0, null);
        }
    }

    boolean hasWritten(byte[] key) {
        return written.findTag(key, SpillMap.NEWEST) != SpillMap.NO_TAG;
    }
}
