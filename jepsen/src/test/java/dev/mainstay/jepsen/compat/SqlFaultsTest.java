package dev.mainstay.jepsen.compat;

import static dev.mainstay.jepsen.compat.Queries.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.cluster.arena.LocalArena;
import dev.mainstay.jepsen.disk.EmulatedDevices;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// What SQL sees of three nodes that are killed, cut off or full, or whose disks hang.
@Tag("blackbox")
@Tag("long")
@Tag("faults")
class SqlFaultsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<Integer> ALL = List.of(0, 1, 2);

    /// Of a transaction: few enough for a commit that does not wait.
    private static final int ROWS = 250;

    private static LocalArena arena;

    @BeforeAll
    static void start() throws Exception {
        // A busy machine must not look like a cluster without a leader.
        var plan = LocalArena.builder().setting("ha.election_timeout", "3s");
        EmulatedDevices.under(plan, EmulatedDevices.Names.ORDERED);
        arena = plan.start();
    }

    @AfterEach
    void heal() throws Exception {
        arena.links().orElseThrow().heal();
        for (int node : ALL) {
            arena.disks().orElseThrow().slow(node, Duration.ZERO);
            arena.start(node);
        }
        assertThat(arena.awaitServing(PATIENCE)).isEmpty();
        eventually(() -> {
            try (var session = connect(leader(), Queries.committing("local"))) {
                Queries.rows(session, "alter system reset all");
            }
        });
        awaitStreaming();
    }

    @AfterAll
    static void stop() throws IOException {
        if (arena != null) {
            arena.close();
        }
    }

    /// The one that was named comes back without the commit, and must not take it away.
    @Test
    void s5_aCommitWhoseWaitWasCancelled_isFoundAfterAFailover() throws Exception {
        write("create table if not exists waited (n int)");
        int old = leader();
        int named = next(old);
        rows(old, "alter system set synchronous_standby_names = 'ANY 1 (n%d)'".formatted(named));
        arena.kill(named);

        try (var session = connect(old, "")) {
            var commit =
                    Queries.begin(() -> Queries.warnings(session, "insert into waited values (5)"));
            eventually(() -> assertThat(rows(next(named), "table waited")).containsExactly("5"));
            assertThat(commit).isNotDone();
            session.unwrap(PGConnection.class).cancelQuery();
            assertThat(commit)
                    .succeedsWithin(PATIENCE)
                    .isEqualTo(
                            List.of(
                                    "canceling wait for synchronous replication due to user"
                                            + " request"));
        }
        arena.kill(old);
        arena.start(named);

        for (int node : List.of(named, next(named))) {
            assertThat(strictly(node, "table waited")).containsExactly("5");
        }
    }

    /// A leader appends only a few entries that no majority has; these hold up to 1,000 rows.
    @Test
    void row3_5_anOldLeaderWithWhatNobodyElseHas_streamsAgain_andListsIt() throws Exception {
        write("create table if not exists tail (n int primary key)");
        int old = leader();
        var acknowledged = commitCutOff(old);
        assertThat(acknowledged).isNotEmpty();
        arena.kill(old);
        write("insert into tail values (0) on conflict do nothing");
        // The links heal only in the new term, because they then deliver what they have held back.
        arena.links().orElseThrow().heal();

        arena.start(old);

        awaitStreaming();
        var lost = "select member, outcome, cardinality(changes), changes[1] from ha.lost_commits";
        var expected =
                acknowledged.stream()
                        .map(first -> "n%d|lost|%d|public.tail (%d)".formatted(old, ROWS, first))
                        .toList();
        for (int node : ALL) {
            assertThat(strictly(node, "table tail")).containsExactly("0");
            eventually(() -> assertThat(rows(node, lost)).containsExactlyElementsOf(expected));
        }
        eventually(() ->
                assertThat(rows(old, "select * from ha.verify_replicas()"))
                        .hasSize(ALL.size())
                        .allMatch(row -> row.endsWith("|t")));
    }

    /// Cuts the leader off and commits there, without waiting, until it takes no more. Answers the
    /// first row of each transaction that it has acknowledged.
    private static List<Integer> commitCutOff(int leader) throws IOException, SQLException {
        var acknowledged = new ArrayList<Integer>();
        try (var session = connect(leader, Queries.committing("off"))) {
            Queries.rows(session, "set ha.commit_timeout = '1s'");
            // Once before, so that the first of those that count is quick.
            Queries.rows(session, "begin;" + insertFrom(1) + ";rollback");
            for (int other : List.of(next(leader), next(next(leader)))) {
                arena.links().orElseThrow().cut(leader, other);
                arena.links().orElseThrow().cut(other, leader);
            }
            for (int first = 1; first < 100 * ROWS; first += ROWS) {
                try {
                    Queries.rows(session, insertFrom(first));
                } catch (SQLException e) {
                    assertThat(e.getSQLState()).isIn("08007", "57P03");
                    return acknowledged;
                }
                acknowledged.add(first);
            }
        }
        throw new AssertionError("a leader without a majority goes on and on");
    }

    /// It reads nothing, which would need a majority.
    private static String insertFrom(int first) {
        return IntStream.range(first, first + ROWS)
                .mapToObj(n -> "(" + n + ")")
                .collect(Collectors.joining(", ", "insert into tail values ", ""));
    }

    @Test
    void row3_3b_aLeaderWhoseDiskHangs_givesWay_andFollowsOnceItIsWell() throws Exception {
        write("create table if not exists hung (n int primary key)");
        int old = leader();
        var disks = arena.disks().orElseThrow();
        try (var session = connect(next(old), Queries.ROUTED)) {
            // Far beyond `ha.disk_stall_timeout`, and below what ends the process.
            disks.slow(old, Duration.ofSeconds(15));
            Queries.rows(session, "set ha.commit_timeout = '1min'");

            Queries.rows(session, "insert into hung values (1)");
        }

        assertThat(leader()).isNotEqualTo(old);
        disks.slow(old, Duration.ZERO);
        eventually(() ->
                assertThat(Files.readAllLines(arena.journal(old)))
                        .anyMatch(line -> line.endsWith("gave leadership up: its disk hangs")));
        assertThat(strictly(old, "table hung")).containsExactly("1");
    }

    @Test
    void row4_3_aFollowerThatTakesNoMoreConnections_keepsApplying() throws SQLException {
        int follower = next(leader());
        int limit = 20;
        var alter = "select ha.alter_node('n%d', 'max_connections', %s)";
        rows(leader(), alter.formatted(follower, "'" + limit + "'"));
        eventually(() ->
                assertThat(rows(follower, "show max_connections")).containsExactly("" + limit));
        var sessions = new ArrayList<Connection>();
        try {
            assertThatThrownBy(
                            () -> {
                                while (sessions.size() <= limit) {
                                    sessions.add(connect(follower, ""));
                                }
                            })
                    .hasFieldOrPropertyWithValue("SQLState", "53300");

            write("create table if not exists crowded as select 43");

            eventually(() ->
                    assertThat(Queries.rows(sessions.getFirst(), "table crowded"))
                            .containsExactly("43"));
            awaitStreaming();
        } finally {
            rows(leader(), alter.formatted(follower, "null"));
            for (var session : sessions) {
                session.close();
            }
        }
    }

    @Test
    void signalFiles_areIgnoredWithAWarning_andTheNodeMayLead() throws Exception {
        int node = next(leader());
        var names = List.of("standby.signal", "recovery.signal");
        arena.stop(node);
        for (var name : names) {
            Files.createFile(arena.directory(node).resolve(name));
        }

        arena.start(node);

        eventually(() -> {
            rows(node, "select ha.switchover('n%d')".formatted(node));
            rows(node, "create table if not exists signalled (n int)");
        });
        var journal = Files.readAllLines(arena.journal(node));
        for (var name : names) {
            assertThat(journal)
                    .anyMatch(line -> line.contains("WARN") && line.contains(name + " is ignored"));
        }
    }

    private static void awaitStreaming() {
        var select = "select state, replay_lsn = pg_current_wal_lsn() from pg_stat_replication";
        eventually(() ->
                assertThat(rows(leader(), select)).containsExactly("streaming|t", "streaming|t"));
    }

    private static int leader() {
        var found = new AtomicInteger();
        eventually(() -> assertThat(arena.leader()).hasValueSatisfying(found::set));
        return found.get();
    }

    private static int next(int node) {
        return (node + 1) % ALL.size();
    }

    /// @param text may be carried out twice
    private static void write(String text) {
        eventually(() -> rows(leader(), text));
    }

    /// The first answer that the node gives, once it has a leader.
    private static List<String> strictly(int node, String text) {
        var answer = new ArrayList<String>();
        eventually(() -> {
            try (var session = connect(node, "&options=-c%20ha.read_mode=strict")) {
                answer.addAll(Queries.rows(session, text));
            }
        });
        return answer;
    }

    private static List<String> rows(int node, String text) throws SQLException {
        return Queries.rows(sqlPort(node), text);
    }

    private static Connection connect(int node, String options) throws SQLException {
        return Queries.connect(sqlPort(node), options);
    }

    /// It lies before that for gRPC.
    private static int sqlPort(int node) {
        return URI.create("//" + arena.endpoint(node)).getPort() - 1;
    }
}
