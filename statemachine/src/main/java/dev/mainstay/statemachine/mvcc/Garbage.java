package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.mvcc.StateMetadata.Cursors;
import dev.mainstay.statemachine.storage.AscendingLookup;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.ReadPlan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Deletes the data below the floors in bounded steps: first superseded versions, which it finds by
/// walking `changes` from where the last step ended, then old outcomes, then rows of `changes`. No
/// verdict and no read above the floors is affected. Apply thread only.
public final class Garbage {

    /// Keys may be long, and the batch lies in memory.
    private static final long BATCH_BYTES_MAX = 4 << 20;

    private final ByteReader rows;
    private final StateMetadata metadata;
    private final int deletionsMax;

    public Garbage(ByteReader rows, StateMetadata metadata, int deletionsMax) {
        this.rows = rows;
        this.metadata = metadata;
        this.deletionsMax = deletionsMax;
    }

    /// Returns whether uncollected data may lie below the floors.
    public boolean isDue() {
        return metadata.cursors().kv() < metadata.floors().kv()
                || metadata.cursors().others() < metadata.floors().history()
                || metadata.cursors().rows() < rowLimit(metadata.cursors())
                || metadata.cursors().outcomes() < metadata.floors().outcome();
    }

    /// Puts one step's deletions into `batch`, together with metadata that records the progress.
    public StateMetadata collect(ByteBatch batch) {
        var cursors = collectIntentChanges(batch) ? collectVersions(batch) : metadata.cursors();
        if (cursors.outcomes() < metadata.floors().outcome()) {
            cursors =
                    new Cursors(
                            cursors.kv(), cursors.others(), collectOutcomes(batch), cursors.rows());
        }
        long limit = rowLimit(cursors);
        if (cursors.rows() < limit && !isFull(batch)) {
            long rest = ChangeRows.deleteBelow(rows, cursors.rows(), limit, deletionsMax, batch);
            cursors = new Cursors(cursors.kv(), cursors.others(), cursors.outcomes(), rest);
        }
        var before = metadata.cursors();
        var floors = metadata.floors();
        assert isStep(before.kv(), cursors.kv(), floors.kv())
                        && isStep(before.others(), cursors.others(), floors.history())
                        && isStep(before.outcomes(), cursors.outcomes(), floors.outcome())
                : "a step from " + before + " to " + cursors + " below " + floors;
        var after = metadata.withCursors(cursors);
        batch.put(ColumnFamily.META, MetaRows.metadata(), after.encode());
        return after;
    }

    /// Returns whether a cursor stays, or moves forward without passing its floor.
    private static boolean isStep(long from, long to, long floor) {
        return from == to || (from < to && to <= floor);
    }

    private boolean isFull(ByteBatch batch) {
        return batch.count() >= deletionsMax || batch.bytes() >= BATCH_BYTES_MAX;
    }

    private long rowLimit(Cursors cursors) {
        var floors = metadata.floors();
        long floor = Math.min(floors.history(), Math.min(floors.outcome(), metadata.recentBound()));
        return Math.min(floor, Math.min(cursors.kv(), cursors.others()));
    }

    /// Deletes the versions that the intents of large transactions ended, together with the rows
    /// that list them. Returns whether none are left at or below the history floor.
    private boolean collectIntentChanges(ByteBatch batch) {
        long floor = metadata.floors().history();
        if (metadata.cursors().others() >= floor) {
            return true;
        }
        // Starting after the last deleted row avoids a scan over the tombstones.
        var done = rows.get(ColumnFamily.META, MetaRows.collectedIntents());
        var from = done == null ? IntentRows.CHANGES.row(0, Key.copyOf()) : done;
        var to = IntentRows.CHANGES.row(floor + 1, Key.copyOf());
        long steps = 0;
        try (var lists = rows.scan(ColumnFamily.STAGE, from, to, false)) {
            for (boolean hasRow = lists.next(); hasRow; ) {
                if (isFull(batch) || steps >= deletionsMax) {
                    return false;
                }
                var row = lists.key();
                long end = IntentRows.number(row);
                for (var change : IntentChanges.decode(lists.value())) {
                    if (change.key().bytes()[0] == Keyspace.TABLE) {
                        deleteEndedKey(end, change, batch);
                    } else {
                        deleteEnded(end, change, batch);
                    }
                    steps++;
                }
                batch.delete(ColumnFamily.STAGE, row);
                batch.put(ColumnFamily.META, MetaRows.collectedIntents(), row);
                hasRow = lists.next();
                if (!hasRow || IntentRows.number(lists.key()) != end) {
                    deleteEndedRows(end, batch);
                }
            }
            return true;
        }
    }

    /// Deletes all versions of rows and index entries that a revision has ended. They are
    /// neighbours, so one range tombstone replaces millions of others.
    private static void deleteEndedRows(long end, ByteBatch batch) {
        batch.deleteRange(
                ColumnFamily.ENDED,
                VersionRecords.ended(end, Key.copyOf(Keyspace.TABLE)),
                VersionRecords.ended(end, Key.copyOf((byte) (Keyspace.TABLE + 1))));
    }

    private Cursors collectVersions(ByteBatch batch) {
        var cursors = metadata.cursors();
        long kv = cursors.kv();
        long others = cursors.others();
        long kvFloor = metadata.floors().kv();
        long floor = metadata.floors().history();
        if (kv >= kvFloor && others >= floor) {
            return cursors;
        }
        long from =
                1
                        + Math.min(
                                kv < kvFloor ? kv : Long.MAX_VALUE,
                                others < floor ? others : Long.MAX_VALUE - 1);
        int steps = 0;
        try (var changes = ChangeRows.walk(rows, from)) {
            for (var next = changes.next(); true; next = changes.next()) {
                long done = next == null ? Long.MAX_VALUE : next.revision() - 1;
                kv = Math.max(kv, Math.min(done, kvFloor));
                others = Math.max(others, Math.min(done, floor));
                boolean isDone = kv >= kvFloor && others >= floor;
                boolean isFull = isFull(batch) || steps++ >= deletionsMax;
                if (next == null || isDone || isFull) {
                    return new Cursors(kv, others, cursors.outcomes(), cursors.rows());
                }
                deleteSuperseded(next, next.revision() > kv, next.revision() > others, batch);
            }
        }
    }

    private void deleteSuperseded(
            ChangeRows.ChangeSet changed, boolean ofKv, boolean ofOthers, ByteBatch batch) {
        boolean isKvDue = ofKv && changed.revision() <= metadata.floors().kv();
        boolean isOthersDue = ofOthers && changed.revision() <= metadata.floors().history();
        for (var touched : changed.touched()) {
            boolean isDue = Keyspace.isKv(touched.key()) ? isKvDue : isOthersDue;
            if (isDue) {
                deleteEnded(changed.revision(), touched, batch);
            }
        }
    }

    private static void deleteEnded(long end, ChangeRows.KeyChange change, ByteBatch batch) {
        if (change.previous() > 0) {
            batch.delete(ColumnFamily.ENDED, VersionRecords.ended(end, change.key()));
        }
        deleteEndedKey(end, change, batch);
    }

    private static void deleteEndedKey(long end, ChangeRows.KeyChange change, ByteBatch batch) {
        if (change.previous() > 0 && VersionRecords.isIndexed(end, !change.isPut())) {
            batch.delete(ColumnFamily.ENDED_KEY, VersionRecords.endedKey(change.key(), end));
        }
    }

    /// Deletes old outcomes, and returns the revision before which none is left. The next step
    /// starts there, because scanning over the tombstones would get slower each time.
    private long collectOutcomes(ByteBatch batch) {
        long rest = metadata.floors().outcome();
        var firstIds = new ArrayList<byte[]>();
        try (var ages = ages(rows)) {
            while (ages.next()) {
                if (isFull(batch) || batch.count() + firstIds.size() >= deletionsMax) {
                    rest = MetaRows.revisionOfOutcomeAge(ages.key());
                    break;
                }
                var ids = new ByteSource(ages.value());
                while (ids.remaining() > 0) {
                    firstIds.add(ids.raw(16));
                }
                batch.delete(ColumnFamily.OUTCOME_AGE, ages.key());
            }
        }
        forget(firstIds, batch);
        return rest;
    }

    /// Returns the plan of a step. Its only reads by key are of outcomes, whose ids may be random.
    public ReadPlan readPlan() {
        return new ReadPlan(List.of(), List.of((stored, _) -> oldOutcomes(stored)));
    }

    private List<ReadPlan.Row> oldOutcomes(ByteReader stored) {
        var outcomes = new ArrayList<ReadPlan.Row>();
        try (var ages = ages(stored)) {
            while (outcomes.size() < deletionsMax && ages.next()) {
                var ids = new ByteSource(ages.value());
                while (ids.remaining() > 0) {
                    outcomes.add(new ReadPlan.Row(ColumnFamily.OUTCOME, ids.raw(16)));
                }
            }
        }
        return outcomes;
    }

    /// The rows of a node's ids are neighbours, so a cursor reads them.
    private void forget(List<byte[]> firstIds, ByteBatch batch) {
        firstIds.sort(Arrays::compareUnsigned);
        try (var lookup =
                new AscendingLookup(this::outcomesNear, id -> rows.get(ColumnFamily.OUTCOME, id))
                        .withCursorFirst()) {
            for (var id : firstIds) {
                boolean isOfNode = BigEndian.int64(id, 0) == 0 && !rows.bypassesCaches();
                var row = isOfNode ? lookup.get(id) : rows.get(ColumnFamily.OUTCOME, id);
                if (row != null && OutcomeRow.decode(row).isGarbage(metadata.floors().outcome())) {
                    batch.delete(ColumnFamily.OUTCOME, id);
                }
            }
        }
    }

    /// The cursor ends within 65,536 ids, and so does not reach the tombstones of another node.
    private ByteCursor outcomesNear(byte[] id) {
        var end = Arrays.copyOf(id, id.length + 1);
        Arrays.fill(end, id.length - 2, id.length, (byte) 0xFF);
        return rows.scan(ColumnFamily.OUTCOME, id, end, false);
    }

    private ByteCursor ages(ByteReader stored) {
        var from = MetaRows.outcomeAge(metadata.cursors().outcomes(), 0);
        var to = MetaRows.outcomeAge(metadata.floors().outcome(), 0);
        return stored.scan(ColumnFamily.OUTCOME_AGE, from, to, false);
    }
}
