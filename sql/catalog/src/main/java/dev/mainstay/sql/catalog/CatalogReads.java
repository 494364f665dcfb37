package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The read set of a computation over the catalog, such as planning a statement. The result stays
/// right in every state of the catalog that gives the same answers, including "there is none".
///
/// A read that is missing here would let a stale plan give wrong answers. So the recording belongs
/// to the thread, and every method of [CatalogSnapshot] reports to it, whichever way the caller has
/// got the catalog. What cannot be described by keys is recorded more coarsely:
///
/// - Listing objects depends on all objects of their kinds.
/// - The epoch and [CatalogView#derived()] are the keys of caches that hide reads, so they depend
///   on all objects.
/// - A computation that reads a second state, or the past, is right only for its own state.
///
/// The search path is not recorded. Thread-safe once [#record] has returned.
public final class CatalogReads {

    /// Beyond this many look-ups, only their kinds of objects are kept.
    private static final int LOOKUPS_MAX = Thresholds.of(10_000, 40);

    private static final int LOOKUP_BYTES = 48;
    private static final Object[] NOTHING = {};

    private static final ThreadLocal<@Nullable CatalogReads> RECORDING = new ThreadLocal<>();

    private record Lookup(CatalogLookup way, Object key) {}

    private final int database;
    private final long epoch;
    private final long state;
    private final long[] versions;

    /// The kinds of objects of which none may change.
    private int kinds;

    private boolean isForOneState;
    private boolean isRepeatable = true;

    /// The look-ups and their answers: in the map during the recording, and then in turns in the
    /// array.
    private Map<Lookup, @Nullable Object> recorded = new HashMap<>();

    private @Nullable Object[] answers = NOTHING;

    /// The last state in which the reads were found to hold. Any thread that checks writes it.
    private volatile long checked;

    /// Creates the empty read set of a computation over this catalog.
    public CatalogReads(CatalogView catalog) {
        var snapshot = (CatalogSnapshot) catalog;
        database = snapshot.databaseOid();
        epoch = snapshot.epoch;
        state = snapshot.contents.number;
        versions = snapshot.contents.versions;
        isForOneState = snapshot.pastRevision() != 0;
        checked = state;
    }

    /// Runs the computation, once. Its reads also count for a computation around it.
    public <T extends @Nullable Object> T record(Supplier<T> computation) {
        var outer = RECORDING.get();
        RECORDING.set(this);
        try {
            return computation.get();
        } finally {
            RECORDING.set(outer);
            answers = new @Nullable Object[2 * recorded.size()];
            int at = 0;
            for (var entry : recorded.entrySet()) {
                answers[at++] = entry.getKey();
                answers[at++] = entry.getValue();
            }
            recorded = Map.of();
            if (outer != null) {
                addTo(outer, state);
            }
        }
    }

    /// Runs work whose reads do not count, because it is repeated whenever the result is used.
    public static void unrecorded(Runnable work) {
        var _ =
                estimate(() -> {
                    work.run();
                    return true;
                });
    }

    /// Computes a value whose reads do not count, because an outdated value costs only time.
    public static <T extends @Nullable Object> T estimate(Supplier<T> work) {
        var outer = RECORDING.get();
        RECORDING.set(null);
        try {
            return work.get();
        } finally {
            RECORDING.set(outer);
        }
    }

    /// Records that the running computation may have another result for the next statement, or for
    /// another session: it has read the clock or a setting, run a user's code, or sent a notice.
    /// The code that does so calls this method.
    public static void noteUnrepeatable() {
        var reads = RECORDING.get();
        if (reads != null) {
            reads.isRepeatable = false;
        }
    }

    static void note(CatalogContents contents, CatalogLookup way, Object key) {
        var reads = in(contents);
        if (reads != null && (way.kinds(key) & ~reads.kinds) != 0) {
            var lookup = new Lookup(way, key);
            if (!reads.recorded.containsKey(lookup)) {
                reads.add(lookup, way.answer(contents, key));
            }
        }
    }

    static void noteKinds(CatalogContents contents, int kinds) {
        var reads = in(contents);
        if (reads != null) {
            reads.kinds |= kinds;
        }
    }

    /// Returns the thread's recording for a read of this state, or null if it needs no more reads.
    private static @Nullable CatalogReads in(CatalogContents contents) {
        var reads = RECORDING.get();
        if (reads == null) {
            return null;
        }
        reads.isForOneState |= reads.state != contents.number;
        return reads.isForOneState ? null : reads;
    }

    private void add(Lookup lookup, @Nullable Object answer) {
        recorded.put(lookup, answer);
        if (recorded.size() > LOOKUPS_MAX) {
            recorded.keySet().forEach(each -> kinds |= each.way.kinds(each.key));
            recorded.clear();
        }
    }

    /// @param used the state in which these reads hold, and in which `outer` uses their result
    private void addTo(CatalogReads outer, long used) {
        outer.isRepeatable &= isRepeatable;
        outer.isForOneState |= isForOneState || outer.state != used;
        outer.kinds |= kinds;
        for (int at = 0; at < answers.length && !outer.isForOneState; at += 2) {
            var lookup = (Lookup) Objects.requireNonNull(answers[at]);
            if ((lookup.way.kinds(lookup.key) & ~outer.kinds) != 0) {
                outer.add(lookup, answers[at + 1]);
            }
        }
    }

    /// Returns whether a catalog gives the same answers. If so, the reads count for a running
    /// computation, which is about to use the result.
    public boolean holdIn(CatalogView catalog) {
        var snapshot = (CatalogSnapshot) catalog;
        long now = snapshot.contents.number;
        if (snapshot.databaseOid() != database) {
            return false;
        }
        if (now != checked && now != state) {
            if (isForOneState
                    || snapshot.pastRevision() != 0
                    || !snapshot.allStates(this::holdIn)) {
                return false;
            }
            checked = now;
        }
        var outer = RECORDING.get();
        if (outer != null) {
            addTo(outer, now);
        }
        return true;
    }

    private boolean holdIn(CatalogContents contents) {
        int changed = 0;
        for (int kind = 0; kind < versions.length; kind++) {
            changed |= versions[kind] == contents.versions[kind] ? 0 : 1 << kind;
        }
        if ((changed & kinds) != 0) {
            return false;
        }
        for (int at = 0; at < answers.length; at += 2) {
            var lookup = (Lookup) Objects.requireNonNull(answers[at]);
            if ((lookup.way.kinds(lookup.key) & changed) != 0
                    && !isSame(answers[at + 1], lookup.way.answer(contents, lookup.key))) {
                return false;
            }
        }
        return true;
    }

    /// Compares descriptors by identity, since states share those that have not changed.
    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(@Nullable Object old, @Nullable Object now) {
        if (old instanceof List<?> before && now instanceof List<?> after) {
            boolean isSame = before.size() == after.size();
            for (int i = 0; isSame && i < before.size(); i++) {
                isSame = isSame(before.get(i), after.get(i));
            }
            return isSame;
        }
        return old instanceof CatalogObject ? old == now : Objects.equals(old, now);
    }

    /// Returns the epoch of the catalog that was read.
    public long epoch() {
        return epoch;
    }

    /// Returns false after [#noteUnrepeatable].
    public boolean isRepeatable() {
        return isRepeatable;
    }

    boolean isForOneState() {
        return isForOneState;
    }

    /// Estimates the memory of the read set, without the descriptors, which the catalog holds.
    public long bytes() {
        long bytes = 4L * LOOKUP_BYTES;
        for (int at = 1; at < answers.length; at += 2) {
            bytes +=
                    LOOKUP_BYTES
                            + (answers[at] instanceof List<?> list ? 32 + 6L * list.size() : 0);
        }
        return bytes;
    }
}
