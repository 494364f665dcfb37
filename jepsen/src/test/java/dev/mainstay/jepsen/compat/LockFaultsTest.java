package dev.mainstay.jepsen.compat;

import static dev.mainstay.jepsen.compat.Queries.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.cluster.arena.LocalArena;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What becomes of SQL locks on nodes that are frozen or distant.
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
        arena = LocalArena.builder().start();
        eventually(() -> run(0, "create table if not exists t (id int primary key, v int)"));
        run(0, "insert into t values (1, 0)");
    }

    @BeforeEach
    void heal() throws Exception {
        arena.links().orElseThrow().heal();
        for (int node : List.of(0, 1, 2)) {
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

    @Test
    @Tag("release")
    void aLeaderThatWasFrozenBehindAFirewall_answersNoHolderOfALostLock() throws Exception {
        try (var holder = connect(leader)) {
            Queries.rows(holder, "begin isolation level repeatable read;" + LOCK);
            arena.process(leader).pause();
            try {
                for (int other : List.of(follower, third)) {
                    arena.links().orElseThrow().refuse(other, leader);
                    arena.links().orElseThrow().refuse(leader, other);
                }
                run(third, LOCK);
            } finally {
                arena.process(leader).resume();
            }

            assertThatThrownBy(() -> Queries.rows(holder, "select 1"))
                    .hasMessageContaining("has lost an advisory lock");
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
    void aTransaction_outlastsTheHandoverOfItsSlowLeader_andUnrelatedDdl() throws Exception {
        try (var holder = connect(leader)) {
            Queries.rows(holder, "begin");
            Queries.rows(holder, "insert into t values (2, 0)");
            var links = arena.links().orElseThrow();
            for (int other : List.of(follower, third)) {
                links.delay(leader, other, Duration.ofMillis(120), Duration.ZERO);
                links.delay(other, leader, Duration.ofMillis(120), Duration.ZERO);
            }
            eventually(() -> assertThat(arena.leader().orElse(leader)).isNotEqualTo(leader));
            run(third, "create table unrelated (id int)");
            Queries.rows(holder, "commit");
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
