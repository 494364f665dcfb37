package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.FreshnessChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Frequent queries with `ha.read_mode = auto`, which read leases serve. [FreshnessChecker]
/// describes the calls and values.
///
/// A wrong lease shows only for a fraction of a second, on a node that is cut off. So every client
/// stays on its node, and no client waits for another: each node has a writer with a row of its
/// own, a routed reader, and a reader that is not routed.
final class SqlFreshWorkload implements Workload {

    private static final double WRITES_PER_SECOND = 8;
    private static final double READS_PER_SECOND = 12;

    private final boolean isTidy;

    SqlFreshWorkload() {
        this(false);
    }

    /// @param isTidy true to drop the table at the end
    private SqlFreshWorkload(boolean isTidy) {
        this.isTidy = isTidy;
    }

    @Override
    public String name() {
        return "sql-fresh";
    }

    @Override
    public String about() {
        return "frequent queries under read leases at every node: none is stale";
    }

    @Override
    public Workload harmless() {
        return new SqlFreshWorkload(true);
    }

    private static String table(WorkloadTarget site) {
        return SqlText.name(site, "fresh");
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var table = table(site);
        SqlText.define(
                site,
                table,
                "drop table if exists " + table,
                "create table %s (id int primary key, n bigint not null)".formatted(table),
                "insert into %s select generate_series(0, %d), 0"
                        .formatted(table, site.nodes() - 1));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        for (var node = 0; node < site.nodes(); node++) {
            workers.add(writer(scope, node));
            workers.add(reader(scope, node, true));
            workers.add(reader(scope, node, false));
        }
        return workers;
    }

    private static Worker writer(WorkloadScope scope, int node) {
        var client = scope.client();
        var link = SqlLink.routed(scope.site(), node, Connection.TRANSACTION_READ_COMMITTED);
        // A write with an unknown outcome may commit after its successor.
        var update = "update %s set n = greatest(n, ?) where id = ?".formatted(table(scope.site()));
        var last = new AtomicLong();
        SteppingWorker.Step write =
                () -> {
                    long n = last.incrementAndGet();
                    var value = ReplyEvents.tree((long) node, n);
                    var _ =
                            client.write(
                                    new Invocation("write", value, CallMetadata.NOTHING),
                                    () -> link.run(c -> SqlText.change(c, update, n, node)),
                                    _ -> ReplyEvents.ok(value, 0));
                };
        return new SteppingWorker(WRITES_PER_SECOND, write, link::close);
    }

    private static Worker reader(WorkloadScope scope, int node, boolean isRouted) {
        var site = scope.site();
        var client = scope.client();
        var link =
                isRouted
                        ? SqlLink.toNode(site, node, "ha.route=leader")
                        : SqlLink.toNode(site, node);
        var call = new Invocation("read", null, WorkloadScope.at(node, "auto"));
        var hadAll = new AtomicBoolean();
        SteppingWorker.Step read =
                () -> {
                    var _ =
                            client.read(
                                    call,
                                    () -> link.run(c -> read(c, table(site), isRouted, hadAll)),
                                    value -> ReplyEvents.ok(value, 0));
                };
        return new SteppingWorker(READS_PER_SECOND, read, link::close);
    }

    /// @param hadAll whether the reader's last statement showed `ha.read_leases = all`
    private static Object read(
            Connection connection, String table, boolean isRouted, AtomicBoolean hadAll)
            throws SQLException {
        // The same statement says what its session was promised, because the node's role and the
        // setting change during a run.
        var select =
                "select n, (current_setting('transaction_read_only') = 'off')::int,"
                        + " (current_setting('ha.read_leases', true) = 'all')::int";
        var rows = SqlText.rows(connection, "%s from %s order by id".formatted(select, table));
        var numbers = rows.stream().map(row -> Objects.requireNonNull(row.getFirst())).toList();
        return ReplyEvents.tree(isRouted ? "routed" : session(rows.getFirst(), hadAll), numbers);
    }

    private static String session(List<@Nullable Long> row, AtomicBoolean hadAll) {
        // The first statement that shows the setting may have begun before the setting arrived.
        boolean hasAll = Objects.equals(row.get(2), 1L);
        boolean beganWithAll = hadAll.getAndSet(hasAll) && hasAll;
        if (Objects.equals(row.get(1), 1L)) {
            return "leader";
        }
        return beganWithAll ? "follower" : FreshnessChecker.LOCAL;
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        if (isTidy) {
            SqlText.atLeader(site, "drop table if exists " + table(site));
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new FreshnessChecker(), Availability.ofReaders());
    }
}
