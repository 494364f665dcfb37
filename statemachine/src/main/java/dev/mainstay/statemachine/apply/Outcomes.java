package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.command.VerdictCodec;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.MetaRows;
import dev.mainstay.statemachine.mvcc.OutcomeRow;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The verdicts given so far, by transaction id. Apply thread.
///
/// - Ids of one entry that follow each other share a row: its key is the first id, its value the
///   entry's last revision and their verdicts. What was given below the outcome floor counts as
///   forgotten, whether or not this member has collected it yet. Other rows of node-made ids never
///   overlap, so an id lies in the one with the greatest first id that is not above it, or nowhere.
/// - An id made by a node whose counter is above all that were stored for its incarnation is
///   certainly not stored; that, and nothing else, is concluded from memory.
public final class Outcomes {

    private static final long COUNTER_MASK = (1L << TxnId.COUNTER_BITS) - 1;
    private static final int INCARNATIONS_MAX = 1024;
    private static final long NONE = -1;

    private final ByteReader rows;

    /// Per incarnation, the greatest counter stored, or [#NONE].
    private final TreeMap<Long, Long> greatest = new TreeMap<>();

    /// Verdicts of the entry that is being applied.
    private final TreeMap<TxnId, byte[]> fresh = new TreeMap<>();

    Outcomes(ByteReader rows) {
        this.rows = rows;
    }

    /// What was stored of a transaction in a state that is not being changed. Any thread.
    public static @Nullable Verdict stored(ByteReader rows, TxnId id, long floor) {
        return new Outcomes(rows).find(id, floor);
    }

    /// @param floor what was given before this revision is forgotten
    @Nullable Verdict find(TxnId id, long floor) {
        var verdict = fresh.get(id);
        if (verdict == null) {
            verdict = id.isMadeByNode() ? storedByNode(id, floor) : storedByClient(id, floor);
        }
        return verdict == null ? null : VerdictCodec.decode(verdict);
    }

    void add(TxnId id, byte[] verdict) {
        fresh.put(id, verdict);
    }

    /// Puts the entry's verdicts into the batch; their age is `revision`, the entry's last.
    void finish(long revision, long index, ByteBatch batch) {
        if (fresh.isEmpty()) {
            return;
        }
        var age = new ByteSink(16);
        var run = new Run(batch, revision);
        for (var entry : fresh.entrySet()) {
            if (!run.add(entry.getKey(), entry.getValue())) {
                run.finish();
                age.raw(key(entry.getKey()));
                run.begin(entry.getKey(), entry.getValue());
            }
        }
        run.finish();
        batch.put(
                ColumnFamily.OUTCOME_AGE, MetaRows.outcomeAge(revision, index), age.toByteArray());
    }

    /// The batch was written.
    void settle() {
        for (var id : fresh.keySet()) {
            if (id.isMadeByNode()) {
                greatest.computeIfPresent(
                        incarnation(id), (_, counter) -> Math.max(counter, counter(id)));
            }
        }
        fresh.clear();
        while (greatest.size() > INCARNATIONS_MAX) {
            greatest.pollFirstEntry();
        }
    }

    /// The batch was not written.
    void discard() {
        fresh.clear();
    }

    private byte @Nullable [] storedByNode(TxnId id, long floor) {
        var known = greatest.get(incarnation(id));
        if (known == null) {
            var last = lastRow(new TxnId(0, id.low() | COUNTER_MASK), floor);
            known = last == null ? NONE : (last.first & COUNTER_MASK) + last.row.count() - 1;
            greatest.put(incarnation(id), known);
        }
        if (counter(id) > known) {
            return null;
        }
        var last = lastRow(id, floor);
        return last == null ? null : last.row.verdict(id.low() - last.first);
    }

    private byte @Nullable [] storedByClient(TxnId id, long floor) {
        var value = rows.get(ColumnFamily.OUTCOME, key(id));
        var row = value == null ? null : OutcomeRow.decode(value);
        return row == null || row.revision() < floor ? null : row.verdict(0);
    }

    /// @param first the low half of the row's first id
    private record Placed(long first, OutcomeRow row) {}

    /// The row with the greatest first id up to `id`, within its incarnation.
    private @Nullable Placed lastRow(TxnId id, long floor) {
        var from = firstOfIncarnation(id);
        try (var last = rows.scan(ColumnFamily.OUTCOME, key(from), successor(id), true)) {
            while (last.next()) {
                var row = OutcomeRow.decode(last.value());
                if (row.revision() >= floor) {
                    return new Placed(low(last.key()), row);
                }
            }
            return null;
        }
    }

    private static TxnId firstOfIncarnation(TxnId id) {
        return new TxnId(0, id.low() & ~COUNTER_MASK);
    }

    private static long incarnation(TxnId id) {
        return id.low() >>> TxnId.COUNTER_BITS;
    }

    private static long counter(TxnId id) {
        return id.low() & COUNTER_MASK;
    }

    private static byte[] key(TxnId id) {
        return new ByteSink(16).int64(id.high()).int64(id.low()).toByteArray();
    }

    private static byte[] successor(TxnId id) {
        return new ByteSink(17).int64(id.high()).int64(id.low()).int8(0).toByteArray();
    }

    private static long low(byte[] key) {
        var source = new ByteSource(key);
        source.int64();
        return source.int64();
    }

    /// Gathers ids that follow each other into one row.
    private static final class Run {

        private final ByteBatch batch;
        private final long revision;
        private final ByteSink verdicts = new ByteSink(64);
        private @Nullable TxnId first;
        private long count;

        private Run(ByteBatch batch, long revision) {
            this.batch = batch;
            this.revision = revision;
        }

        private void begin(TxnId id, byte[] verdict) {
            first = id;
            count = 1;
            verdicts.clear();
            verdicts.blob(verdict);
        }

        private boolean add(TxnId id, byte[] verdict) {
            boolean follows =
                    first != null
                            && id.isMadeByNode()
                            && first.isMadeByNode()
                            && id.low() == first.low() + count
                            && counter(id) != 0;
            if (follows) {
                count++;
                verdicts.blob(verdict);
            }
            return follows;
        }

        private void finish() {
            if (first != null) {
                batch.put(
                        ColumnFamily.OUTCOME,
                        key(first),
                        OutcomeRow.encode(revision, count, verdicts.toByteArray()));
            }
        }
    }
}
