package dev.mainstay.jepsen.compat;

import static dev.mainstay.jepsen.compat.Queries.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.cluster.arena.LocalArena;
import dev.mainstay.jepsen.disk.EmulatedDevices;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What becomes of SQL locks on nodes that are cut off, distant or slow.
@Tag("blackbox")
@Tag("long")
@Tag("faults")
class LockFaultsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String BUMP = "update t set v = v + 1 where id = 1";
    private static final String LOCK = "select pg_advisory_lock(7)";

    private static LocalArena arena;

    private int leader;
    private int follower;
    private int third;

    @BeforeAll
    static void start() throws Exception {
        var plan = LocalArena.builder();
        EmulatedDevices.under(plan, EmulatedDevices.Names.ORDERED);
        arena = plan.start();
        eventually(() -> run(0, "create table if not exists t (id int primary key, v int)"));
        run(0, "insert into t values (1, 0)");
    }

    @BeforeEach
    void heal() throws Exception {
        arena.links().orElseThrow().heal();
        for (int node : List.of(0, 1, 2)) {
            arena.disks().orElseThrow().slow(node, Duration.ZERO);
            arena.start(node);
        }
        for (int node : List.of(0, 1, 2)) {
            eventually(() -> run(node, BUMP + ";" + LOCK));
        }
        eventually(() -> assertThat(arena.leader()).hasValueSatisfying(node -> leader = node));
        follower = (leader + 1) % 3;
        third = (leader + 2) % 3;
    }

    @AfterAll
    static void stop() throws IOException {
        if (arena != null) {
            arena.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    @Tag("release")
    void aHolderThatIsCutOff_endsBeforeAnotherSessionGetsItsLock(boolean leads, boolean refuses)
            throws Exception {
        int node = leads ? leader : follower;
        try (var holder = connect(node)) {
            Queries.rows(holder, LOCK);
            var sleep = Queries.begin(() -> Queries.rows(holder, "select pg_sleep(100)"));
            for (int other : List.of((node + 1) % 3, (node + 2) % 3)) {
                sever(other, node, refuses);
                sever(node, other, refuses);
            }

            run(third, LOCK);

            assertThat(sleep).isDone();
            assertThatThrownBy(sleep::get).hasMessageContaining("has lost an advisory lock");
        }
    }

    @Test
    void aLeaderThatWasFrozenBehindAFirewall_answersNoHolderOfALostLock() throws Exception {
        try (var holder = connect(leader)) {
            Queries.rows(holder, "begin isolation level repeatable read;" + LOCK);
            arena.process(leader).pause();
            try {
                for (int other : List.of(follower, third)) {
                    sever(other, leader, true);
                    sever(leader, other, true);
                }
                run(third, LOCK);
            } finally {
                arena.process(leader).resume();
            }

            assertThatThrownBy(() -> Queries.rows(holder, "select 1"))
                    .hasMessageContaining("has lost an advisory lock");
        }
    }

    private static void sever(int from, int to, boolean refuses) throws IOException {
        var links = arena.links().orElseThrow();
        if (refuses) {
            links.refuse(from, to);
        } else {
            links.cut(from, to);
        }
    }

    @Test
    void aDistantMember_keepsItsLocks_whenTheLeaderIsKilled() throws Exception {
        for (int other : List.of(leader, third)) {
            arena.links()
                    .orElseThrow()
                    .delay(follower, other, Duration.ofMillis(80), Duration.ZERO);
            arena.links()
                    .orElseThrow()
                    .delay(other, follower, Duration.ofMillis(80), Duration.ZERO);
        }
        try (var holder = connect(follower);
                var rival = connect(third)) {
            Queries.rows(holder, LOCK + "; begin;" + BUMP);
            var waiting = Queries.begin(() -> Queries.rows(rival, BUMP));
            arena.kill(leader);

            assertThat(run(third, "select pg_try_advisory_lock(7)")).containsExactly("f");
            assertThat(waiting).isNotDone();
            Queries.rows(holder, "commit");
            assertThat(waiting).succeedsWithin(PATIENCE);
        }
    }

    @Test
    void aTransaction_outlastsTwoElectionsThatItsNodeHasMissed() throws Exception {
        try (var holder = connect(follower)) {
            Queries.rows(holder, "begin;" + BUMP);
            arena.process(follower).pause();
            try {
                run(leader, "select ha.switchover('n%d')".formatted(third));
                run(leader, "select ha.switchover('n%d')".formatted(leader));
            } finally {
                arena.process(follower).resume();
            }
            Queries.rows(holder, "commit");
        }
    }

    @Test
    void aFollowerWithASlowDisk_sendsTheWritersOfAHotRowElsewhere() throws Exception {
        arena.disks().orElseThrow().slow(follower, Duration.ofMillis(300));
        var isRefused = new AtomicBoolean();
        var end = Deadline.in(PATIENCE);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 8; i++) {
                threads.execute(() -> bumpUntilRefused(isRefused, end));
            }
            while (!isRefused.get() && !end.hasPassed()) {
                run(leader, BUMP);
            }
        }
        assertThat(isRefused).isTrue();
    }

    private void bumpUntilRefused(AtomicBoolean isRefused, Deadline end) {
        while (!isRefused.get() && !end.hasPassed()) {
            try {
                run(follower, BUMP);
            } catch (SQLException e) {
                isRefused.compareAndSet(false, e.toString().contains("too slow to take locks"));
            }
        }
    }

    private static List<String> run(int node, String text) throws SQLException {
        try (var session = connect(node)) {
            return Queries.rows(session, text);
        }
    }

    /// The SQL port lies before that for gRPC.
    private static Connection connect(int node) throws SQLException {
        int port = URI.create("//" + arena.endpoint(node)).getPort() - 1;
        return Queries.connect(port, "&options=-c%20ha.route=leader");
    }
}
