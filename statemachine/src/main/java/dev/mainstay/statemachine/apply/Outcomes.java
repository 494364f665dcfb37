package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.command.VerdictCodec;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.MetaRows;
import dev.mainstay.statemachine.mvcc.OutcomeCache;
import dev.mainstay.statemachine.mvcc.OutcomeRow;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Stores verdicts by transaction id, so that a retried command is applied only once. Apply thread
/// only, except for [#findStored].
///
/// - Consecutive ids of one entry share a row. Its key is the first id; its value is the entry's
///   last revision and the verdicts.
/// - A row below the outcome floor counts as deleted, whether or not this member has collected it.
///   The other rows of node-generated ids never overlap, so an id can only be in the last row that
///   starts at or before it.
/// - The [OutcomeCache] saves the lookup of a new id, and that of the predecessor which a commit
///   names after it has taken a row early.
public final class Outcomes {

    private static final long COUNTER_MASK = (1L << TxnId.COUNTER_BITS) - 1;
    private static final long NONE = -1;

    private final ByteReader rows;
    private final OutcomeCache cache = new OutcomeCache();

    /// The last revision of the entry that is being applied.
    private long freshRevision;

    /// Verdicts of the entry that is being applied.
    private final TreeMap<TxnId, byte[]> fresh = new TreeMap<>();

    Outcomes(ByteReader rows) {
        this.rows = rows;
    }

    /// Like [#find], on any thread, and without the entry that is being applied.
    public @Nullable Verdict findStored(ByteStore store, TxnId id, long floor) {
        var verdict = cache.verdict(id.high(), id.low(), floor);
        if (verdict == null
                && !(id.isNodeGenerated() && cache.isAbsent(incarnation(id), counter(id), floor))) {
            try (var snapshot = store.openSnapshot()) {
                verdict = read(snapshot, id, floor);
            }
        }
        return verdict == null ? null : VerdictCodec.decode(verdict);
    }

    /// Returns the verdict for `id`, or null. Verdicts older than revision `floor` count as
    /// forgotten.
    @Nullable Verdict find(TxnId id, long floor) {
        var verdict = fresh.get(id);
        verdict = verdict == null ? cache.verdict(id.high(), id.low(), floor) : verdict;
        if (verdict == null
                && (!id.isNodeGenerated() || rows.bypassesCaches() || mayBeStored(id, floor))) {
            verdict = read(rows, id, floor);
        }
        return verdict == null ? null : VerdictCodec.decode(verdict);
    }

    void add(TxnId id, byte[] verdict) {
        var earlier = fresh.put(id, verdict);
        assert earlier == null : id + " is executed twice in one entry";
        if (id.isNodeGenerated()) {
            cache.raiseBound(incarnation(id), counter(id));
        }
    }

    /// Puts the entry's verdicts into the batch, stamped with `revision`, the entry's last
    /// revision.
    void finish(long revision, long index, ByteBatch batch) {
        if (fresh.isEmpty()) {
            return;
        }
        freshRevision = revision;
        var age = new ByteSink(16);
        var run = new RowBuilder(batch, revision);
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

    /// Updates the caches after the batch was written.
    void settle() {
        if (!rows.bypassesCaches()) {
            fresh.forEach((id, verdict) -> cache.put(id.high(), id.low(), freshRevision, verdict));
        }
        fresh.clear();
        cache.trim();
    }

    /// Drops the entry's verdicts, because the batch was not written.
    void discard() {
        fresh.clear();
    }

    private boolean mayBeStored(TxnId id, long floor) {
        if (!cache.hasBounds(incarnation(id))) {
            var last = lastRow(rows, new TxnId(0, id.low() | COUNTER_MASK), floor);
            cache.setBounds(
                    incarnation(id),
                    floor,
                    last == null ? NONE : (last.first & COUNTER_MASK) + last.row.count() - 1);
        }
        return !cache.isAbsent(incarnation(id), counter(id), floor);
    }

    private static byte @Nullable [] read(ByteReader rows, TxnId id, long floor) {
        if (!id.isNodeGenerated()) {
            return storedByClient(rows, id, floor);
        }
        var last = lastRow(rows, id, floor);
        return last == null ? null : last.row.verdict(id.low() - last.first);
    }

    private static byte @Nullable [] storedByClient(ByteReader rows, TxnId id, long floor) {
        var value = rows.get(ColumnFamily.OUTCOME, key(id));
        var row = value == null ? null : OutcomeRow.decode(value);
        return row == null || row.revision() < floor ? null : row.verdict(0);
    }

    /// A row of `outcome`, with the low half of its first id.
    private record KeyedRow(long first, OutcomeRow row) {}

    /// Returns the last row at or above the floor that starts at or before `id`, within the same
    /// incarnation.
    private static @Nullable KeyedRow lastRow(ByteReader rows, TxnId id, long floor) {
        var from = firstOfIncarnation(id);
        try (var last = rows.scan(ColumnFamily.OUTCOME, key(from), successor(id), true)) {
            while (last.next()) {
                var row = OutcomeRow.decode(last.value());
                if (row.revision() >= floor) {
                    return new KeyedRow(low(last.key()), row);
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

    /// Returns the key of the row that begins with `id`.
    public static byte[] key(TxnId id) {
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

    /// Collects consecutive ids into one row.
    private static final class RowBuilder {

        private final ByteBatch batch;
        private final long revision;
        private final ByteSink verdicts = new ByteSink(64);
        private @Nullable TxnId first;
        private long count;

        private RowBuilder(ByteBatch batch, long revision) {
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
                            && id.isNodeGenerated()
                            && first.isNodeGenerated()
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
