package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.workload.RecordingClient.Question;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Reads all accounts again and again, from one node or from whichever leads. A new connection is a
/// new client: only one connection promises that time goes forwards.
final class BankReader implements Worker {

    private static final FailedCalls NO_LEADER =
            new FailedCalls(
                    Event.Type.FAIL,
                    new OpFailure(OpFailure.Kind.NOT_SENT, "the node does not lead any more"));

    private final WorkloadScope place;
    private final BankTables tables;
    private final CallMetadata about;
    private final double perSecond;
    private final SqlLink link;
    private RecordingClient client;

    private BankReader(
            WorkloadScope place,
            BankTables tables,
            CallMetadata about,
            SqlLink link,
            double perSecond) {
        this.place = place;
        this.tables = tables;
        this.about = about;
        this.perSecond = perSecond;
        this.link = link;
        this.client = place.client();
    }

    static BankReader ofLeader(WorkloadScope place, BankTables tables, double perSecond) {
        var link = SqlLink.toLeader(place.site(), Connection.TRANSACTION_READ_COMMITTED);
        return new BankReader(
                place, tables, CallMetadata.NOTHING.withMode("strict"), link, perSecond);
    }

    /// In the mode that is the default there, which promises at least as much.
    static BankReader local(WorkloadScope place, BankTables tables, int node, double perSecond) {
        var link = SqlLink.toNode(place.site(), node);
        return new BankReader(place, tables, WorkloadScope.at(node, "local"), link, perSecond);
    }

    static BankReader strict(WorkloadScope place, BankTables tables, int node, double perSecond) {
        var link = SqlLink.toNode(place.site(), node, "ha.read_mode=strict");
        return new BankReader(place, tables, WorkloadScope.at(node, "strict"), link, perSecond);
    }

    @Override
    public void step() throws InterruptedException {
        var _ = read();
    }

    /// Answers the versions; empty if it failed.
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

    /// All transfers that the node has.
    Optional<List<Object>> ledger() throws InterruptedException {
        return ask("ledger", () -> link.run(tables::ledger), rows -> rows);
    }

    private <T> Optional<T> ask(
            String function, RecordingClient.Call<T> call, Function<T, Object> value)
            throws InterruptedException {
        if (!link.isOpen()) {
            client = place.client();
        }
        return client.read(
                new Question(function, null, about),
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
