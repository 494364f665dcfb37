package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.IsolationLevel;
import dev.mainstay.jepsen.checker.ListAppend;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.ListSteps.Step;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// List-append through a client library that hides failovers: the JDBC driver, or SQL over gRPC.
///
/// A transaction appends by reading a list and writing all of it back. A replay that goes on after
/// another result therefore loses elements, and a second commit repeats one. Transactions pause
/// between their statements, so that most faults find some of them open.
final class ListRewriteWorkload implements Workload {

    private static final String DRIVER = "sql-driver";

    private static final double CALLS_PER_SECOND = 2;
    private static final int PAUSE_MILLIS_MAX = 150;
    private static final int LONG_PAUSE_MILLIS_MAX = 3_000;

    private final ListSteps generator = new ListSteps();
    private final String name;
    private final String about;
    private final BiFunction<WorkloadTarget, String, ListClient> clients;

    /// @param clients creates a client for the table with the given name
    private ListRewriteWorkload(
            String name, String about, BiFunction<WorkloadTarget, String, ListClient> clients) {
        this.name = name;
        this.about = about;
        this.clients = clients;
    }

    static Workload throughDriver(Supplier<Driver> driver) {
        return new ListRewriteWorkload(
                DRIVER,
                "transactions that the JDBC driver replays: strict serializable, with true"
                        + " outcomes",
                (site, table) -> new DriverListClient(driver.get(), site, table));
    }

    static Workload overGrpc() {
        return new ListRewriteWorkload(
                "sql-grpc",
                "transactions on rows and keys over gRPC: strict serializable, and exactly once",
                GrpcListClient::new);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String about() {
        return about;
    }

    @Override
    public Workload withDriver(Driver driver) {
        return name.equals(DRIVER) ? throughDriver(() -> driver) : this;
    }

    private String table(WorkloadTarget site) {
        return SqlText.name(site, name.replace('-', '_'));
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var table = table(site);
        SqlText.define(
                site,
                table,
                "drop table if exists " + table,
                "create table %s (k bigint primary key, v bigint[] not null)".formatted(table));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        List<Worker> workers = new ArrayList<>();
        for (var who = 0; who < 5; who++) {
            var caller = new Caller(site, who);
            SteppingWorker.Step step =
                    switch (who) {
                        case 0 -> caller::autocommit;
                        case 1, 2 -> caller::transact;
                        default -> caller::appendSlowly;
                    };
            workers.add(new SteppingWorker(CALLS_PER_SECOND, step, caller.client::close));
        }
        return workers;
    }

    /// Makes and records the calls of one client.
    private final class Caller {

        private final ListClient client;
        private final RecordingClient history;
        private final RandomGenerator random;

        Caller(WorkloadTarget site, int who) {
            var scope = new WorkloadScope(site, name);
            client = clients.apply(site, table(site));
            history = scope.client();
            random = scope.random(who);
        }

        void transact() throws InterruptedException {
            List<Step> steps = new ArrayList<>();
            for (var step : generator.next(random)) {
                steps.add(new Step(step.key(), 0));
                if (step.isAppend()) {
                    steps.add(step);
                }
            }
            var _ = transact(steps, () -> random.nextInt(PAUSE_MILLIS_MAX));
        }

        /// Pauses so long after the first read that another client often changes the list, which a
        /// replay must notice. A second attempt does not pause, or it might never win.
        void appendSlowly() throws InterruptedException {
            var append = generator.next(random).stream().filter(Step::isAppend).findFirst();
            if (append.isPresent()) {
                var pause = new AtomicInteger(random.nextInt(LONG_PAUSE_MILLIS_MAX));
                var _ =
                        transact(
                                List.of(new Step(append.get().key(), 0), append.get()),
                                () -> pause.getAndSet(0));
            }
        }

        Optional<Object> transact(List<Step> steps, IntSupplier pauseMillis)
                throws InterruptedException {
            return call(steps, () -> client.transact(lists -> run(lists, steps, pauseMillis)));
        }

        void autocommit() throws InterruptedException {
            for (var step : generator.next(random)) {
                if (step.isAppend() && client.isRow(step.key())) {
                    var _ =
                            call(
                                    List.of(step, new Step(step.key(), 0)),
                                    () ->
                                            List.of(
                                                    ReplyEvents.tree(
                                                            "append", step.key(), step.element()),
                                                    ReplyEvents.tree(
                                                            "r",
                                                            step.key(),
                                                            client.appendReturning(step))));
                }
            }
        }

        private Optional<Object> call(List<Step> steps, RecordingClient.Call<Object> call)
                throws InterruptedException {
            boolean isWrite = steps.stream().anyMatch(Step::isAppend);
            var question =
                    new Invocation(
                            "txn",
                            ListSteps.asked(steps),
                            CallMetadata.NOTHING.withMode(isWrite ? "" : "strict"));
            return isWrite
                    ? history.write(question, call, done -> ReplyEvents.ok(done, 0))
                    : history.read(question, call, done -> ReplyEvents.ok(done, 0));
        }
    }

    /// Runs the steps, and returns them with the lists that were read.
    ///
    /// @param steps each append follows a read of its list
    private static Object run(ListClient.Lists lists, List<Step> steps, IntSupplier pauseMillis)
            throws SQLException, InterruptedException {
        List<Object> done = new ArrayList<>();
        List<Long> read = List.of();
        for (var step : steps) {
            if (step.isAppend()) {
                var longer = new ArrayList<>(read);
                longer.add(step.element());
                lists.write(step.key(), longer);
                done.add(ReplyEvents.tree("append", step.key(), step.element()));
            } else {
                read = lists.read(step.key());
                done.add(ReplyEvents.tree("r", step.key(), read));
            }
            Thread.sleep(pauseMillis.getAsInt());
        }
        return List.copyOf(done);
    }

    /// Reads every list ever used.
    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var caller = new Caller(site, -1);
        try (var _ = caller.client) {
            for (var key : generator.allKeys()) {
                var _ = SqlLink.insist(() -> caller.transact(List.of(new Step(key, 0)), () -> 0));
            }
        }
        SqlText.atLeader(site, "drop table if exists " + table(site));
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new ListAppend(IsolationLevel.STRICT_SERIALIZABLE), Availability.ofCalls());
    }
}
