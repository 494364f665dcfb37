package dev.mainstay.jepsen.workload;

import dev.mainstay.client.Compare;
import dev.mainstay.client.Database;
import dev.mainstay.client.KeyValue;
import dev.mainstay.client.MainstayException;
import dev.mainstay.client.Operation;
import dev.mainstay.client.OperationResult;
import dev.mainstay.client.Transaction;
import dev.mainstay.client.TransactionResult;
import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.IsolationLevel;
import dev.mainstay.jepsen.checker.ListAppend;
import dev.mainstay.jepsen.checker.RevisionFloor;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.workload.ListSteps.Step;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Transactions that read lists and append to them, several keys at once.
///
/// `txn` of `[["r", key, null or [element, …]] or ["append", key, element], …]`. A transaction
/// reads all its keys at one revision, and commits if none of them has changed since; one without
/// appends is the read alone. Elements are never used twice.
final class AppendWorkload implements Workload {

    private static final double TRANSACTIONS_PER_SECOND = 9;
    private static final int ATTEMPTS_MAX = 5;
    private static final int KEYS_PER_FINAL_READ = 4;

    private final ListSteps lists = new ListSteps();

    @Override
    public String name() {
        return "append";
    }

    @Override
    public String about() {
        return "transactions that read and append to lists: strict serializable";
    }

    @Override
    public void begin(WorkloadTarget site) {}

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        for (var i = 0; i < 2 * site.nodes(); i++) {
            var client = scope.client();
            var random = scope.random(i);
            var node = i % site.nodes();
            workers.add(
                    new SteppingWorker(
                            TRANSACTIONS_PER_SECOND, () -> transact(scope, client, node, random)));
        }
        return workers;
    }

    private void transact(
            WorkloadScope scope, RecordingClient client, int node, RandomGenerator random)
            throws InterruptedException {
        var steps = lists.next(random);
        var isReadOnly = steps.stream().noneMatch(Step::isAppend);
        var about = WorkloadScope.at(node, isReadOnly ? "strict" : "");
        var question = new Invocation("txn", ListSteps.asked(steps), about);
        var body = new Body(scope, scope.pinned(node), steps);
        if (isReadOnly) {
            var _ = client.read(question, body::run, Done::reply);
        } else if (client.write(question, body::run, Done::reply).isEmpty()) {
            lists.unknown(steps);
        }
    }

    private record Done(ReplyEvents reply) {

        static Done committed(List<Object> tree, long revision) {
            return new Done(ReplyEvents.ok(tree, revision));
        }

        static Done declined(OpFailure why) {
            return new Done(new ReplyEvents.Declined(why));
        }
    }

    private static final OpFailure CONFLICT =
            new OpFailure(OpFailure.Kind.CONFLICT, "others were always faster");

    /// A list as one revision held it.
    private record Version(List<Long> elements, long modRevision) {}

    /// One transaction, retried after conflicts. An attempt that lost a conflict had no effect.
    private record Body(WorkloadScope place, Database database, List<Step> steps) {

        Done run() throws InterruptedException {
            for (var attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
                var done = attempt();
                if (done.isPresent()) {
                    return done.get();
                }
            }
            return Done.declined(CONFLICT);
        }

        /// Makes one attempt. Returns empty after a conflict.
        private Optional<Done> attempt() throws InterruptedException {
            Map<Long, Version> state = new LinkedHashMap<>();
            long revision;
            try {
                revision = read(state);
            } catch (MainstayException e) {
                // Nothing was sent that could change anything.
                return Optional.of(Done.declined(FailedCalls.ofRead(e).failure()));
            }
            return commit(state, revision);
        }

        private Optional<Done> commit(Map<Long, Version> state, long revision)
                throws InterruptedException {
            Map<Long, List<Long>> changed = new LinkedHashMap<>();
            List<Object> tree = new ArrayList<>();
            for (var step : steps) {
                var now = changed.getOrDefault(step.key(), elementsOf(state, step.key()));
                if (step.isAppend()) {
                    var longer = new ArrayList<>(now);
                    longer.add(step.element());
                    changed.put(step.key(), longer);
                    tree.add(ReplyEvents.tree("append", step.key(), step.element()));
                } else {
                    tree.add(ReplyEvents.tree("r", step.key(), List.copyOf(now)));
                }
            }
            if (changed.isEmpty()) {
                return Optional.of(Done.committed(tree, revision));
            }
            var result = database.transaction(writing(state, changed));
            return result.succeeded()
                    ? Optional.of(Done.committed(tree, result.revision()))
                    : Optional.empty();
        }

        private static List<Long> elementsOf(Map<Long, Version> state, long key) {
            var version = state.get(key);
            return version == null ? List.of() : version.elements();
        }

        /// Fills `state` with all keys at one revision, which it returns.
        private long read(Map<Long, Version> state) throws InterruptedException {
            var names = steps.stream().map(Step::key).distinct().toList();
            var gets =
                    names.stream()
                            .map(key -> Operation.get(place.key(key)))
                            .toArray(Operation[]::new);
            TransactionResult result;
            do {
                // The details are lost if an unanswered attempt read a revision that has since been
                // compacted.
                result = database.transaction(Transaction.of(gets));
            } while (result.detailsLost());
            for (var i = 0; i < gets.length; i++) {
                state.put(names.get(i), version(result, i));
            }
            return result.revision();
        }

        private Transaction writing(Map<Long, Version> state, Map<Long, List<Long>> changed) {
            List<Compare> conditions = new ArrayList<>();
            for (var entry : state.entrySet()) {
                conditions.add(
                        Compare.modRevision(place.key(entry.getKey()))
                                .equalTo(entry.getValue().modRevision()));
            }
            List<Operation> puts = new ArrayList<>();
            for (var entry : changed.entrySet()) {
                puts.add(Operation.put(place.key(entry.getKey()), text(entry.getValue())));
            }
            return Transaction.when(conditions.toArray(Compare[]::new))
                    .then(puts.toArray(Operation[]::new));
        }

        private static Version version(TransactionResult result, int place) {
            return switch (result.results().get(place)) {
                case OperationResult.Range(var range) ->
                        range.entry().map(Body::version).orElse(new Version(List.of(), 0));
                case OperationResult.Put _, OperationResult.Delete _, OperationResult.Nested _ ->
                        throw new AssertionError("not the answer to a read: " + result);
            };
        }

        private static Version version(KeyValue entry) {
            List<Long> elements = new ArrayList<>();
            for (var element : entry.value().text().split(",", -1)) {
                elements.add(Long.parseLong(element));
            }
            return new Version(List.copyOf(elements), entry.modRevision());
        }

        private static String text(List<Long> elements) {
            return String.join(",", elements.stream().map(String::valueOf).toList());
        }
    }

    /// Reads every key ever used, and the live keys on every node.
    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var scope = new WorkloadScope(site, name());
        var client = scope.client();
        readAll(scope, client, lists.allKeys(), 1);
        readAll(scope, client, lists.liveKeys(), site.nodes());
    }

    private static void readAll(
            WorkloadScope scope, RecordingClient client, List<Long> keys, int nodes)
            throws InterruptedException {
        for (var from = 0; from < keys.size(); from += KEYS_PER_FINAL_READ) {
            var to = Math.min(keys.size(), from + KEYS_PER_FINAL_READ);
            var steps = keys.subList(from, to).stream().map(key -> new Step(key, 0)).toList();
            for (var i = 0; i < nodes; i++) {
                var node = (from + i) % scope.site().nodes();
                var body = new Body(scope, scope.pinned(node), steps);
                var question =
                        new Invocation(
                                "txn", ListSteps.asked(steps), WorkloadScope.at(node, "strict"));
                RecordingClient.insist(() -> client.read(question, body::run, Done::reply));
            }
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(
                new ListAppend(IsolationLevel.STRICT_SERIALIZABLE),
                new RevisionFloor(),
                Availability.ofCalls());
    }
}
