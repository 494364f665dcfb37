package dev.mainstay.bench.load;

import dev.mainstay.bench.load.PacedWriter.Commit;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Runs the faults of `bench/failover` on one cluster, without knowing its product. Belongs to one
/// thread.
///
/// The timed writer knows all hosts, and looks for the leader after a timeout or an error. A second
/// writer stays with the old leader and waits patiently, so it gets whatever a deposed leader still
/// acknowledges.
final class FailoverTrials {

    private static final Duration RECOVERY = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofSeconds(1);

    /// A fault comes after a random time of up to Patroni's default `loop_wait`. It would otherwise
    /// always meet the same phase of the loop, and so the same rest of the leader's lease.
    private static final Duration SPREAD = Duration.ofSeconds(10);

    private final HaCluster cluster;
    private final Duration timeout;
    private final Duration period;
    private final int rows;
    private final AtomicInteger nextRow = new AtomicInteger();

    /// The commits of all trials that have not been counted as lost. A later fault may lose them.
    private final List<Commit> kept = new ArrayList<>();

    /// @param timeout how long the timed writer waits for a connection, and for an answer
    /// @param period how long a slowdown lasts, and each stage of an [UncachedLoad]
    /// @param rows the size of that load's table
    FailoverTrials(HaCluster cluster, Duration timeout, Duration period, int rows) {
        this.cluster = cluster;
        this.timeout = timeout;
        this.period = period;
        this.rows = rows;
    }

    void createTable() throws IOException, SQLException, InterruptedException {
        try (var connection = DriverManager.getConnection(patientUrl(awaitHealthy()));
                var statement = connection.createStatement()) {
            statement.execute("create table written (n int primary key)");
        }
    }

    FailoverResult run(HostFault fault) throws IOException, SQLException, InterruptedException {
        int leader = awaitHealthy();
        // New connections make each trial begin at the leader: Mainstay would keep the old ones
        // working on a follower.
        try (var timed = PacedWriter.start(cluster.url(_ -> true, timeout), nextRow);
                var staying = PacedWriter.start(patientUrl(leader), nextRow)) {
            awaitCommit(timed);
            awaitCommit(staying);
            Thread.sleep(ThreadLocalRandom.current().nextLong(SPREAD.toMillis()));
            if (awaitHealthy() != leader) {
                throw new IOException("the leader has changed without a fault");
            }
            var strike =
                    switch (fault) {
                        case KILL, FREEZE, CUT, SWITCHOVER -> depose(fault, leader, timed, 0);
                        case SLOW_LEADER -> slowDown(fault, leader, timed);
                        case SLOW_FOLLOWER -> slowDown(fault, cluster.follower(leader), timed);
                        case LOADED_KILL -> killUnderLoad(timed);
                    };
            fault.repair(cluster, strike.host());
            int successor = awaitHealthy();
            awaitCommit(timed);

            var timedCommits = timed.commits();
            kept.addAll(timedCommits);
            kept.addAll(staying.commits());
            var stored = storedRows(successor);
            var result =
                    FailoverResult.of(
                            fault, strike.at(), timedCommits, kept, stored, strike.rate());
            kept.removeIf(commit -> !stored.get(commit.row()));
            return result;
        }
    }

    /// @param at when the fault had taken effect
    /// @param rate as in [FailoverResult]
    private record Strike(int host, long at, double rate) {}

    private Strike depose(HostFault fault, int leader, PacedWriter timed, double rate)
            throws IOException, SQLException, InterruptedException {
        fault.strike(cluster, leader);
        long struckAt = System.nanoTime();
        await("another host leads", () -> cluster.holds(host -> host != leader, "select true"));
        awaitCommit(timed);
        return new Strike(leader, struckAt, rate);
    }

    /// Lets the fault last for a fixed time, because it need not cause a failover.
    private Strike slowDown(HostFault fault, int host, PacedWriter timed)
            throws IOException, SQLException, InterruptedException {
        fault.strike(cluster, host);
        long struckAt = System.nanoTime();
        int before = timed.commits().size();
        Thread.sleep(period);
        double commits = timed.commits().size() - before;
        return new Strike(host, struckAt, commits / period.toSeconds());
    }

    private Strike killUnderLoad(PacedWriter timed)
            throws IOException, SQLException, InterruptedException {
        try (var load = new UncachedLoad(cluster, rows)) {
            double rate = load.rampUp(period);
            // The followers may lag, so this trial cannot wait for a healthy cluster.
            return depose(
                    HostFault.LOADED_KILL, awaitValue("a host leads", this::leader), timed, rate);
        }
    }

    private Optional<Integer> leader() {
        return IntStream.range(0, HaCluster.HOSTS)
                .boxed()
                .filter(asked -> cluster.holds(host -> host == asked, "select true"))
                .findFirst();
    }

    /// Returns the number of commits that the last trial found in the table.
    int keptCommits() {
        return kept.size();
    }

    private String patientUrl(int leader) {
        return cluster.url(host -> host == leader, RECOVERY);
    }

    private BitSet storedRows(int leader) throws SQLException {
        var stored = new BitSet();
        try (var connection = DriverManager.getConnection(patientUrl(leader));
                var statement = connection.createStatement();
                var rows = statement.executeQuery("select n from written")) {
            while (rows.next()) {
                stored.set(rows.getInt(1));
            }
        }
        return stored;
    }

    private int awaitHealthy() throws IOException, InterruptedException {
        return awaitValue("the cluster is healthy", cluster::leaderIfHealthy);
    }

    private static void awaitCommit(PacedWriter writer) throws IOException, InterruptedException {
        long now = System.nanoTime();
        await("the writer commits", () -> writer.hasCommittedSince(now));
    }

    private static void await(String what, BooleanSupplier condition)
            throws IOException, InterruptedException {
        var _ = awaitValue(what, () -> Optional.of(condition.getAsBoolean()).filter(is -> is));
    }

    /// Polls slowly, to leave the processors to the servers. No figure depends on these polls.
    private static <T> T awaitValue(String what, Supplier<Optional<T>> check)
            throws IOException, InterruptedException {
        var deadline = Deadline.in(RECOVERY);
        do {
            var value = check.get();
            if (value.isPresent()) {
                return value.get();
            }
        } while (deadline.sleep(POLL));
        throw new IOException("not within %d s: %s".formatted(RECOVERY.toSeconds(), what));
    }
}
