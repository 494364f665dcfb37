package dev.mainstay.bench.load;

import dev.mainstay.bench.load.Interruption.Lives;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Increments one row, and reads it on each node in each `ha.read_mode`. No read on a live node may
/// fail or be staler than its mode allows.
final class SqlReaders {

    /// The staleness allowed in `bounded` mode.
    private static final long STALENESS_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long PAUSE_NANOS = 20_000_000;
    private static final int EXAMPLES = 20;

    private final AtomicBoolean stop;
    private final Lives lives;

    /// The recent ticks, by time of acknowledgement.
    private final ConcurrentSkipListMap<Long, Tick> ticks = new ConcurrentSkipListMap<>();

    private final ConcurrentSkipListMap<String, Long> wrong = new ConcurrentSkipListMap<>();

    /// The node and the mode of each reader that has seen an increment.
    private final Set<String> witnesses = ConcurrentHashMap.newKeySet();

    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong late = new AtomicLong();
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong slowestNanos = new AtomicLong();

    /// @param lsn an LSN that includes the tick's commit
    private record Tick(long value, String lsn) {}

    enum Mode {
        STRICT,
        SESSION,
        BOUNDED,
        LOCAL
    }

    SqlReaders(AtomicBoolean stop, Lives lives) {
        this.stop = stop;
        this.lives = lives;
        ticks.put(System.nanoTime(), new Tick(0, "0/0"));
    }

    static void prepare(Statement statement) throws SQLException {
        statement.execute("create table tick (n bigint)");
        statement.execute("insert into tick values (0)");
    }

    /// Increments the row until stopped, through a URL with all hosts.
    void tick(String url) {

        while (!stop.get()) {
            try (var connection = DriverManager.getConnection(url);
                    var statement = connection.createStatement()) {
                while (!stop.get()) {
                    long value = sent.incrementAndGet();
                    // An update whose response was lost may still be applied after later updates.
                    statement.execute("update tick set n = %d where n < %1$d".formatted(value));
                    long now = System.nanoTime();
                    var lsn = text(statement, "show ha.last_commit_lsn");
                    ticks.put(now, new Tick(value, lsn));
                    ticks.headMap(now - 10 * STALENESS_NANOS).clear();
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            } catch (SQLException e) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private static String url(int port, Mode mode) {
        return "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&options=-c%%20ha.read_mode=%s"
                .formatted(port, mode.name().toLowerCase(java.util.Locale.ROOT));
    }

    /// Returns true if the node serves a strict read now.
    static boolean readsStrictly(int port) {
        try (var connection = DriverManager.getConnection(url(port, Mode.STRICT));
                var statement = connection.createStatement()) {
            return statement.execute("select n from tick");
        } catch (SQLException e) {
            return false;
        }
    }

    /// Reads on one node only.
    void read(int node, int port, Mode mode) {
        var url = url(port, mode);
        long seen = 0;
        while (!stop.get()) {
            int life = lives.of(node);
            try (var connection = DriverManager.getConnection(url)) {
                while (!stop.get()) {
                    life = lives.of(node);
                    seen = read(connection, mode, seen);
                    if (seen > 0) {
                        witnesses.add(node + " " + mode);
                    }
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            } catch (SQLException e) {
                if (lives.hasLivedSince(node, life)) {
                    failed(mode, e.getSQLState() + " " + e.getMessage());
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private long read(Connection connection, Mode mode, long seen) throws SQLException {
        long begin = System.nanoTime();
        var newest = ticks.lastEntry().getValue();
        long expected =
                switch (mode) {
                    case STRICT, SESSION -> newest.value;
                    case BOUNDED -> {
                        var old = ticks.floorEntry(begin - STALENESS_NANOS);
                        yield old == null ? 0 : old.getValue().value;
                    }
                    case LOCAL -> 0;
                };
        try (var statement = connection.createStatement()) {
            if (mode == Mode.SESSION) {
                statement.execute("set ha.min_lsn = '%s'".formatted(newest.lsn));
            }
            long value = Long.parseLong(text(statement, "select n from tick"));
            slowestNanos.accumulateAndGet(System.nanoTime() - begin, Math::max);
            count.incrementAndGet();
            judge(mode, value, expected, seen);
            return Math.max(seen, value);
        }
    }

    /// Records a read that failed on a live node.
    void failed(Mode mode, String error) {
        if (!SqlKillLoop.isLate(error)) {
            note(mode + " failed: " + error);
        } else if (late.incrementAndGet() <= EXAMPLES) {
            System.out.println(mode + " failed: " + error);
        }
    }

    /// Returns how many reads failed because their node had waited too long for a leader.
    long late() {
        return late.get();
    }

    /// @param seen the highest value that the same reader has got before
    void judge(Mode mode, long value, long expected, long seen) {
        if (value < expected) {
            note(mode + " said less than it promises");
        }
        if (value < seen) {
            note(mode + " went back");
        }
        if (value > sent.get()) {
            note(mode + " said more than was written");
        }
    }

    /// Returns whether each node has shown an increment in each mode. If not, the reads prove
    /// nothing.
    boolean haveAllSeenWrites(int nodes) {
        return witnesses.size() == nodes * Mode.values().length;
    }

    private static String text(Statement statement, String query) throws SQLException {
        try (var rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getString(1);
        }
    }

    private void note(String what) {
        if (wrong.size() < EXAMPLES || wrong.containsKey(what)) {
            wrong.merge(what, 1L, Long::sum);
        }
    }

    /// Returns the violations with their counts.
    Map<String, Long> wrong() {
        return wrong;
    }

    @Override
    public String toString() {
        return "reads on nodes that live: %,d, the slowest took %d ms; %d found no leader in time; wrong or failed: %s; %d pairs of node and mode saw writes"
                .formatted(
                        count.get(),
                        Duration.ofNanos(slowestNanos.get()).toMillis(),
                        late.get(),
                        wrong,
                        witnesses.size());
    }
}
