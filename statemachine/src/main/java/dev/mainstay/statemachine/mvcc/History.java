package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads the committed transactions that one state still retains, by LSN. Valid until its
/// [ReadView] is closed.
///
/// A transaction's LSN is the end of its command. So the transactions with an LSN above a state's
/// position are exactly those that the state does not show.
public final class History {

    private final StateReader reader;
    private final StateMetadata metadata;
    private final IntentChanges intents;

    /// @param stored the rows of the state, without an [IntentOverlay]
    History(ByteReader stored, StateMetadata metadata) {
        intents = new IntentChanges(stored, metadata.large());
        reader = new StateReader(IntentOverlay.of(stored, metadata));
        this.metadata = metadata;
    }

    /// Returns the LSN after which the history is complete.
    public long begin() {
        long floor = forks().floor(metadata.floors().history());
        try (var changes = ChangeRows.walk(reader.rows(), floor)) {
            // The floor's own row stays. If there is none, nothing was ever deleted.
            var first = changes.nextPart();
            return first != null && first.revision() <= floor ? first.lsn() : 0;
        }
    }

    /// Returns the lowest revision from which a commit's ranges can still be validated.
    public long recentBound() {
        return metadata.recentBound();
    }

    /// Walks the transactions committed after `lsn`, which must be at least [#begin].
    public ChangeRows.Walk after(long lsn) {
        return ChangeRows.walkAfter(reader.rows(), lsn, metadata.position().revision());
    }

    /// Walks the transactions from a revision on, which must be above the history floor. This needs
    /// no search, unlike [#after].
    public ChangeRows.Walk from(long revision) {
        return ChangeRows.walk(reader.rows(), revision);
    }

    /// Returns the next few changes that the intents of a large transaction made, in key order from
    /// `from` on, or none at the end. Deletions of absent keys are among them.
    public List<ChangeRows.KeyChange> intentChanges(long revision, Key from) {
        return intents.changes(revision, from);
    }

    /// Returns the LSN at which `revision` became visible, or 0 for the state's initial revision.
    /// `revision` must be at least the history floor.
    public long lsnOf(long revision) {
        long own = forks().floor(revision);
        try (var changes = ChangeRows.walk(reader.rows(), own)) {
            var first = changes.nextPart();
            return first != null && first.revision() == own ? first.lsn() : 0;
        }
    }

    /// Returns the LSN of the first commit from `revision` on, or the state's LSN if there is none.
    /// `revision` must be at least the history floor or the outcome floor.
    public long lsnFrom(long revision) {
        try (var changes = from(revision)) {
            var first = changes.nextPart();
            return first == null ? metadata.position().lsn() : first.lsn();
        }
    }

    /// Returns the revision that is visible at `lsn`, which must be at least [#begin].
    public long revisionAt(long lsn) {
        try (var changes = after(lsn)) {
            var next = changes.nextPart();
            return next == null
                    ? metadata.position().revision()
                    : forks().floor(next.revision() - 1);
        }
    }

    /// Returns the commit time of a revision in microseconds since 1970. For the state's initial
    /// revision, returns that of the first transaction. Commit times never decrease.
    public long microsOf(long revision) {
        try (var changes = ChangeRows.walk(reader.rows(), revision)) {
            var first = changes.nextPart();
            return first == null ? metadata.position().micros() : first.micros();
        }
    }

    /// Returns the newest revision committed at or before `micros`, but none below `lowest`.
    public long revisionAtTime(long micros, long lowest) {
        return lastRevision(lowest, commit -> commit <= micros);
    }

    /// Returns the revision that was the newest when the [CorrectedClock] showed a time. Returns
    /// nothing if that clock does not decide, or if the revision is no longer kept.
    public OptionalLong revisionByCorrectedClock(long micros, long lowest) {
        long newest = metadata.position().micros();
        var clock = CorrectedClock.read(reader.rows());
        if (!clock.includes(micros, newest)
                || !CorrectedClock.wasSkipped(micros, newest, new KeptTimes())) {
            return OptionalLong.empty();
        }
        LongPredicate isEarlier =
                commit ->
                        commit < clock.firstCommit()
                                || clock.timestampOf(commit, reader.rows()) <= micros;
        return isEarlier.test(microsOf(lowest))
                ? OptionalLong.of(lastRevision(lowest, isEarlier))
                : OptionalLong.empty();
    }

    /// Returns the time up to which this state has every commit, by the [CorrectedClock] while that
    /// runs.
    public long reachedMicros() {
        var clock = CorrectedClock.read(reader.rows());
        long newest = metadata.position().micros();
        return clock.lastCommit() == newest ? clock.last() : newest;
    }

    /// Returns the time of a revision as users see it: that of the [CorrectedClock], or else the
    /// commit time.
    public long timestampOf(long revision) {
        return CorrectedClock.read(reader.rows()).timestampOf(microsOf(revision), reader.rows());
    }

    /// Returns a function that gives a transaction the time of [#timestampOf].
    public UnaryOperator<ChangeRows.ChangeSet> timestamps() {
        var clock = CorrectedClock.read(reader.rows());
        return commit ->
                new ChangeRows.ChangeSet(
                        commit.revision(),
                        commit.lsn(),
                        clock.timestampOf(commit.micros(), reader.rows()),
                        commit.id(),
                        commit.touched(),
                        commit.hasIntents());
    }

    /// Returns the newest revision whose commit time passes a test, but none below `lowest`.
    private long lastRevision(long lowest, LongPredicate isEarlier) {
        long low = lowest;
        long high = metadata.position().revision();
        // Invariant: the answer lies in [low, high].
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            var row = ChangeRows.start(reader.rows(), middle);
            if (row != null && !isEarlier.test(row.micros())) {
                high = Math.max(low, Math.min(middle, row.revision()) - 1);
            } else {
                low = middle;
            }
        }
        return Math.max(lowest, forks().floor(low));
    }

    private Forks forks() {
        return Forks.decode(reader.setting(Forks.SETTING));
    }

    public ClockJumps clockJumps() {
        return ClockJumps.read(reader.rows());
    }

    /// Like [#clockJumps()], with a jump that no entry has recorded yet.
    ///
    /// @param nowMicros the cluster's clock, which may have been set back since the last entry
    public ClockJumps clockJumps(long nowMicros) {
        long last = metadata.position().micros();
        return nowMicros < last ? clockJumps().after(last, nowMicros) : clockJumps();
    }

    /// Returns the interval around a time in which [#revisionAtTime] cannot be trusted, or null.
    public ClockJumps.@Nullable Interval unreliableAt(long micros, long nowMicros) {
        return clockJumps(nowMicros).unreliableAt(micros, new KeptTimes());
    }

    /// The commit times of the revisions from the history floor on.
    private final class KeptTimes implements ClockJumps.CommitTimes {
        private final long lowest = Math.max(1, metadata.floors().history());

        @Override
        public long floor(long micros) {
            long found = microsOf(revisionAtTime(micros, lowest));
            return found <= micros ? found : Long.MIN_VALUE;
        }

        @Override
        public long higher(long micros) {
            long revision = revisionAtTime(micros, lowest);
            long found = microsOf(revision);
            if (found > micros) {
                return found;
            }
            return revision < metadata.position().revision()
                    ? microsOf(revision + 1)
                    : Long.MAX_VALUE;
        }
    }

    /// Like [ReadView#record], as of a revision that is at least the history floor.
    public byte @Nullable [] record(byte[] key, long revision) {
        return reader.record(Key.wrap(key), revision);
    }

    /// Like [ReadView#records], as of a revision that is at least the history floor.
    ///
    /// @param check runs for each stored row, and may throw to end a long search
    public ByteCursor records(KeyRange range, long revision, boolean descending, Runnable check) {
        var bounded = range.isEmpty() ? new KeyRange(range.from(), range.from()) : range;
        return new HistoricalScan(reader, bounded, revision, descending, check);
    }

    /// Returns the revision that deleted a key which is absent now, or 0 if none is retained.
    public long deletionOf(Key key) {
        return reader.lastIndexedEnd(key);
    }

    /// Returns the version that `revision` wrote, or null if it is gone, as the rows of a dropped
    /// table are.
    public @Nullable Version written(Key key, long revision) {
        return reader.written(key, revision);
    }

    /// Returns the oldest retained version written after `revision`, even if the key was deleted
    /// since, or null.
    public @Nullable Version firstWrittenAfter(Key key, long revision) {
        return reader.firstWrittenAfter(key, revision);
    }

    /// Returns whether the key existed without interruption from revision `from` until revision
    /// `until` overwrote or deleted it.
    public boolean hasExistedBetween(Key key, long from, long until) {
        var version = ended(key, until);
        while (version != null && version.modRevision() > from) {
            version = ended(key, version.modRevision());
        }
        return version != null;
    }

    /// Returns the version that `revision` overwrote or deleted, or null.
    public @Nullable Version ended(Key key, long revision) {
        return reader.ended(revision, key);
    }
}
