package dev.mainstay.statemachine.mvcc;

import org.jspecify.annotations.Nullable;

/// What was committed, transaction by transaction, as one state still knows it. Belongs to its
/// [ReadView], and is closed with it.
///
/// Places are LSNs. Those of transactions are where their commands end, so what is behind the
/// position of a state is exactly what that state does not show.
public final class History {

    private final StateReader reader;
    private final StateMetadata marks;

    History(StateReader reader, StateMetadata marks) {
        this.reader = reader;
        this.marks = marks;
    }

    /// The LSN from which on all is kept.
    public long begin() {
        long floor = marks.floors().history();
        try (var changes = ChangeRows.walk(reader.rows(), floor)) {
            // The floor's own row stays. If there is none, nothing was ever deleted.
            var first = changes.nextPart();
            return first != null && first.revision() <= floor ? first.lsn() : 0;
        }
    }

    /// Walks the transactions that were committed behind `lsn`, which is [#begin] or more.
    public ChangeRows.Walk after(long lsn) {
        return ChangeRows.walkAfter(reader.rows(), lsn, marks.position().revision());
    }

    /// The LSN from which on `revision` is shown, which is the history's floor or more. 0 for the
    /// one with which the state began.
    public long lsnOf(long revision) {
        try (var changes = ChangeRows.walk(reader.rows(), revision)) {
            var first = changes.nextPart();
            return first != null && first.revision() == revision ? first.lsn() : 0;
        }
    }

    /// The revision that is shown at `lsn`, which is [#begin] or more.
    public long revisionAt(long lsn) {
        try (var changes = after(lsn)) {
            var next = changes.nextPart();
            return next == null ? marks.position().revision() : next.revision() - 1;
        }
    }

    /// What `revision` wrote under the key; null if that is gone, as rows of a dropped table are.
    public @Nullable Version written(Key key, long revision) {
        return reader.written(key, revision);
    }

    /// The oldest version of the key that was written after `revision`, also if the key was deleted
    /// since; null if none is kept.
    public @Nullable Version firstWrittenAfter(Key key, long revision) {
        return reader.firstWrittenAfter(key, revision);
    }

    /// Whether the key, which existed at revision `from`, was not deleted before revision `until`,
    /// which replaced or deleted it.
    public boolean hasLasted(Key key, long from, long until) {
        var version = ended(key, until);
        while (version != null && version.modRevision() > from) {
            version = ended(key, version.modRevision());
        }
        return version != null;
    }

    /// What `revision` replaced or deleted under the key.
    public @Nullable Version ended(Key key, long revision) {
        return reader.ended(revision, key);
    }
}
