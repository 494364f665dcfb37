package dev.mainstay.statemachine.mvcc;

import java.util.Map;
import java.util.TreeMap;

/// The counters of a state: its position, floors, hash sums and garbage collection progress. They
/// are one row of `meta`, written with every batch.
///
/// @param incarnation the last incarnation number given to a node
/// @param recentBound the revision of about 64 MB of LSN ago; it depends on the log alone
public record StateMetadata(
        Position position,
        Floors floors,
        Sums sums,
        Cursors cursors,
        long incarnation,
        long recentBound,
        LargeTransactions large) {

    public static final StateMetadata EMPTY =
            new StateMetadata(
                    Position.EMPTY,
                    new Floors(0, 0, 0),
                    new Sums(0, 0, 0),
                    new Cursors(0, 0, 0, 0),
                    0,
                    0);

    private static final byte FORMAT = 1;

    /// Creates the metadata of a state without large transactions.
    public StateMetadata(
            Position position,
            Floors floors,
            Sums sums,
            Cursors cursors,
            long incarnation,
            long recentBound) {
        this(position, floors, sums, cursors, incarnation, recentBound, LargeTransactions.NONE);
    }

    /// The lowest readable revisions of all keys and of KV keys, and the lowest `since` with a
    /// known outcome. `history <= kv`.
    public record Floors(long history, long kv, long outcome) {}

    /// Sums of hashes: over KV keys, over all else in the state, over all verdicts ever given.
    public record Sums(long kv, long others, long verdicts) {}

    /// The progress of garbage collection. Superseded versions are deleted up to revision `kv` for
    /// KV keys and up to `others` for all other keys. Outcomes are deleted below `outcomes`, and
    /// rows of `changes` below `rows`.
    public record Cursors(long kv, long others, long outcomes, long rows) {}

    public StateMetadata withPosition(Position newPosition) {
        return new StateMetadata(
                newPosition, floors, sums, cursors, incarnation, recentBound, large);
    }

    StateMetadata withCursors(Cursors newCursors) {
        return new StateMetadata(
                position, floors, sums, newCursors, incarnation, recentBound, large);
    }

    /// Returns the counters as metrics, by name.
    public Map<String, Long> gauges() {
        long unfolded = large.committed().size();
        var counters = new TreeMap<String, Long>();
        counters.put("staging_transactions", large.sets().size() - unfolded);
        counters.put("unfolded_transactions", unfolded);
        counters.put("applied_index", position.index());
        counters.put("revision", position.revision());
        counters.put("lsn", position.lsn());
        counters.put("history_floor", floors.history);
        counters.put("kv_floor", floors.kv);
        counters.put("outcome_floor", floors.outcome);
        counters.put("recent_bound", recentBound);
        counters.put("collected_kv_revision", cursors.kv);
        counters.put("collected_revision", cursors.others);
        counters.put("collected_outcome_revision", cursors.outcomes);
        return counters;
    }

    public byte[] encode() {
        var sink = new ByteSink(160);
        sink.int8(FORMAT);
        sink.int64(position.index()).int64(position.term()).int64(position.revision());
        sink.int64(position.lsn()).int64(position.micros());
        sink.int64(floors.history).int64(floors.kv).int64(floors.outcome);
        sink.int64(sums.kv).int64(sums.others).int64(sums.verdicts);
        sink.int64(cursors.kv).int64(cursors.others);
        sink.int64(cursors.outcomes).int64(cursors.rows);
        sink.int64(incarnation).int64(recentBound);
        large.encode(sink);
        return sink.toByteArray();
    }

    static StateMetadata decode(byte[] row) {
        var source = new ByteSource(row);
        int format = source.int8();
        if (format != FORMAT) {
            throw source.malformedBehind(1, "unknown format of marks: " + format);
        }
        var position =
                new Position(
                        source.int64(),
                        source.int64(),
                        source.int64(),
                        source.int64(),
                        source.int64());
        var floors = new Floors(source.int64(), source.int64(), source.int64());
        var sums = new Sums(source.int64(), source.int64(), source.int64());
        var cursors = new Cursors(source.int64(), source.int64(), source.int64(), source.int64());
        var metadata =
                new StateMetadata(
                        position,
                        floors,
                        sums,
                        cursors,
                        source.int64(),
                        source.int64(),
                        LargeTransactions.decode(source));
        source.end();
        return metadata;
    }
}
