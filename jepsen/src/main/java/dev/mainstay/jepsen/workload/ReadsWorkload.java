package dev.mainstay.jepsen.workload;

import dev.mainstay.client.KeyRange;
import dev.mainstay.client.KeyValueStore;
import dev.mainstay.client.RangeOptions;
import dev.mainstay.client.RangeResult;
import dev.mainstay.client.ReadMode;
import dev.mainstay.client.Session;
import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.ReadModesChecker;
import dev.mainstay.jepsen.checker.RevisionFloor;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Reads in every mode at every node, of a few keys that change all the time. Calls and values:
/// [ReadModesChecker].
final class ReadsWorkload implements Workload {

    private static final int KEYS = 6;
    private static final int DELETES_PERCENT = 10;
    private static final double WRITES_PER_SECOND = 12;
    private static final double READS_PER_SECOND = 10;
    private static final double SESSION_STEPS_PER_SECOND = 6;
    private static final long[] BOUNDS_MILLIS = {200, 500, 2000};

    private final AtomicLong values = new AtomicLong();

    @Override
    public String name() {
        return "reads";
    }

    @Override
    public String about() {
        return "strict, session, bounded and local reads at every node: each keeps its promise";
    }

    @Override
    public void begin(WorkloadTarget site) {}

    /// Creates one reader per node, two writers, one SDK session that may use any node, and one
    /// client that carries its session token from node to node.
    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        for (var node = 0; node < site.nodes(); node++) {
            var reader = new ReadsClient(scope, node, "reader" + node);
            var at = node;
            workers.add(new SteppingWorker(READS_PER_SECOND, () -> reader.readAt(at)));
        }
        for (var i = 0; i < 2; i++) {
            var writer = new ReadsClient(scope, site.nodes() + i, "writer" + i);
            workers.add(
                    new SteppingWorker(WRITES_PER_SECOND, () -> writer.write(site.database(), "")));
        }
        var roaming = new ReadsClient(scope, site.nodes() + 2, "roaming");
        var session = site.database().session();
        workers.add(
                new SteppingWorker(SESSION_STEPS_PER_SECOND, () -> roaming.useRoaming(session)));
        var wandering = new ReadsClient(scope, site.nodes() + 3, "wandering");
        workers.add(new SteppingWorker(SESSION_STEPS_PER_SECOND, wandering::useAnyNode));
        return workers;
    }

    /// One named client, used by one thread.
    private final class ReadsClient {

        private final WorkloadScope scope;
        private final RecordingClient client;
        private final RandomGenerator random;
        private final String name;
        private final KeyRange range;
        private long token;

        ReadsClient(WorkloadScope scope, int who, String name) {
            this.scope = scope;
            this.client = scope.client();
            this.random = scope.random(who);
            this.name = name;
            this.range = KeyRange.prefix(scope.root());
        }

        void readAt(int node) throws InterruptedException {
            switch (random.nextInt(4)) {
                case 0 -> {
                    var _ = read(node, "strict", ReadMode.strict());
                }
                case 1 -> {
                    var millis = BOUNDS_MILLIS[random.nextInt(BOUNDS_MILLIS.length)];
                    var _ =
                            read(
                                    node,
                                    "bounded:" + scope.site().trueMillis(millis),
                                    ReadMode.bounded(Duration.ofMillis(millis)));
                }
                default -> {
                    var _ = read(node, "local", ReadMode.local());
                }
            }
        }

        private Optional<RangeResult> read(int node, String label, ReadMode mode)
                throws InterruptedException {
            return read(
                    scope.pinned(node),
                    WorkloadScope.at(node, label),
                    RangeOptions.DEFAULT.mode(mode));
        }

        private Optional<RangeResult> read(
                KeyValueStore store, CallMetadata about, RangeOptions options)
                throws InterruptedException {
            var asked = token;
            var found =
                    client.read(
                            new Invocation(
                                    "read", ReplyEvents.tree(name, asked, null, null), about),
                            () -> store.getAll(range, options),
                            answer -> ReplyEvents.ok(tree(asked, answer), answer.revision()));
            found.ifPresent(answer -> saw(answer.revision()));
            return found;
        }

        private Object tree(long asked, RangeResult answer) {
            List<Object> rows = new ArrayList<>();
            for (var entry : answer.entries()) {
                var key = entry.key().text().substring(scope.root().length());
                rows.add(ReplyEvents.tree(key, WorkloadScope.valueOf(entry), entry.modRevision()));
            }
            var staleness = answer.staleness();
            return ReplyEvents.tree(
                    name,
                    asked,
                    scope.site().trueStaleness(staleness == null ? -1 : staleness.toMillis()),
                    rows);
        }

        private void saw(long revision) {
            token = Math.max(token, revision);
        }

        /// @param node the node to which `store` is pinned; empty if it is not pinned
        void write(KeyValueStore store, String node) throws InterruptedException {
            var key = "k" + random.nextInt(KEYS);
            var isDelete = random.nextInt(100) < DELETES_PERCENT;
            var value = isDelete ? 0 : values.incrementAndGet();
            var tree = ReplyEvents.tree(name, isDelete ? "delete" : "put", key, value);
            var done =
                    client.write(
                            new Invocation("write", tree, CallMetadata.node(node)),
                            () ->
                                    isDelete
                                            ? store.delete(scope.key(key)).revision()
                                            : store.put(scope.key(key), Long.toString(value))
                                                    .revision(),
                            revision -> ReplyEvents.ok(tree, revision));
            done.ifPresent(this::saw);
        }

        /// Reads or writes in an SDK session, which tracks the token itself.
        void useRoaming(Session session) throws InterruptedException {
            if (random.nextInt(3) == 0) {
                write(session, "");
            } else {
                var options = RangeOptions.DEFAULT;
                var _ = read(session, CallMetadata.NOTHING.withMode("session"), options);
            }
        }

        /// Reads or writes on a random node, passing the session token explicitly.
        void useAnyNode() throws InterruptedException {
            var node = random.nextInt(scope.site().nodes());
            if (random.nextInt(3) == 0) {
                write(scope.pinned(node), WorkloadTarget.nodeName(node));
            } else {
                var _ = read(node, "session", ReadMode.session(token));
            }
        }
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var hand = new ReadsClient(new WorkloadScope(site, name()), site.nodes() + 4, "last");
        for (var node = 0; node < site.nodes(); node++) {
            var at = node;
            RecordingClient.insist(() -> hand.read(at, "strict", ReadMode.strict()));
            RecordingClient.insist(() -> hand.read(at, "local", ReadMode.local()));
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new ReadModesChecker(), new RevisionFloor(), Availability.ofReaders());
    }
}
