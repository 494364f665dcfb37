package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.index.VectorGraph;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.table.layout.ChildTables;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.statemachine.mvcc.ChangeRows;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The [VectorGraph] of one index, which follows the history of the store. It has every entry that
/// existed at any revision from its load up to its position.
final class IndexGraph {

    final VectorGraph graph;
    private final VectorGraphs.Definition definition;
    private final KeyRange range;
    private final long loaded;

    /// Volatile: written by [#catchUp], after the changes.
    private volatile Position position;

    /// How many vectors were linked when the graph was last read or written.
    private int saved;

    /// Adds the entries of a state to a graph that has none, and links nothing.
    private IndexGraph(VectorGraphs.Definition definition, VectorGraph graph, ReadView view) {
        this.definition = definition;
        this.graph = graph;
        saved = graph.linked();
        range = range(definition.storage(), false);
        position = view.position();
        loaded = position.revision();
        scan(
                definition,
                view,
                key -> {
                    graph.add(key, view.position().revision());
                    return true;
                });
    }

    /// Loads the entries of a state. Their vectors keep the links that the graph's file has, unless
    /// the result would be worn or take more than `room` of the heap.
    static IndexGraph load(
            VectorGraphs.Definition definition, ReadView view, VectorGraphFiles files, long room) {
        var restored = restore(definition, view, files, room);
        if (restored != null) {
            return restored;
        }
        files.delete(definition);
        return new IndexGraph(definition, definition.newGraph(), view);
    }

    private static @Nullable IndexGraph restore(
            VectorGraphs.Definition definition, ReadView view, VectorGraphFiles files, long room) {
        var graph = files.read(definition, room);
        if (graph == null) {
            return null;
        }
        var restored = new IndexGraph(definition, graph, view);
        return graph.isWorn() || graph.bytes() > room - room / 16 ? null : restored;
    }

    /// Writes the graph's file if the graph has grown by a twentieth or, during a build, by a half.
    void saveIfDue(VectorGraphFiles files) {
        int step = graph.unlinked() > saved / 20 ? saved / 2 : saved / 20;
        if (graph.linked() > saved + step) {
            // A write that fails is not repeated at once.
            saved = graph.linked();
            files.write(definition, graph);
        }
    }

    /// Returns the keys of an index's entries for vectors, or of those for NULL.
    static KeyRange range(int storage, boolean isOfNulls) {
        var prefix = TableLayout.begin(new KeyBuilder(), storage);
        var from = prefix.int1(0).int1(isOfNulls ? 0 : 1).toByteArray();
        return KeyRange.copyOf(from, IndexKeys.endOfPrefix(from));
    }

    /// Returns the heap that a graph would take, or some number above `most`.
    static long measure(VectorGraphs.Definition definition, ReadView view, long most) {
        var bytes = new long[1];
        scan(
                definition,
                view,
                key -> {
                    bytes[0] += VectorGraph.entryBytes(key, definition.neighbours());
                    return bytes[0] <= most;
                });
        return bytes[0];
    }

    private static void scan(
            VectorGraphs.Definition definition, ReadView view, Predicate<byte[]> goesOn) {
        var range = range(definition.storage(), false);
        try (var entries = view.records(range.from().bytes(), range.span().to(), false)) {
            while (entries.next() && goesOn.test(entries.key())) {
                Interrupts.check();
            }
        }
    }

    /// Returns whether the graph has all entries of a revision.
    boolean covers(long revision) {
        return loaded <= revision && revision <= position.revision();
    }

    /// Returns whether the graph is older than a state, and that state has the history in between.
    ///
    /// @param lsnMax the most history to walk
    boolean canCatchUp(ReadView view, long lsnMax) {
        var now = position;
        return now.revision() < view.position().revision()
                && view.hasHistory()
                && view.historyFloor() <= now.revision()
                && view.position().lsn() - now.lsn() <= lsnMax;
    }

    /// Brings graphs that [#canCatchUp] to a state, in one walk of the history. One thread at a
    /// time may do so. A walk that ends early does no harm, and the next one repeats its changes.
    ///
    /// @param room the bytes by which the graphs may grow together. A graph that finds no room
    ///   keeps its position
    static void catchUp(List<IndexGraph> graphs, ReadView view, long room) {
        if (graphs.isEmpty()) {
            return;
        }
        var walk = new Walk(room);
        long since =
                graphs.stream().mapToLong(each -> each.position.revision()).min().orElseThrow();
        var history = view.history();
        var byStorage =
                graphs.stream().collect(Collectors.groupingBy(each -> each.definition.storage()));
        try (var changes = history.from(since + 1)) {
            for (var part = changes.nextPart(); part != null; part = changes.nextPart()) {
                Interrupts.check();
                long revision = part.revision();
                for (var change : part.touched()) {
                    var key = change.key().bytes();
                    int storage = key.length > Integer.BYTES ? ChildTables.storage(key) : 0;
                    for (var each : byStorage.getOrDefault(storage, List.of())) {
                        var _ = walk.apply(each, change, revision);
                    }
                }
                for (var each : part.hasIntents() ? graphs : List.<IndexGraph>of()) {
                    RangeChanges.visitIntents(
                            history,
                            revision,
                            each.range,
                            change -> walk.apply(each, change, revision));
                }
            }
        }
        for (var each : graphs) {
            if (!walk.full.contains(each)) {
                each.position = view.position();
            }
        }
    }

    /// The room that is left during one [#catchUp], and the graphs that have found none.
    private static final class Walk {
        final Set<IndexGraph> full = new HashSet<>();
        private long room;

        Walk(long room) {
            this.room = room;
        }

        /// Returns false if the graph takes no more changes of this revision.
        boolean apply(IndexGraph to, ChangeRows.KeyChange change, long revision) {
            if (revision <= to.position.revision()
                    || !to.range.contains(change.key())
                    || full.contains(to)) {
                return false;
            }
            var key = change.key();
            room -=
                    change.isPut()
                            ? VectorGraph.entryBytes(key.bytes(), to.definition.neighbours())
                            : 0;
            if (!change.isPut()) {
                to.graph.delete(key.bytes(), revision);
            } else if (room >= 0) {
                to.graph.add(key.bytes(), revision);
            } else {
                full.add(to);
                return false;
            }
            return true;
        }
    }
}
