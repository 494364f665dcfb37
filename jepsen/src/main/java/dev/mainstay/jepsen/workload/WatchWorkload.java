package dev.mainstay.jepsen.workload;

import dev.mainstay.client.KeyRange;
import dev.mainstay.client.Operation;
import dev.mainstay.client.OperationResult;
import dev.mainstay.client.RangeOptions;
import dev.mainstay.client.RangeResult;
import dev.mainstay.client.ReadMode;
import dev.mainstay.client.Transaction;
import dev.mainstay.client.TransactionResult;
import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.RevisionFloor;
import dev.mainstay.jepsen.checker.WatchChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Watchers that are bound to nodes and watchers that fail over, while keys change one at a time
/// and several at once, and history is compacted. Calls and values: [WatchChecker].
final class WatchWorkload implements Workload {

    private static final int LIVE_KEYS = 8;
    private static final int CALLS_PER_KEY = 60;
    private static final int WRITERS = 3;
    private static final double WRITES_PER_SECOND = 7;
    private static final double LOOKS_PER_SECOND = 2;
    private static final double COMPACTIONS_PER_SECOND = 0.3;
    private static final int ROAMING = 2;
    private static final int DELETES_PERCENT = 20;
    private static final int KEYS_AT_ONCE_MAX = 4;
    // Compactions usually stay far behind, so that watchers can resume, but sometimes come so near
    // that some cannot.
    private static final long FAR = 4_000;
    private static final long NEAR = 60;
    private static final int NEAR_PERCENT = 20;
    private static final int TRIES = 20;

    private final RotatingKeys keys = new RotatingKeys(LIVE_KEYS, CALLS_PER_KEY);
    private final AtomicLong values = new AtomicLong();
    private final AtomicLong newest = new AtomicLong();
    private final List<WatchWorker> watchers = new CopyOnWriteArrayList<>();

    /// False on a shared cluster, because a compaction affects all of its users.
    private final boolean compacts;

    /// The start revision of the watchers that replay old changes.
    private long oldest = 1;

    WatchWorkload() {
        this(true);
    }

    private WatchWorkload(boolean compacts) {
        this.compacts = compacts;
    }

    @Override
    public Workload harmless() {
        return new WatchWorkload(false);
    }

    @Override
    public String name() {
        return "watch";
    }

    @Override
    public String about() {
        return "every watcher sees every change exactly once, whole, and in order";
    }

    /// On a shared cluster, skips the existing history, which may be too long for watchers to
    /// replay.
    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        if (!compacts) {
            oldest = site.database().get(new WorkloadScope(site, name()).key("none")).revision();
        }
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        var who = 0;
        for (var i = 0; i < WRITERS; i++) {
            var client = scope.client();
            var random = scope.random(who++);
            workers.add(new SteppingWorker(WRITES_PER_SECOND, () -> write(scope, client, random)));
        }
        for (var node = 0; node < site.nodes(); node++) {
            add(new WatchWorker(scope, who++, "n" + node + "-now", node, 0), workers);
            add(new WatchWorker(scope, who++, "n" + node + "-old", node, oldest), workers);
        }
        for (var i = 0; i < ROAMING; i++) {
            add(new WatchWorker(scope, who++, "roaming-" + i, WatchWorker.ANY_NODE, 0), workers);
        }
        if (compacts) {
            var client = scope.client();
            var random = scope.random(who);
            workers.add(
                    new SteppingWorker(
                            COMPACTIONS_PER_SECOND, () -> compact(scope, client, random)));
        }
        return workers;
    }

    private void add(WatchWorker watcher, List<Worker> workers) {
        watchers.add(watcher);
        workers.add(new SteppingWorker(LOOKS_PER_SECOND, watcher::step, watcher::close));
    }

    /// One change of one key; value 0 = a delete.
    private record Change(long key, long value) {

        Operation operation(WorkloadScope scope) {
            return value == 0
                    ? Operation.delete(name(scope))
                    : Operation.put(name(scope), Long.toString(value));
        }

        private String name(WorkloadScope scope) {
            return scope.key("k" + key);
        }

        /// @param deleted null = not known
        Object tree(WorkloadScope scope, @org.jspecify.annotations.Nullable Object deleted) {
            var name = name(scope).substring(scope.root().length());
            return value == 0
                    ? ReplyEvents.tree("delete", name, deleted)
                    : ReplyEvents.tree("put", name, value);
        }
    }

    private void write(WorkloadScope scope, RecordingClient client, RandomGenerator random)
            throws InterruptedException {
        var several = random.nextInt(4) == 0 ? random.nextInt(2, KEYS_AT_ONCE_MAX + 1) : 1;
        var chosen = new TreeSet<Long>();
        for (var i = 0; i < several; i++) {
            chosen.add(keys.next(random));
        }
        List<Change> changes = new ArrayList<>();
        for (var key : chosen) {
            var isDelete = random.nextInt(100) < DELETES_PERCENT;
            changes.add(new Change(key, isDelete ? 0 : values.incrementAndGet()));
        }
        if (!write("write", scope, client, changes)) {
            chosen.forEach(keys::unknown);
        }
    }

    private boolean write(
            String function, WorkloadScope scope, RecordingClient client, List<Change> changes)
            throws InterruptedException {
        List<Object> tree = new ArrayList<>();
        changes.forEach(change -> tree.add(change.tree(scope, null)));
        var operations =
                changes.stream().map(change -> change.operation(scope)).toArray(Operation[]::new);
        var done =
                client.write(
                        new Invocation(function, List.copyOf(tree), CallMetadata.NOTHING),
                        () -> scope.site().database().transaction(Transaction.of(operations)),
                        result -> ReplyEvents.ok(tree(scope, changes, result), result.revision()));
        done.ifPresent(result -> newest.accumulateAndGet(result.revision(), Math::max));
        return done.isPresent();
    }

    private static Object tree(
            WorkloadScope scope, List<Change> changes, TransactionResult result) {
        List<Object> tree = new ArrayList<>();
        for (var i = 0; i < changes.size(); i++) {
            var isDelete =
                    !result.detailsLost()
                            && result.results().get(i) instanceof OperationResult.Delete;
            var deleted =
                    isDelete ? ((OperationResult.Delete) result.results().get(i)).deleted() : null;
            tree.add(changes.get(i).tree(scope, deleted));
        }
        return List.copyOf(tree);
    }

    private void compact(WorkloadScope scope, RecordingClient client, RandomGenerator random)
            throws InterruptedException {
        var revision = newest.get() - (random.nextInt(100) < NEAR_PERCENT ? NEAR : FAR);
        if (revision <= 0) {
            return;
        }
        var tree = ReplyEvents.tree(revision);
        var _ =
                client.write(
                        new Invocation("compact", tree, CallMetadata.NOTHING.withMode("compact")),
                        () -> {
                            scope.site().database().admin().compact(revision);
                            return tree;
                        },
                        _ -> ReplyEvents.ok(tree, 0));
    }

    /// Makes a last write that all watchers must see, then reads the content on every node.
    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var scope = new WorkloadScope(site, name());
        var client = scope.client();
        var isMarked = false;
        for (var i = 0; i < TRIES && !isMarked; i++) {
            var last = new Change(keys.next(scope.random(i)), values.incrementAndGet());
            isMarked = write("marker", scope, client, List.of(last));
        }
        if (!isMarked) {
            throw new IllegalStateException("no write was acknowledged at the end");
        }
        for (var watcher : watchers) {
            watcher.catchUp(newest.get());
        }
        for (var node = 0; node < site.nodes(); node++) {
            var at = node;
            RecordingClient.insist(() -> content(scope, client, at));
        }
    }

    private static Optional<RangeResult> content(
            WorkloadScope scope, RecordingClient client, int node) throws InterruptedException {
        var options = RangeOptions.DEFAULT.mode(ReadMode.strict());
        return client.read(
                new Invocation(
                        "content",
                        ReplyEvents.tree((Object) null),
                        WorkloadScope.at(node, "strict")),
                () -> scope.pinned(node).getAll(KeyRange.prefix(scope.root()), options),
                found ->
                        ReplyEvents.ok(
                                ReplyEvents.tree((Object) rows(scope, found)), found.revision()));
    }

    private static List<Object> rows(WorkloadScope scope, RangeResult found) {
        List<Object> rows = new ArrayList<>();
        for (var entry : found.entries()) {
            rows.add(
                    ReplyEvents.tree(
                            entry.key().text().substring(scope.root().length()),
                            WorkloadScope.valueOf(entry),
                            entry.createRevision(),
                            entry.modRevision(),
                            entry.version()));
        }
        return List.copyOf(rows);
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new WatchChecker(!compacts), new RevisionFloor(), Availability.ofCalls());
    }
}
