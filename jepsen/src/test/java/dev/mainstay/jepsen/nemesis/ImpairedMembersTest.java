package dev.mainstay.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.NodeSql;
import dev.mainstay.jepsen.cluster.arena.LocalArena;
import dev.mainstay.jepsen.disk.EmulatedDevices;
import dev.mainstay.jepsen.nemesis.PeerPorts.Port;
import dev.mainstay.jepsen.nemesis.PeerPorts.Rule;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A cluster with the default timings serves while members are slow or half reachable, and its
/// health names them. Each fault lasts until the test has seen that; `torture` judges the times.
@Tag("blackbox")
@Tag("long")
@Tag("faults")
class ImpairedMembersTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String HEALTH = "select status || ': ' || detail from ha.health";
    private static final int ELECTIONS = Integer.getInteger("elections", 10);
    // More than a client could commit in its time limit if each commit waited for a slow disk.
    private static final int MANY_COMMITS = 50;

    private static LocalArena arena;

    private final Map<Integer, RowUpdater> clients = new TreeMap<>();

    @BeforeAll
    static void start() throws Exception {
        var plan = LocalArena.builder().asInProduction().setting("startup.warm_up", "false");
        plan.nodeJvmOptions(_ -> List.of("-XX:TieredStopAtLevel=1"));
        EmulatedDevices.under(plan, EmulatedDevices.Names.ORDERED);
        arena = plan.start();
        execute(0, "create table contended (n bigserial); insert into contended default values");
    }

    @AfterAll
    static void stop() throws IOException {
        if (arena != null) {
            arena.close();
        }
    }

    @BeforeEach
    void startClients() {
        ArenaQueries.all(arena).forEach(node -> clients.put(node, new RowUpdater(arena, node)));
        ArenaQueries.all(arena).forEach(node -> awaitAnswer(node, HEALTH, "ok: .*"));
        clients.values().forEach(client -> client.awaitCommits(2));
    }

    @AfterEach
    void heal() {
        clients.values().forEach(RowUpdater::close);
        assertThat(Repair.all(arena)).isEmpty();
    }

    @Test
    void aSlowVoter_helpsToElectALeader() throws Exception {
        int leader = leader();
        slowSyncs(after(leader), 450);

        arena.kill(leader);

        client(after(after(leader))).awaitCommits(3);
    }

    @Test
    void aHungDisk_isNamed_andNoOtherVoterMayFail() throws Exception {
        int hung = after(leader());

        slowSyncs(hung, 3_600_000);

        // Later the node exits, and health would name it as any dead node.
        awaitAnswer(
                after(hung), HEALTH, "critical: .*n%d needs .* to sync its disk.*".formatted(hung));
        assertOthersServeAndName(hung);
        assertOnlyMayFail(hung);
    }

    @ParameterizedTest(name = "{0} {1}, leader {2}")
    @CsvSource({
        "GRPC, DROP, true",
        "GRPC, DROP, false",
        "RAFT, DROP, true",
        "RAFT, DROP, false",
        "GRPC, REJECT, true",
        "GRPC, REJECT, false",
        "RAFT, REJECT, true",
        "RAFT, REJECT, false"
    })
    void aBlockedPort_isNamed_andTheOthersServe(Port port, Rule rule, boolean ofLeader)
            throws Exception {
        int blocked = ofLeader ? leader() : after(leader());

        var _ = PortFaults.block(arena, blocked, port, rule);

        assertOthersServeAndName(blocked);
        assertOnlyMayFail(blocked);
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void withAllDisksSlow_everySwitchoverEndsWithALeader() throws Exception {
        slowAllDisks();
        for (int round = 0; round < ELECTIONS; round++) {
            int old = leader();
            long began = System.nanoTime();

            execute(old, "select ha.switchover('n%d')".formatted(after(old)));

            awaitSuccessor(old, "switchover", began);
        }
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void withAllDisksSlow_everyKillEndsWithALeader() throws Exception {
        slowAllDisks();
        for (int round = 0; round < ELECTIONS; round++) {
            int old = leader();
            long began = System.nanoTime();

            arena.kill(old);

            awaitSuccessor(old, "kill", began);
            arena.start(old);
            // A start makes many syncs, so it has a time limit of its own.
            awaitAnswer(old, "select 1", "1");
            client(old).awaitCommits(1);
        }
    }

    private void slowAllDisks() throws IOException {
        for (int node : ArenaQueries.all(arena)) {
            slowSyncs(node, 1_000);
        }
        client(leader()).awaitCommits(2);
    }

    private void awaitSuccessor(int old, String cause, long began) {
        int leader = awaitLeader(node -> node != old);
        System.out.printf(
                "%s of n%d: n%d leads after %.1f s, in term %d%n",
                cause, old, leader, (System.nanoTime() - began) / 1e9, ArenaQueries.term(arena));
        // The first commit may have been under way before.
        client(leader).awaitCommits(2);
    }

    private void assertOthersServeAndName(int impaired) {
        for (int node : ArenaQueries.allBut(arena, impaired)) {
            client(node).awaitCommits(MANY_COMMITS);
            awaitAnswer(node, HEALTH, "(degraded|critical): .*\\bn%d\\b.*".formatted(impaired));
        }
    }

    private static void assertOnlyMayFail(int impaired) {
        var query = "select string_agg(name, ',') from ha.members where ha.can_fail(name)";
        ArenaQueries.allBut(arena, impaired)
                .forEach(node -> awaitAnswer(node, query, "n" + impaired));
    }

    private static void awaitAnswer(int node, String query, String pattern) {
        Supplier<String> answer =
                () -> NodeSql.value(arena.endpoint(node), query).orElse("no answer");
        Await.until(
                "n%d answers `%s` with %s".formatted(node, query, pattern),
                PATIENCE,
                () -> answer.get().matches(pattern),
                answer);
    }

    private static void execute(int node, String text) throws SQLException {
        try (var connection = RowUpdater.connect(arena, node);
                var statement = connection.createStatement()) {
            statement.execute(text);
        }
    }

    private static void slowSyncs(int node, int millis) throws IOException {
        arena.disks().orElseThrow().slow(node, Duration.ofMillis(millis));
    }

    private RowUpdater client(int node) {
        return Objects.requireNonNull(clients.get(node));
    }

    private static int after(int node) {
        return (node + 1) % arena.size();
    }

    private static int leader() {
        return awaitLeader(_ -> true);
    }

    private static int awaitLeader(Predicate<Integer> isWanted) {
        var found = new ArrayList<Integer>();
        Await.until(
                "the expected node leads",
                PATIENCE,
                () -> arena.leader().filter(isWanted).map(found::add).isPresent(),
                () -> Load.journals(arena));
        return found.getFirst();
    }
}
