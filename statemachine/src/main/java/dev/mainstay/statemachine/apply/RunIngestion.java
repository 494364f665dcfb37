package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command.Ingest;
import dev.mainstay.statemachine.command.IngestRows;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.Hash64;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.SortedRows;

/// Applies an [Ingest]. A run that is alone in its entry and meets no stored row goes to the byte
/// store whole. Any other run is written row by row, with the same verdict and the same state.
final class RunIngestion {
    private RunIngestion() {}

    static Verdict apply(Ingest ingest, Draft draft) {
        var marker = draft.get(ingest.marker());
        if (marker == null) {
            return new Verdict.Conflict(ingest.marker(), draft.revision());
        }
        var run = ingest.rows();
        if (run.range().contains(ingest.marker())) {
            return new Verdict.Failed(Verdict.Failure.DUPLICATE_KEY, draft.revision());
        }
        boolean isWhole = draft.canTakeWhole(run.range());
        long displaced = EntryBudget.bytes(ingest.marker(), marker);
        displaced += isWhole ? 0 : displacedBytes(run, draft);
        if (displaced > EntryBudget.BYTES_MAX) {
            return new Verdict.Failed(Verdict.Failure.REQUEST_TOO_LARGE, draft.revision());
        }
        if (!draft.hasRoom(displaced) || !foldEarly(ingest, draft.intents())) {
            return new Verdict.Postponed(draft.revision());
        }
        draft.put(ingest.marker(), marker.value(), 0);
        if (isWhole) {
            var records = new Records(run, draft.revision() + 1);
            draft.putWhole(records, records.hashSum());
        } else {
            run.forEach((key, value) -> draft.load(Key.wrap(key), value));
        }
        return draft.finishTransaction(ingest.id(), true);
    }

    /// Returns whether all keys that the command writes are free of committed intents now.
    private static boolean foldEarly(Ingest ingest, IntentDrafts intents) {
        boolean[] isFolded = {intents.foldEarly(ingest.marker())};
        if (intents.hasCommittedWithin(ingest.rows().range())) {
            ingest.rows().forEach((key, _) -> isFolded[0] &= intents.foldEarly(Key.wrap(key)));
        }
        return isFolded[0];
    }

    private static long displacedBytes(IngestRows run, Draft draft) {
        var sum = new long[1];
        run.forEach(
                (key, _) -> sum[0] += EntryBudget.bytes(Key.wrap(key), draft.get(Key.wrap(key))));
        return sum[0];
    }

    /// The stored records of a run that is written at `revision`.
    private record Records(IngestRows run, long revision) implements SortedRows {
        long hashSum() {
            var sum = new long[1];
            run.forEachSlice((bytes, keyAt, keyLength, valueAt, valueLength) ->
                    sum[0] +=
                            Hash64.ofSql(revision, bytes, keyAt, keyLength, valueAt, valueLength));
            return sum[0];
        }

        @Override
        public byte[] firstKey() {
            return run.first().bytes();
        }

        @Override
        public byte[] lastKey() {
            return run.last().bytes();
        }

        @Override
        public int bytes() {
            return run.bytes();
        }

        @Override
        public byte[] valueHeader() {
            return VersionRecords.record(run.first(), Version.ofSql(revision, new byte[0]));
        }

        @Override
        public void forEachSlice(SliceConsumer consumer) {
            run.forEachSlice(consumer);
        }
    }
}
