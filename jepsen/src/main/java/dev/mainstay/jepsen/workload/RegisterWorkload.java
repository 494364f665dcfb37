package dev.mainstay.jepsen.workload;

import dev.mainstay.client.Database;
import dev.mainstay.client.RangeResult;
import dev.mainstay.client.ReadMode;
import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.Linearizability;
import dev.mainstay.jepsen.checker.RegisterModel;
import dev.mainstay.jepsen.checker.RevisionFloor;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Registers, written with values that are never used twice, and read strictly from every node.
///
/// `write` of `[key, value]`, `read` of `[key, value]`; a key that does not exist reads as 0.
final class RegisterWorkload implements Workload {

    static final int LIVE_KEYS = 5;
    static final int CALLS_PER_KEY = 300;
    private static final double READS_PER_SECOND = 14;
    private static final double WRITES_PER_SECOND = 11;

    private final RotatingKeys keys = new RotatingKeys(LIVE_KEYS, CALLS_PER_KEY);
    private final AtomicLong values = new AtomicLong();

    @Override
    public String name() {
        return "register";
    }

    @Override
    public String about() {
        return "puts, and strict reads at every node: linearizable per key";
    }

    @Override
    public void begin(WorkloadTarget site) {}

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        for (var node = 0; node < site.nodes(); node++) {
            workers.add(reader(scope, node));
            workers.add(writer(scope, node));
        }
        return workers;
    }

    /// Creates a reader that uses the SDK for half of its reads, and etcd's API for the rest.
    private Worker reader(WorkloadScope scope, int node) {
        var client = scope.client();
        var etcd = new EtcdRegisters(scope, client, node % scope.site().voters());
        var random = scope.random(2 * node);
        return new SteppingWorker(
                READS_PER_SECOND,
                () -> {
                    var key = keys.next(random);
                    var _ = random.nextBoolean() ? read(scope, client, node, key) : etcd.read(key);
                },
                etcd::close);
    }

    private Worker writer(WorkloadScope scope, int node) {
        var writer = new Writer(scope, node);
        return new SteppingWorker(WRITES_PER_SECOND, writer::write, writer.etcd::close);
    }

    /// A writer that picks evenly among the SDK pinned to its node, the SDK's own routing, and
    /// etcd's API. Used by one thread.
    private final class Writer {

        private final WorkloadScope scope;
        private final int node;
        private final RecordingClient client;
        private final EtcdRegisters etcd;
        private final RandomGenerator random;

        Writer(WorkloadScope scope, int node) {
            this.scope = scope;
            this.node = node;
            client = scope.client();
            etcd = new EtcdRegisters(scope, client, node % scope.site().voters());
            random = scope.random(2 * node + 1);
        }

        void write() throws InterruptedException {
            var key = keys.next(random);
            var value = values.incrementAndGet();
            var isDone =
                    switch (random.nextInt(3)) {
                        case 0 -> etcd.write(key, value);
                        case 1 -> put(scope.pinned(node), WorkloadScope.at(node, ""), key, value);
                        default -> put(scope.site().database(), CallMetadata.NOTHING, key, value);
                    };
            if (!isDone) {
                keys.unknown(key);
            }
        }

        private boolean put(Database database, CallMetadata about, long key, long value)
                throws InterruptedException {
            var tree = ReplyEvents.tree(key, value);
            return client.write(
                            new Invocation("write", tree, about),
                            () -> database.put(scope.key(key), Long.toString(value)),
                            put -> ReplyEvents.ok(tree, put.revision()))
                    .isPresent();
        }
    }

    /// Makes one strict read on one node.
    static Optional<RangeResult> read(
            WorkloadScope scope, RecordingClient client, int node, long key)
            throws InterruptedException {
        return client.read(
                new Invocation(
                        "read", ReplyEvents.tree(key, null), WorkloadScope.at(node, "strict")),
                () -> scope.pinned(node).get(scope.key(key), ReadMode.strict()),
                found ->
                        ReplyEvents.ok(
                                ReplyEvents.tree(key, WorkloadScope.valueOf(found)),
                                found.revision()));
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var scope = new WorkloadScope(site, name());
        finalReads(scope, keys);
    }

    /// Reads the newest keys at every node.
    static void finalReads(WorkloadScope scope, RotatingKeys keys) throws InterruptedException {
        var client = scope.client();
        for (var key : keys.newest(2)) {
            for (var node = 0; node < scope.site().nodes(); node++) {
                var at = node;
                RecordingClient.insist(() -> read(scope, client, at, key));
            }
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(
                new Linearizability(new RegisterModel()),
                new RevisionFloor(),
                Availability.ofReaders());
    }
}
