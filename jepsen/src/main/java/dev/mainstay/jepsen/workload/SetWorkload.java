package dev.mainstay.jepsen.workload;

import dev.mainstay.client.KeyRange;
import dev.mainstay.client.RangeOptions;
import dev.mainstay.client.RangeResult;
import dev.mainstay.client.ReadMode;
import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.RevisionFloor;
import dev.mainstay.jepsen.checker.SetChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Sets of keys that only grow, read whole from random nodes; a full set is given up for a new one.
///
/// `add` of `[set, element]`, strict `read` of `[set, [element, …]]`. Elements are never used
/// twice.
final class SetWorkload implements Workload {

    private static final int ELEMENTS_PER_SET = 300;
    private static final double ADDS_PER_SECOND = 12;
    private static final double READS_PER_SECOND = 1;

    private final AtomicLong elements = new AtomicLong();

    @Override
    public String name() {
        return "set";
    }

    @Override
    public String about() {
        return "adds and full reads: nothing acknowledged is ever missing, nothing comes from"
                + " nowhere";
    }

    @Override
    public void begin(WorkloadTarget site) {}

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        for (var i = 0; i < site.nodes(); i++) {
            workers.add(adder(scope, i));
            workers.add(reader(scope, site.nodes() + i));
        }
        return workers;
    }

    private Worker adder(WorkloadScope scope, int who) {
        var client = scope.client();
        return new SteppingWorker(ADDS_PER_SECOND / (who == 0 ? 1 : 2), () -> add(scope, client));
    }

    private void add(WorkloadScope scope, RecordingClient client) throws InterruptedException {
        var element = elements.incrementAndGet();
        var tree = ReplyEvents.tree(setOf(element), element);
        var key = key(scope, setOf(element)) + element;
        var _ =
                client.write(
                        new Invocation("add", tree, CallMetadata.NOTHING),
                        () -> scope.site().database().put(key, ""),
                        put -> ReplyEvents.ok(tree, put.revision()));
    }

    private Worker reader(WorkloadScope scope, int who) {
        var client = scope.client();
        var random = scope.random(who);
        return new SteppingWorker(READS_PER_SECOND, () -> read(scope, client, random));
    }

    /// Reads the live set or its predecessor.
    private void read(WorkloadScope scope, RecordingClient client, RandomGenerator random)
            throws InterruptedException {
        var live = setOf(elements.get());
        var set = Math.max(0, live - (random.nextInt(4) == 0 ? 1 : 0));
        var _ = read(scope, client, random.nextInt(scope.site().nodes()), set);
    }

    private static Optional<RangeResult> read(
            WorkloadScope scope, RecordingClient client, int node, long set)
            throws InterruptedException {
        var range = KeyRange.prefix(key(scope, set));
        var options = RangeOptions.DEFAULT.keysOnly().mode(ReadMode.strict());
        return client.read(
                new Invocation(
                        "read", ReplyEvents.tree(set, null), WorkloadScope.at(node, "strict")),
                () -> scope.pinned(node).getAll(range, options),
                found -> ReplyEvents.ok(ReplyEvents.tree(set, elements(found)), found.revision()));
    }

    private static List<Long> elements(RangeResult found) {
        List<Long> all = new ArrayList<>();
        found.entries().forEach(entry -> all.add(WorkloadScope.lastOf(entry)));
        return List.copyOf(all);
    }

    private static long setOf(long element) {
        return element / ELEMENTS_PER_SET;
    }

    private static String key(WorkloadScope scope, long set) {
        return scope.key(set) + "/";
    }

    /// Reads every set once, and the last two sets on every node.
    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var scope = new WorkloadScope(site, name());
        var client = scope.client();
        var last = setOf(elements.get());
        for (var set = 0L; set <= last; set++) {
            var nodes = set >= last - 1 ? site.nodes() : 1;
            for (var i = 0; i < nodes; i++) {
                var node = (int) ((set + i) % site.nodes());
                var which = set;
                RecordingClient.insist(() -> read(scope, client, node, which));
            }
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new SetChecker(), new RevisionFloor(), Availability.ofCalls());
    }
}
