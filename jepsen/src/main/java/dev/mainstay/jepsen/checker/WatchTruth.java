package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reconstructs what changed at each revision, from the acknowledged writes and the watch events in
/// the calls of [WatchChecker]. Used by one thread.
///
/// Watchers must agree with the acknowledgements and with each other, and may see only what some
/// client wrote or may have written.
final class WatchTruth {

    /// One change of one key; `value` 0 = it was deleted.
    record Change(String key, long value) implements Comparable<Change> {

        @Override
        public int compareTo(Change other) {
            var byKey = key.compareTo(other.key);
            return byKey == 0 ? Long.compare(value, other.value) : byKey;
        }
    }

    /// @param source the write, or else the watch event that first showed the revision
    record Revision(Set<Change> changes, Op source) {}

    private final Findings findings;
    private final TreeMap<Long, Revision> revisions = new TreeMap<>();
    private final Map<Long, Op> putOf = new HashMap<>();
    private final Map<Long, Op> acknowledgedAt = new HashMap<>();
    private final Map<String, List<Op>> unknownDeletes = new HashMap<>();
    private final Map<Long, Long> revisionOfValue = new HashMap<>();

    WatchTruth(Findings findings) {
        this.findings = findings;
    }

    NavigableMap<Long, Revision> revisions() {
        return revisions;
    }

    /// Returns the keys that a write with an unknown outcome may have changed unseen.
    Set<String> doubtful() {
        Set<String> keys = new TreeSet<>(unknownDeletes.keySet());
        for (var put : putOf.entrySet()) {
            if (put.getValue().isUnknown() && !revisionOfValue.containsKey(put.getKey())) {
                for (var item : EventValues.list(put.getValue().value())) {
                    keys.add(EventValues.text(item, 1));
                }
            }
        }
        return keys;
    }

    /// Adds a write. Call it for all writes before the first [#learnSeen].
    void learnWrite(Op write) {
        findings.count("writes", 1);
        Set<Change> changes = new TreeSet<>();
        var isSure = write.isOk();
        for (var item : EventValues.list(write.value())) {
            var key = EventValues.text(item, 1);
            if (EventValues.text(item, 0).equals("put")) {
                var value = EventValues.number(item, 2);
                putOf.put(value, write);
                changes.add(new Change(key, value));
            } else if (write.isOk() && !EventValues.isNull(item, 2)) {
                if (EventValues.number(item, 2) > 0) {
                    changes.add(new Change(key, 0));
                }
            } else {
                isSure = false;
                unknownDelete(key, write);
            }
        }
        if (write.isOk() && !changes.isEmpty()) {
            acknowledge(write, changes, isSure);
        }
    }

    private void unknownDelete(String key, Op write) {
        if (write.type() != Event.Type.FAIL) {
            unknownDeletes.computeIfAbsent(key, _ -> new ArrayList<>()).add(write);
        }
    }

    private void acknowledge(Op write, Set<Change> changes, boolean isSure) {
        var revision = write.about().revision();
        var other = acknowledgedAt.put(revision, write);
        if (other != null) {
            findings.add(
                    "wrong-revision", "two writes were acknowledged at " + revision, other, write);
        }
        for (var change : changes) {
            if (change.value() != 0) {
                revisionOfValue.put(change.value(), revision);
            }
        }
        if (isSure) {
            revisions.put(revision, new Revision(changes, write));
        }
    }

    /// Adds and checks all changes that one watcher saw at one revision.
    void learnSeen(long revision, Set<Change> changes, Op seen) {
        var known = revisions.get(revision);
        if (known == null) {
            changes.forEach(change -> explain(revision, change, seen));
            revisions.put(revision, new Revision(changes, seen));
        } else if (!known.changes().equals(changes)) {
            var isPart = known.changes().containsAll(changes);
            findings.add(
                    isPart ? "partial-revision" : "wrong-event",
                    "revision %d was seen as %s, and is %s"
                            .formatted(revision, changes, known.changes()),
                    known.source(),
                    seen);
        }
    }

    private void explain(long revision, Change change, Op seen) {
        if (change.value() == 0) {
            var deletes = unknownDeletes.get(change.key());
            if (deletes == null) {
                phantom(revision, change, null, seen);
            }
            return;
        }
        var put = putOf.get(change.value());
        if (put == null || put.type() == Event.Type.FAIL || put.begin() > seen.end()) {
            phantom(revision, change, put, seen);
            return;
        }
        var known = revisionOfValue.putIfAbsent(change.value(), revision);
        if (known != null && known != revision) {
            findings.add(
                    "double-apply",
                    "%s was put once, at revision %d, and is seen at %d"
                            .formatted(change, known, revision),
                    put,
                    seen);
        }
    }

    private void phantom(long revision, Change change, @Nullable Op put, Op seen) {
        findings.add(
                "phantom-event",
                "revision %d shows %s, which %s"
                        .formatted(
                                revision,
                                change,
                                put == null ? "nobody wrote" : "certainly was not written by then"),
                put == null ? new Op[] {seen} : new Op[] {put, seen});
    }
}
