package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.index.VectorGraph;
import dev.mainstay.sql.index.VectorTokenizer;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.BackgroundPacer;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The graphs of a node's vector indexes, within a share of the heap. One background thread calls
/// [#runUpkeep], and sessions call [#find]. A graph may go at any time, because a search can always
/// read the stored entries instead.
public final class VectorGraphs implements NodeHeap.Releasable {

    /// A session catches up over so much history, and adds so many bytes. More is left to upkeep.
    private static final long SESSION_BYTES_MAX = 8 << 20;

    private static final long SESSION_WAIT_MILLIS = 50;

    /// An index that was searched this recently takes the memory of indexes that were not.
    private static final Duration IN_USE = Duration.ofMinutes(10);

    /// The pause before an index that has lost its graph, or got none, is measured again.
    private static final Duration RETRY = Duration.ofMinutes(10);

    private static final Duration RETRY_AFTER_SHORTAGE = Duration.ofMinutes(1);
    private static final Duration LINKING_TURN = Duration.ofMillis(500);

    /// What a graph is made from.
    ///
    /// @param neighbours the option `m`
    /// @param buildBreadth the option `ef_construction`
    public record Definition(int storage, String operatorClass, int neighbours, int buildBreadth) {
        VectorGraph newGraph() {
            return new VectorGraph(new VectorTokenizer(operatorClass), neighbours, buildBreadth);
        }
    }

    /// A valid index.
    ///
    /// @param name names the index in the journal
    /// @param lists the option of `ivfflat`; 0 for `hnsw`
    /// @param table returns the newest layout of the index's table, or null if the table is gone
    public record Wanted(
            String name, Definition definition, int lists, Supplier<@Nullable TableLayout> table) {
        private VectorGraph.RowReader rows(ReadView view) {
            var layout = table.get();
            var precision =
                    definition.operatorClass.startsWith("halfvec")
                            ? FloatVector.Precision.HALF
                            : FloatVector.Precision.SINGLE;
            return layout == null ? _ -> List.of() : new RowVectors(layout, view, precision);
        }
    }

    record Found(VectorGraph graph, int lists) {}

    /// All fields are volatile: sessions write `inUseUntil`, upkeep writes the others, and any
    /// thread may drop the graphs.
    private static final class Slot {
        volatile Wanted wanted;
        volatile @Nullable IndexGraph current;

        /// The graph that replaces a worn one as soon as it is linked.
        volatile @Nullable IndexGraph next;

        volatile Deadline inUseUntil = Deadline.now();

        /// No graph is loaded before this time, unless there is more room than `refusedRoom`.
        volatile Deadline retry = Deadline.now();

        volatile long refusedRoom;

        Slot(Wanted wanted) {
            this.wanted = wanted;
        }

        List<IndexGraph> graphs() {
            var graphs = new ArrayList<IndexGraph>(2);
            for (var each : new @Nullable IndexGraph[] {next, current}) {
                if (each != null) {
                    graphs.add(each);
                }
            }
            return graphs;
        }

        long bytes() {
            return graphs().stream().mapToLong(each -> each.graph.bytes()).sum();
        }

        boolean isInUse() {
            return !inUseUntil.hasPassed();
        }

        void drop() {
            next = null;
            current = null;
        }

        void postpone(Duration pause, long room) {
            refusedRoom = room;
            retry = Deadline.in(pause);
        }
    }

    private final ReplicatedStore store;
    private final Map<Integer, Slot> slots = new ConcurrentHashMap<>();

    /// Held by the thread that brings graphs up to date.
    private final ReentrantLock catchingUp = new ReentrantLock();

    /// Volatile: written by [#runUpkeep].
    private volatile long bytesMax;

    public VectorGraphs(ReplicatedStore store) {
        this.store = store;
    }

    /// Returns a graph that has all entries of a snapshot, or null.
    @Nullable Found find(int storage, ReadView snapshot) {
        var slot = slots.get(storage);
        if (slot == null) {
            return null;
        }
        slot.inUseUntil = Deadline.in(IN_USE);
        var found = slot.current;
        if (found != null && found.canCatchUp(snapshot, SESSION_BYTES_MAX) && tryLock()) {
            try {
                catchUp(snapshot, SESSION_BYTES_MAX);
            } finally {
                catchingUp.unlock();
            }
        }
        return found != null && found.covers(snapshot.position().revision())
                ? new Found(found.graph, slot.wanted.lists())
                : null;
    }

    private boolean tryLock() {
        try {
            return catchingUp.tryLock(SESSION_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Brings the graphs up to a state as far as they can follow. The caller holds `catchingUp`.
    ///
    /// @param limit the most bytes of history to walk, and of entries to add
    private void catchUp(ReadView view, long limit) {
        var behind = new ArrayList<IndexGraph>();
        slots.values().forEach(slot -> behind.addAll(slot.graphs()));
        behind.removeIf(each -> !each.canCatchUp(view, limit));
        try {
            IndexGraph.catchUp(behind, view, Math.min(limit, bytesMax - heldBytes()));
        } catch (OutOfMemoryError e) {
            // An entry may be half added.
            release();
            throw e;
        }
    }

    @Override
    public long heldBytes() {
        return slots.values().stream().mapToLong(Slot::bytes).sum();
    }

    @Override
    public void release() {
        for (var slot : slots.values()) {
            slot.postpone(RETRY_AFTER_SHORTAGE, Long.MAX_VALUE);
            slot.drop();
        }
    }

    /// Sets the indexes, by their storage numbers. The store must have their entries.
    public void retain(Map<Integer, Wanted> indexes) {
        slots.keySet().retainAll(indexes.keySet());
        indexes.forEach((storage, wanted) -> {
            var slot = slots.get(storage);
            if (slot != null && slot.wanted.definition().equals(wanted.definition())) {
                slot.wanted = wanted;
            } else {
                slots.put(storage, new Slot(wanted));
            }
        });
    }

    /// Brings the graphs up to date, loads those that are missing, and links entries for a moment.
    /// Returns whether entries are left to link.
    ///
    /// @param heapBytes the heap that all graphs may take
    /// @param report receives the name of each index whose graph does not fit
    public boolean runUpkeep(long heapBytes, VectorGraphFiles files, Consumer<String> report) {
        bytesMax = heapBytes;
        if (slots.isEmpty()) {
            return false;
        }
        follow();
        for (var slot : slots.values()) {
            var current = slot.current;
            if (current == null || (current.graph.isWorn() && slot.next == null)) {
                load(slot, files, report);
            }
        }
        boolean hasWork = link();
        for (var slot : slots.values()) {
            slot.graphs().stream().limit(1).forEach(newest -> newest.saveIfDue(files));
        }
        return hasWork;
    }

    /// Catches up, and drops the graphs that cannot.
    private void follow() {
        catchingUp.lock();
        try (var view = store.open()) {
            catchUp(view, Long.MAX_VALUE);
            for (var slot : slots.values()) {
                if (!slot.graphs().stream().allMatch(g -> g.covers(view.position().revision()))) {
                    slot.drop();
                }
            }
        } finally {
            catchingUp.unlock();
        }
    }

    private void load(Slot slot, VectorGraphFiles files, Consumer<String> report) {
        var others =
                slots.values().stream()
                        .filter(other -> !other.equals(slot) && other.current != null)
                        .toList();
        var idle = others.stream().filter(other -> slot.isInUse() && !other.isInUse()).toList();
        long room =
                bytesMax - heldBytes() + slot.bytes() + idle.stream().mapToLong(Slot::bytes).sum();
        if (!slot.retry.hasPassed() && room - room / 4 <= slot.refusedRoom) {
            return;
        }
        var wanted = slot.wanted;
        try (var view = store.open()) {
            // A graph that only just fits would soon be dropped again.
            long needed = IndexGraph.measure(wanted.definition(), view, room) * 9 / 8;
            if (needed > room) {
                if (slot.refusedRoom == 0) {
                    report.accept(wanted.name());
                }
                slot.postpone(RETRY, Math.max(1, room));
                slot.drop();
                return;
            }
            for (var other : idle) {
                if (heldBytes() + needed > bytesMax) {
                    other.drop();
                }
            }
            if (heldBytes() + needed > bytesMax) {
                slot.drop();
            }
            NodeHeap.OF_PROCESS.addReleasable(this);
            var loaded = IndexGraph.load(wanted.definition(), view, files, bytesMax - heldBytes());
            slot.postpone(Duration.ZERO, 0);
            if (slot.current == null) {
                slot.current = loaded;
            } else {
                slot.next = loaded;
            }
        }
    }

    /// Links entries, first those of the graphs that lack the fewest.
    private boolean link() {
        var end = Deadline.in(LINKING_TURN);
        record Work(Slot slot, IndexGraph graph, int unlinked) {}
        var works = new ArrayList<Work>();
        for (var slot : slots.values()) {
            // A worn graph gets no more links once its replacement is loaded.
            slot.graphs().stream()
                    .limit(1)
                    .forEach(each -> works.add(new Work(slot, each, each.graph.unlinked())));
        }
        works.sort(Comparator.comparingInt(Work::unlinked));
        for (var work : works) {
            if (work.unlinked > 0 && !link(work.slot, work.graph, work.unlinked, end)) {
                return true;
            }
            if (work.graph.equals(work.slot.next)) {
                work.slot.current = work.graph;
                work.slot.next = null;
            }
        }
        return false;
    }

    /// Links `count` vectors. Returns false if the time has run out, or the graph was dropped.
    private boolean link(Slot slot, IndexGraph to, int count, Deadline end) {
        try (var view = store.open()) {
            var rows = slot.wanted.rows(view);
            for (int i = 0; i < count; i++) {
                Interrupts.check();
                if (end.hasPassed() || slot.current == null) {
                    return false;
                }
                linkNext(slot, to, rows);
                BackgroundPacer.pace();
            }
        }
        return true;
    }

    private static void linkNext(Slot slot, IndexGraph to, VectorGraph.RowReader rows) {
        try {
            to.graph.linkNext(rows);
        } catch (RuntimeException | Error e) {
            slot.postpone(RETRY, Long.MAX_VALUE);
            slot.drop();
            throw e;
        }
    }
}
