package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.HotRowChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Sessions on the leader update one row, and so take it from each other before their commits are
/// decided. [HotRowChecker] describes the calls and values.
///
/// When the leader is cut off, all writers must wait there for their commits. A writer that went to
/// the new leader would take the row, and the others would then fail for their lost locks alone.
///
/// The writers of `sql-hot-row-routed` stay on two nodes instead, whichever node leads.
final class SqlHotRowWorkload implements Workload {

    private static final int WRITERS = 3;

    /// Each writer begins a transaction before the read lease of a lonely leader ends.
    private static final double WRITES_PER_SECOND = 6;

    private static final double READS_PER_SECOND = 1;

    /// Longer than a commit waits for a majority.
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

    private final boolean isRouted;
    private final boolean isTidy;

    SqlHotRowWorkload() {
        this(false, false);
    }

    static Workload routed() {
        return new SqlHotRowWorkload(true, false);
    }

    /// @param isTidy true to drop the table at the end
    private SqlHotRowWorkload(boolean isRouted, boolean isTidy) {
        this.isRouted = isRouted;
        this.isTidy = isTidy;
    }

    @Override
    public String name() {
        return isRouted ? "sql-hot-row-routed" : "sql-hot-row";
    }

    @Override
    public String about() {
        return "updates of one row on %s: none commits without its predecessor"
                .formatted(isRouted ? "two nodes" : "the leader");
    }

    @Override
    public boolean runsByDefault() {
        return !isRouted;
    }

    private int writers() {
        return isRouted ? 2 * WRITERS : WRITERS;
    }

    @Override
    public Workload harmless() {
        return new SqlHotRowWorkload(isRouted, true);
    }

    private String table(WorkloadTarget site) {
        return SqlText.name(site, isRouted ? "hot_routed" : "hot");
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var table = table(site);
        SqlText.define(
                site,
                table,
                "drop table if exists " + table,
                "create table %s (id int primary key, n bigint not null)".formatted(table),
                "insert into %s select generate_series(0, %d), 0".formatted(table, writers()));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        for (var row = 1; row <= writers(); row++) {
            workers.add(writer(scope, row));
        }
        workers.add(reader(scope));
        return workers;
    }

    private static SqlLink link(WorkloadScope scope) {
        return SqlLink.toLeader(scope.site(), Connection.TRANSACTION_READ_COMMITTED);
    }

    private static SqlLink routedLink(WorkloadTarget site, long row) {
        int node = row <= WRITERS ? site.nodes() / 2 : site.nodes() - 1;
        return SqlLink.routed(site, node, Connection.TRANSACTION_READ_COMMITTED);
    }

    private Worker writer(WorkloadScope scope, long row) {
        var client = scope.client();
        var link = (isRouted ? routedLink(scope.site(), row) : link(scope)).waiting(WRITE_TIMEOUT);
        var update = "update %s set n = n + 1 where id = ?".formatted(table(scope.site()));
        var value = ReplyEvents.tree(row);
        SqlLink.Work<Integer> add =
                c -> {
                    int count = SqlText.change(c, update, row) + SqlText.change(c, update, 0);
                    if (isRouted && row == 1) {
                        // The other writers queue up meanwhile, and then form chains.
                        var _ = SqlText.rows(c, "select 1 from pg_sleep(0.12)");
                    }
                    return count;
                };
        SteppingWorker.Step write =
                () -> {
                    var _ =
                            client.write(
                                    new Invocation("add", value, CallMetadata.NOTHING),
                                    () -> link.run(add),
                                    _ -> ReplyEvents.ok(value, 0));
                };
        return new SteppingWorker(WRITES_PER_SECOND, write, link::close);
    }

    private Worker reader(WorkloadScope scope) {
        var client = scope.client();
        var link = link(scope);
        SteppingWorker.Step read =
                () -> {
                    var _ =
                            client.read(
                                    new Invocation("read", null, CallMetadata.NOTHING),
                                    () -> link.run(c -> read(c, table(scope.site()))),
                                    value -> ReplyEvents.ok(value, 0));
                };
        return new SteppingWorker(READS_PER_SECOND, read, link::close);
    }

    private static Object read(Connection connection, String table) throws SQLException {
        var select =
                "select sum(n) filter (where id = 0)::bigint, sum(n) filter (where id > 0)::bigint";
        return SqlText.rows(connection, select + " from " + table).getFirst();
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        if (isTidy) {
            SqlText.atLeader(site, "drop table if exists " + table(site));
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new HotRowChecker(), Availability.ofCalls());
    }
}
