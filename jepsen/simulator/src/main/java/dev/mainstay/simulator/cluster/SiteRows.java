package dev.mainstay.simulator.cluster;

import dev.mainstay.jepsen.cluster.NodeSql;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.history.Recorder;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The application of [TwoSites]: it inserts numbered rows through any node of either site, and
/// knows which rows must exist.
final class SiteRows {

    static final String TABLE = "create table if not exists numbers (n bigint primary key)";

    private final Recorder recorder;
    private final Set<Long> refused = new TreeSet<>();

    /// The acknowledged rows, and the nodes that took them.
    private final NavigableMap<Long, SimulatedNode> committed = new TreeMap<>();

    private final List<Thread> writers = new ArrayList<>();
    private long last;
    private boolean isStopped;

    SiteRows(Recorder recorder) {
        this.recorder = recorder;
    }

    void startWriter(SimulatedNode node) {
        writers.add(
                Thread.ofPlatform()
                        .start(() -> {
                            while (!isStopped) {
                                LockSupport.parkNanos(
                                        TimeUnit.MILLISECONDS.toNanos(tryInsert(node) ? 200 : 700));
                            }
                        }));
    }

    void stopWriters() throws InterruptedException {
        isStopped = true;
        for (var writer : writers) {
            writer.join();
        }
    }

    boolean tryInsert(SimulatedNode node) {
        long row = ++last;
        var call =
                recorder.invoke(
                        recorder.newProcess(),
                        TwoSites.NAME,
                        "insert",
                        row,
                        CallMetadata.node(node.toString()));
        try {
            NodeSql.execute(
                    node.endpoint(),
                    "set ha.route = leader",
                    "insert into numbers values (%d)".formatted(row));
            committed.put(row, node);
            recorder.ok(call, row, call.about());
            return true;
        } catch (SQLException e) {
            var text = e.getSQLState() + ": " + e.getMessage();
            if (Stream.of("08006", "08007", "57P01").anyMatch(text::startsWith)) {
                recorder.info(call, new OpFailure(OpFailure.Kind.DISCONNECTED, text));
            } else {
                refused.add(row);
                recorder.fail(call, new OpFailure(OpFailure.Kind.REFUSED, text));
            }
            return false;
        }
    }

    Set<Long> committed() {
        return Set.copyOf(committed.keySet());
    }

    /// Allows a takeover to lose the rows of the old primary that were not known to be replicated.
    void allowLoss(SimulatedCluster old, Set<Long> replicated) {
        committed
                .entrySet()
                .removeIf(row ->
                        old.nodes().contains(row.getValue()) && !replicated.contains(row.getKey()));
    }

    /// Returns the rows that a node has; none if it does not answer.
    static Set<Long> read(SimulatedNode node) {
        return NodeSql.localValue(node.endpoint(), "select string_agg(n::text, ',') from numbers")
                .stream()
                .flatMap(text -> Arrays.stream(text.split(",", -1)))
                .map(Long::valueOf)
                .collect(Collectors.toSet());
    }

    void check(Set<Long> expected, Set<Long> found) {
        var lost = expected.stream().sorted().filter(row -> !found.contains(row)).toList();
        var invented = refused.stream().filter(found::contains).toList();
        if (!lost.isEmpty() || !invented.isEmpty()) {
            Trace.current()
                    .fail(
                            "wrong rows",
                            "committed and lost: %s; refused and present: %s"
                                    .formatted(lost, invented));
        }
    }
}
