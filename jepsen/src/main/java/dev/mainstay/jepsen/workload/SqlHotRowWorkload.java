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
final class SqlHotRowWorkload implements Workload {

    private static final int WRITERS = 3;

    /// Each writer begins a transaction before the read lease of a lonely leader ends.
    private static final double WRITES_PER_SECOND = 6;

    private static final double READS_PER_SECOND = 1;

    /// Longer than a commit waits for a majority.
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

    private final boolean isTidy;

    SqlHotRowWorkload() {
        this(false);
    }

    /// @param isTidy true to drop the table at the end
    private SqlHotRowWorkload(boolean isTidy) {
        this.isTidy = isTidy;
    }

    @Override
    public String name() {
        return "sql-hot-row";
    }

    @Override
    public String about() {
        return "updates of one row on the leader: none commits without its predecessor";
    }

    @Override
    public Workload harmless() {
        return new SqlHotRowWorkload(true);
    }

    private static String table(WorkloadTarget site) {
        return SqlText.name(site, "hot");
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var table = table(site);
        SqlText.define(
                site,
                table,
                "drop table if exists " + table,
                "create table %s (id int primary key, n bigint not null)".formatted(table),
                "insert into %s select generate_series(0, %d), 0".formatted(table, WRITERS));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        for (var row = 1; row <= WRITERS; row++) {
            workers.add(writer(scope, row));
        }
        workers.add(reader(scope));
        return workers;
    }

    private static SqlLink link(WorkloadScope scope) {
        return SqlLink.toLeader(scope.site(), Connection.TRANSACTION_READ_COMMITTED);
    }

    private static Worker writer(WorkloadScope scope, long row) {
        var client = scope.client();
        var link = link(scope).waiting(WRITE_TIMEOUT);
        var update = "update %s set n = n + 1 where id = ?".formatted(table(scope.site()));
        var value = ReplyEvents.tree(row);
        SqlLink.Work<Integer> add =
                c -> SqlText.change(c, update, row) + SqlText.change(c, update, 0);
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

    private static Worker reader(WorkloadScope scope) {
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
