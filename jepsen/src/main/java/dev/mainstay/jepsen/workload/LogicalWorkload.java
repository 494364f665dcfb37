package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.LogicalStreamChecker;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Publishes the tables of the [GroupWriter]s to a [SlotConsumer]. [LogicalStreamChecker] describes
/// the calls.
final class LogicalWorkload implements Workload {

    private final AtomicLong transactions = new AtomicLong();

    /// Null until the workers are created.
    private @Nullable SlotConsumer consumer;

    @Override
    public String name() {
        return "logical";
    }

    @Override
    public String about() {
        return "a consumer reads a pgoutput slot from changing nodes: all commits, whole, in order";
    }

    /// The slot of a run that crashed would keep the cluster's history.
    @Override
    public boolean needsThrowAwayCluster() {
        return true;
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var tables = GroupTables.of(site, name());
        var publication = SqlText.name(site, name());
        tables.create(site);
        SqlText.atLeader(
                site,
                "drop publication if exists " + publication,
                "create publication %s for table %s, %s"
                        .formatted(publication, tables.heads(), tables.items()));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        var tables = GroupTables.of(site, name());
        var workers = new ArrayList<>(GroupWriter.ofAllGroups(scope, tables, transactions));
        consumer = new SlotConsumer(scope, tables, SqlText.name(site, name()));
        workers.add(consumer);
        return workers;
    }

    /// Lets the consumer reach the end of the log, and then reads the tables on every node.
    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var scope = new WorkloadScope(site, name());
        var tables = GroupTables.of(site, name());
        // A consumer that has no slot yet gets the first turn's transactions in its copy.
        for (var turn = 0; turn < 2; turn++) {
            GroupWriter.settle(scope, tables, transactions);
            try (var link = SqlLink.toNode(site, 0, "ha.read_mode=strict");
                    var last = Objects.requireNonNull(consumer)) {
                last.readUpTo(SqlLink.insist(() -> Optional.of(link.run(tables::read))).lsn());
            }
        }
        var client = scope.client();
        for (var node = 0; node < site.nodes(); node++) {
            var read = new Invocation("table", null, WorkloadScope.at(node, "strict"));
            try (var link = SqlLink.toNode(site, node, "ha.read_mode=strict")) {
                var _ =
                        SqlLink.insist(() ->
                                client.read(
                                        read,
                                        () -> link.run(tables::read),
                                        seen -> ReplyEvents.ok(seen.rows(), 0)));
            }
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new LogicalStreamChecker(), Availability.ofCalls());
    }
}
