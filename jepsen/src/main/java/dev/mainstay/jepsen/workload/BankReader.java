package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Reads all accounts repeatedly, from one node or from the current leader. Each new connection
/// counts as a new client, because reads are monotonic only within a connection.
final class BankReader implements Worker {

    private static final FailedCalls NO_LEADER =
            new FailedCalls(
                    Event.Type.FAIL,
                    new OpFailure(OpFailure.Kind.NOT_SENT, "the node does not lead any more"));

    private final WorkloadScope scope;
    private final BankTables tables;
    private final CallMetadata about;
    private final double perSecond;
    private final SqlLink link;
    private RecordingClient client;

    private BankReader(
            WorkloadScope scope,
            BankTables tables,
            CallMetadata about,
            SqlLink link,
            double perSecond) {
        this.scope = scope;
        this.tables = tables;
        this.about = about;
        this.perSecond = perSecond;
        this.link = link;
        this.client = scope.client();
    }

    static BankReader ofLeader(WorkloadScope scope, BankTables tables, double perSecond) {
        var link = SqlLink.toLeader(scope.site(), Connection.TRANSACTION_READ_COMMITTED);
        return new BankReader(
                scope, tables, CallMetadata.NOTHING.withMode("strict"), link, perSecond);
    }

    /// Creates a reader in the node's default read mode, which guarantees at least as much as
    /// `local`.
    static BankReader local(WorkloadScope scope, BankTables tables, int node, double perSecond) {
        var link = SqlLink.toNode(scope.site(), node);
        return new BankReader(scope, tables, WorkloadScope.at(node, "local"), link, perSecond);
    }

    static BankReader strict(WorkloadScope scope, BankTables tables, int node, double perSecond) {
        var link = SqlLink.toNode(scope.site(), node, "ha.read_mode=strict");
        return new BankReader(scope, tables, WorkloadScope.at(node, "strict"), link, perSecond);
    }

    @Override
    public void step() throws InterruptedException {
        var _ = read();
    }

    /// Reads all accounts and returns their versions, or empty if the read failed.
    Optional<List<Long>> read() throws InterruptedException {
        return ask("read", this::seen, seen -> ReplyEvents.tree(seen.balances(), seen.versions()))
                .map(BankTables.Seen::versions);
    }

    private BankTables.Seen seen() {
        var seen = link.run(tables::read);
        if (about.node().isEmpty() && seen.isStandby()) {
            link.close();
            throw new SqlFailure(NO_LEADER);
        }
        return seen;
    }

    /// Reads all transfers that the node has.
    Optional<List<Object>> ledger() throws InterruptedException {
        return ask("ledger", () -> link.run(tables::ledger), rows -> rows);
    }

    private <T> Optional<T> ask(
            String function, RecordingClient.Call<T> call, Function<T, Object> value)
            throws InterruptedException {
        if (!link.isOpen()) {
            client = scope.client();
        }
        return client.read(
                new Invocation(function, null, about),
                call,
                answer -> ReplyEvents.ok(value.apply(answer), 0));
    }

    @Override
    public double stepsPerSecond() {
        return perSecond;
    }

    @Override
    public void close() {
        link.close();
    }
}
