package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.BankChecker;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Transfers money between accounts over SQL at READ COMMITTED, while reading all balances on every
/// node.
///
/// Calls:
///
/// - `transfer` of `[id, from, to, amount, version of from, version of to]`, whose response fills
///   in the versions;
/// - `read` of `[[balance, …], [version, …]]`, in `local` and `strict` mode on each node and in
///   `strict` mode on the leader;
/// - `ledger` of all transfers, on each node at the end.
final class BankWorkload implements Workload {

    private static final int ACCOUNTS = 8;
    private static final int OPENING = 100;
    private static final int AMOUNT_MAX = 30;
    private static final double TRANSFERS_PER_SECOND = 5;
    private static final double READS_PER_SECOND = 4;
    private static final double STRICT_READS_PER_SECOND = 2;

    private final AtomicLong transfers = new AtomicLong();
    private final boolean isTidy;

    BankWorkload() {
        this(false);
    }

    /// @param isTidy true to drop the tables at the end
    private BankWorkload(boolean isTidy) {
        this.isTidy = isTidy;
    }

    @Override
    public String name() {
        return "bank";
    }

    @Override
    public String about() {
        return "transfers over SQL: whole or not at all, in every read of every node";
    }

    @Override
    public Workload harmless() {
        return new BankWorkload(true);
    }

    /// Creates the tables, and waits until every node has them.
    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var tables = new BankTables(site);
        try (var leader = SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED)) {
            var _ =
                    SqlLink.insist(() ->
                            Optional.of(leader.run(c -> tables.create(c, ACCOUNTS, OPENING))));
        }
        for (var node = 0; node < site.nodes(); node++) {
            try (var link = SqlLink.toNode(site, node)) {
                var _ =
                        SqlLink.insist(
                                () -> Optional.of(link.run(tables::areThere)).filter(is -> is));
            }
        }
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        var tables = new BankTables(site);
        List<Worker> workers = new ArrayList<>();
        for (var node = 0; node < site.nodes(); node++) {
            workers.add(teller(scope, tables, node));
            workers.add(BankReader.local(scope, tables, node, READS_PER_SECOND));
            workers.add(BankReader.strict(scope, tables, node, STRICT_READS_PER_SECOND));
        }
        workers.add(BankReader.ofLeader(scope, tables, STRICT_READS_PER_SECOND));
        return workers;
    }

    private Worker teller(WorkloadScope scope, BankTables tables, int who) {
        var client = scope.client();
        var random = scope.random(who);
        var link = SqlLink.ofWriter(scope.site(), who, Connection.TRANSACTION_READ_COMMITTED);
        return new SteppingWorker(
                TRANSFERS_PER_SECOND, () -> transfer(tables, client, link, random), link::close);
    }

    private void transfer(
            BankTables tables, RecordingClient client, SqlLink link, RandomGenerator random)
            throws InterruptedException {
        var from = random.nextInt(ACCOUNTS);
        var to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
        var amount = random.nextInt(1, AMOUNT_MAX + 1);
        var order = new BankTables.Order(transfers.incrementAndGet(), from, to, amount);
        var locksFirst = random.nextBoolean();
        var _ =
                client.write(
                        new Invocation("transfer", order.tree(null, null), CallMetadata.NOTHING),
                        () -> link.run(c -> tables.transfer(c, order, locksFirst)),
                        done -> ReplyEvents.ok(done, 0));
    }

    /// Waits until every node has caught up with the leader, then reads each node's ledger.
    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var scope = new WorkloadScope(site, name());
        var tables = new BankTables(site);
        List<Long> last;
        try (var leader = BankReader.ofLeader(scope, tables, 1)) {
            last = SqlLink.insist(leader::read);
        }
        for (var node = 0; node < site.nodes(); node++) {
            try (var reader = BankReader.local(scope, tables, node, 1)) {
                var _ = SqlLink.insist(() -> reader.read().filter(now -> isAsNew(now, last)));
                var _ = SqlLink.insist(reader::ledger);
            }
        }
        if (isTidy) {
            try (var leader = SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED)) {
                var _ = SqlLink.insist(() -> Optional.of(leader.run(tables::drop)));
            }
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new BankChecker(ACCOUNTS, OPENING), Availability.ofReaders());
    }

    private static boolean isAsNew(List<Long> versions, List<Long> last) {
        for (var account = 0; account < last.size(); account++) {
            if (versions.get(account) < last.get(account)) {
                return false;
            }
        }
        return true;
    }
}
