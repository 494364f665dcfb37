package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.Linearizability;
import dev.mainstay.jepsen.checker.RegisterModel;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.DriverLink.Mode;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Driver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Checks what a connection of Mainstay's JDBC driver keeps while it moves between nodes.
///
/// Each client has two registers that nobody else uses: a session setting, which has an even key in
/// the history, and a row, which has an odd one. It writes both on the leader, and reads them there
/// or in read-only transactions, which go to followers. With one client, a register is linearizable
/// exactly if each read shows the last write.
final class DriverSessionWorkload implements Workload {

    private static final int CLIENTS = 2;
    private static final double STEPS_PER_SECOND = 2;

    /// Of so many read-only transactions, a tenth must have run on another node than the writes.
    private static final int READS_JUDGED_MIN = 100;

    /// Tells nodes apart. `pg_is_in_recovery()` is false in all of the driver's sessions.
    private static final String NODE =
            "(extract(epoch from pg_postmaster_start_time()) * 1e6)::bigint";

    private final AtomicLong numbers = new AtomicLong();
    private final AtomicLong readOnlyReads = new AtomicLong();
    private final AtomicLong followerReads = new AtomicLong();
    private final Supplier<Driver> driver;

    DriverSessionWorkload(Supplier<Driver> driver) {
        this.driver = driver;
    }

    @Override
    public String name() {
        return "sql-driver-session";
    }

    @Override
    public String about() {
        return "connections of the JDBC driver keep their settings, and read their writes on"
                + " followers";
    }

    @Override
    public Workload withDriver(Driver other) {
        return new DriverSessionWorkload(() -> other);
    }

    private static String table(WorkloadTarget site) {
        return SqlText.name(site, "sessions");
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var table = table(site);
        SqlText.define(
                site,
                table,
                "drop table if exists " + table,
                "create table %s (k bigint primary key, n bigint not null)".formatted(table));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        List<Worker> workers = new ArrayList<>();
        for (var who = 0; who < CLIENTS; who++) {
            var session = new Session(new WorkloadScope(site, name()), who);
            workers.add(new SteppingWorker(STEPS_PER_SECOND, session::step, session.link::close));
        }
        return workers;
    }

    private final class Session {

        private final DriverLink link;
        private final RecordingClient client;
        private final RandomGenerator random;
        private final String table;
        private long settingKey;
        private long rowKey;
        private long writingNode;

        Session(WorkloadScope scope, int who) {
            link = new DriverLink(driver.get(), scope.site(), "readFromFollowers=true");
            client = scope.client();
            random = scope.random(who);
            table = table(scope.site());
        }

        void step() throws InterruptedException {
            if (!link.isOpen()) {
                // A new connection owes nothing to the last one.
                settingKey = 2 * numbers.incrementAndGet();
                rowKey = settingKey + 1;
                set();
            } else if (random.nextInt(8) == 0) {
                set();
            } else {
                writeRow();
            }
            read(
                    rowKey,
                    Mode.READ_ONLY,
                    "(select n from %s where k = %d)".formatted(table, rowKey));
            read(
                    settingKey,
                    random.nextBoolean() ? Mode.READ_ONLY : Mode.AUTOCOMMIT,
                    "nullif(current_setting('torture.number', true), '')::bigint");
        }

        private void set() throws InterruptedException {
            long number = numbers.incrementAndGet();
            var text =
                    random.nextBoolean()
                            ? "set torture.number = " + number
                            : "select set_config('torture.number', '%d', false)".formatted(number);
            // A call without a mode would count as proof that a majority stores writes.
            var _ = write(settingKey, number, CallMetadata.NOTHING.withMode("setting"), text);
        }

        private void writeRow() throws InterruptedException {
            long number = numbers.incrementAndGet();
            var text =
                    "insert into %s values (%d, %d) on conflict (k) do update set n = excluded.n"
                            .formatted(table, rowKey, number);
            if (!write(rowKey, number, CallMetadata.NOTHING, text)) {
                // One follower may show a write whose outcome is unknown, and the next may lack it.
                rowKey = 2 * numbers.incrementAndGet() + 1;
            }
        }

        private boolean write(long key, long number, CallMetadata about, String text)
                throws InterruptedException {
            var value = ReplyEvents.tree(key, number);
            var mode = random.nextBoolean() ? Mode.TRANSACTION : Mode.AUTOCOMMIT;
            return client.write(
                            new Invocation("write", value, about),
                            () -> link.run(mode, connection -> SqlText.execute(connection, text)),
                            _ -> ReplyEvents.ok(value, 0))
                    .isPresent();
        }

        private void read(long key, Mode mode, String expression) throws InterruptedException {
            if (!link.isOpen()) {
                return;
            }
            var select = "select coalesce(%s, 0), %s".formatted(expression, NODE);
            var about = CallMetadata.NOTHING.withMode("strict");
            var found =
                    client.read(
                            new Invocation("read", ReplyEvents.tree(key, null), about),
                            () -> link.run(mode, c -> SqlText.rows(c, select).getFirst()),
                            row -> ReplyEvents.ok(ReplyEvents.tree(key, row.getFirst()), 0));
            found.ifPresent(row -> noteNode(mode, Objects.requireNonNull(row.getLast())));
        }

        private void noteNode(Mode mode, long node) {
            if (mode != Mode.READ_ONLY) {
                writingNode = node;
            } else if (writingNode != 0) {
                readOnlyReads.incrementAndGet();
                followerReads.addAndGet(node == writingNode ? 0 : 1);
            }
        }
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        SqlText.atLeader(site, "drop table if exists " + table(site));
        if (site.nodes() > 1
                && readOnlyReads.get() >= READS_JUDGED_MIN
                && followerReads.get() < readOnlyReads.get() / 10) {
            throw new IllegalStateException(
                    "followers served only %s of %s read-only transactions"
                            .formatted(followerReads, readOnlyReads));
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new Linearizability(new RegisterModel()), Availability.ofCalls());
    }
}
