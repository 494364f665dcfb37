package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.history.About;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Failure;
import dev.mainstay.jepsen.workload.Client.Question;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Reads all accounts again and again, from one node or from whichever leads. A new connection is a
/// new client: only one connection promises that time goes forwards.
final class BankReader implements Worker {

    private static final Attempt NO_LEADER =
            new Attempt(
                    Event.Type.FAIL,
                    new Failure(Failure.Kind.NOT_SENT, "the node does not lead any more"));

    private final Place place;
    private final BankTables tables;
    private final About about;
    private final double perSecond;
    private final SqlLink link;
    private Client client;

    private BankReader(
            Place place, BankTables tables, About about, SqlLink link, double perSecond) {
        this.place = place;
        this.tables = tables;
        this.about = about;
        this.perSecond = perSecond;
        this.link = link;
        this.client = place.client();
    }

    static BankReader ofLeader(Place place, BankTables tables, double perSecond) {
        var link = SqlLink.toLeader(place.site(), Connection.TRANSACTION_READ_COMMITTED);
        return new BankReader(place, tables, About.NOTHING.withMode("strict"), link, perSecond);
    }

    /// In the mode that is the default there, which promises at least as much.
    static BankReader local(Place place, BankTables tables, int node, double perSecond) {
        var link = SqlLink.toNode(place.site(), node);
        return new BankReader(place, tables, Place.at(node, "local"), link, perSecond);
    }

    static BankReader strict(Place place, BankTables tables, int node, double perSecond) {
        var link = SqlLink.toNode(place.site(), node, "ha.read_mode=strict");
        return new BankReader(place, tables, Place.at(node, "strict"), link, perSecond);
    }

    @Override
    public void step() throws InterruptedException {
        var _ = read();
    }

    /// Answers the versions; empty if it failed.
    Optional<List<Long>> read() throws InterruptedException {
        return ask("read", this::seen, seen -> Reply.tree(seen.balances(), seen.versions()))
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

    private <T> Optional<T> ask(String function, Client.Call<T> call, Function<T, Object> value)
            throws InterruptedException {
        if (!link.isOpen()) {
            client = place.client();
        }
        return client.read(
                new Question(function, null, about),
                call,
                answer -> Reply.ok(value.apply(answer), 0));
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
