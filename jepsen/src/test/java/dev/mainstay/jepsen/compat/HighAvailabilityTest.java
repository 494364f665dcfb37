package dev.mainstay.jepsen.compat;

import static dev.mainstay.jepsen.compat.Queries.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.NodeStatus;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes as drivers, a load balancer, a monitor and an administrator see them over SQL.
@Tag("blackbox")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("clients")
@Needs({"postgres", "haproxy"})
class HighAvailabilityTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<Integer> ALL = List.of(0, 1, 2);
    private static final String NOTE = "insert into note values (1)";

    /// Where PostgreSQL answers otherwise, and how its answers end. In the first case the same
    /// transaction fails; ours at its commit, where what it has read is checked. In the others the
    /// second DDL waits for the first.
    private static final Map<String, List<String>> POSTGRES_INSTEAD =
            Map.of(
                    "serializable, a reader that sees an impossible order of two writers",
                    List.of(
                            "A update account set balance = 0 where id = 1",
                            "  ! 40001 could not serialize access due to read/write dependencies"
                                    + " among transactions",
                            "A commit"),
                    "a label is renamed while old rows get it",
                    List.of("A commit", "A select moods from badge", "  {x}"),
                    "old rows get a label while it is renamed",
                    List.of("B commit", "A select * from badge", "  1|5|x"));

    /// A routed session's FOR UPDATE is as strong as a DELETE: who inserts that key waits for it.
    private static final String ROUTED_WAITS =
            "read committed, a conflict does not wait for a row that is only locked";

    private static MainstayCluster cluster;
    private static Seekers seekers;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = MainstayCluster.startCalm(ALL.size());
        seekers = new Seekers(cluster, folder);
        eventually(() -> write("create table if not exists note (n int)"));
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = cluster;
                var _ = seekers) {
            // Both, even if one fails.
        }
    }

    @Test
    void m1_libpqFindsWhatItAsksFor_alsoAfterASwitchover() {
        aroundASwitchover(HighAvailabilityTest::libpqFinds);
    }

    /// A node that does not fit is named before the one that does.
    private static void libpqFinds(Roles now) throws IOException {
        assertThat(seekers.psql(now.leaderFirst(), "any")).isEqualTo(now.leader);
        assertThat(seekers.psql(now.leaderLast(), "any")).isEqualTo(now.follower());
        for (var wanted : List.of("read-write", "primary")) {
            assertThat(seekers.psql(now.leaderLast(), wanted)).as(wanted).isEqualTo(now.leader);
        }
        for (var wanted : List.of("read-only", "standby", "prefer-standby")) {
            assertThat(seekers.psql(now.leaderFirst(), wanted))
                    .as(wanted)
                    .isEqualTo(now.follower());
        }
        assertThat(seekers.psql(List.of(now.leader), "prefer-standby")).isEqualTo(now.leader);
        assertThat(seekers.psql(List.of(now.leader), "standby")).isEqualTo(Seekers.NONE);
    }

    @Test
    void m2_pgjdbcFindsWhatItAsksFor_alsoAfterASwitchover() {
        aroundASwitchover(now -> {
            var type = "targetServerType=";
            var alone = List.of(now.leader);
            assertThat(seekers.jdbc(now.leaderLast(), type + "primary")).isEqualTo(now.leader);
            for (var wanted : List.of("secondary", "preferSecondary")) {
                assertThat(seekers.jdbc(now.leaderFirst(), type + wanted))
                        .as(wanted)
                        .isEqualTo(now.follower());
            }
            assertThat(seekers.jdbc(alone, type + "preferSecondary")).isEqualTo(now.leader);
            assertThat(seekers.jdbc(alone, type + "secondary")).isEqualTo(Seekers.NONE);
            var both =
                    "select current_setting('in_hot_standby'),"
                            + " current_setting('transaction_read_only')";
            assertThat(rows(now.leader, both)).containsExactly("off|off");
            assertThat(rows(now.follower(), both)).containsExactly("on|on");
        });
    }

    /// By pgjdbc: libpq has `load_balance_hosts` from version 16 on.
    @Test
    void m3_connectionsAreSpreadOverTheNodesThatFit_alsoAfterASwitchover() {
        aroundASwitchover(now -> {
            assertThat(spread("any")).containsExactlyElementsOf(ALL);
            assertThat(spread("secondary")).containsExactlyInAnyOrder(now.follower(), now.other());
        });
    }

    private static Set<Integer> spread(String wanted) {
        var reached = new TreeSet<Integer>();
        for (int i = 0; i < 12; i++) {
            reached.add(seekers.jdbc(ALL, "loadBalanceHosts=true&targetServerType=" + wanted));
        }
        return reached;
    }

    @Test
    void haproxy_followsASwitchover_andEndsTheSessionsOfTheOldLeader() throws SQLException {
        whoeverLeads(HighAvailabilityTest::haproxyRoutes);
        try (var old = Queries.connect(seekers.primaryPort(), "")) {
            switchOver();

            whoeverLeads(HighAvailabilityTest::haproxyRoutes);
            assertThatThrownBy(() -> Queries.rows(old, "select 1"))
                    .isInstanceOf(SQLException.class);
        }
        eventually(() -> Queries.rows(seekers.primaryPort(), "insert into note values (1)"));
    }

    /// It takes those that are up in turn, so three connections meet them all.
    private static void haproxyRoutes(Roles now) {
        assertThat(ALL.stream().map(_ -> seekers.behind(seekers.primaryPort())))
                .containsOnly(now.leader);
        assertThat(ALL.stream().map(_ -> seekers.behind(seekers.replicaPort())))
                .containsOnly(now.follower(), now.other());
    }

    @Test
    @Needs("check_postgres")
    void checkPostgres_isGreen_onLeaderAndFollower() {
        whoeverLeads(now -> {
            for (int node : List.of(now.leader, now.follower())) {
                var port = "--port=" + cluster.sqlPort(node);
                assertThat(check("connection", port)).startsWith("0 POSTGRES_CONNECTION OK");
                assertThat(check("backends", port))
                        .startsWith("0 POSTGRES_BACKENDS OK")
                        .containsPattern(" [1-9]\\d* of \\d+ connections");
            }
            assertThat(delay(now, "1048576 and 2min"))
                    .startsWith("0 POSTGRES_HOT_STANDBY_DELAY OK");
        });
    }

    @Test
    @Needs("check_postgres")
    void checkPostgres_isRed_whileReplayIsPaused() {
        whoeverLeads(now -> {
            rows(now.follower(), "select pg_wal_replay_pause()");
            try {
                write("insert into note select generate_series(1, 100)");
                assertThat(delay(now, "100")).startsWith("2 POSTGRES_HOT_STANDBY_DELAY CRITICAL");
            } finally {
                rows(now.follower(), "select pg_wal_replay_resume()");
            }
        });
    }

    private static String delay(Roles now, String critical) throws IOException {
        var ports =
                "--port=%d,%d"
                        .formatted(cluster.sqlPort(now.leader), cluster.sqlPort(now.follower()));
        return check("hot_standby_delay", ports, "--critical=" + critical);
    }

    /// Its exit code, and what it says.
    private static String check(String action, String... options) throws IOException {
        var line =
                new ArrayList<>(
                        List.of("check_postgres", "--no-check_postgresrc", "--action=" + action));
        line.addAll(List.of("--host=127.0.0.1", "--dbuser=postgres", "--dbname=postgres"));
        line.addAll(List.of(options));
        var ran = ExternalCommand.run(line, Map.of("LC_ALL", "C"), "", PATIENCE);
        return ran.exit() + " " + ran.out() + ran.err();
    }

    @Test
    void everyNode_tellsTheSameOfMembersAndHealth() {
        whoeverLeads(now -> {
            for (int node : ALL) {
                assertThat(rows(node, "select name, role, state, sql_address from ha.members"))
                        .containsExactlyInAnyOrder(
                                "n%d|leader|running|%s".formatted(now.leader, address(now.leader)),
                                "n%d|follower|streaming|%s"
                                        .formatted(now.follower(), address(now.follower())),
                                "n%d|follower|streaming|%s"
                                        .formatted(now.other(), address(now.other())));
                assertThat(rows(node, "table ha.topology"))
                        .containsExactlyInAnyOrder(
                                "n%d||leader".formatted(now.leader),
                                "n%d|n%d|follower".formatted(now.follower(), now.leader),
                                "n%d|n%d|follower".formatted(now.other(), now.leader));
                assertThat(rows(node, "table ha.health"))
                        .containsExactly("ok|3|3|2|1|n%d|1 more may fail".formatted(now.leader));
                assertThat(rows(node, "select ha.can_fail(name) from ha.members"))
                        .containsExactly("t", "t", "t");
                assertThat(rows(node, "table pg_replication_slots")).isEmpty();
            }
        });
    }

    private static String address(int node) {
        return "127.0.0.1:" + cluster.sqlPort(node);
    }

    @Test
    void replicas_areProvenTheSame_whenAFollowerIsAsked() {
        whoeverLeads(now -> {
            var replicas = rows(now.follower(), "select * from ha.verify_replicas() order by 1");

            var proof = replicas.getFirst().substring("n0".length());
            assertThat(proof).matches("\\|[1-9]\\d*\\|\\w+\\|t");
            assertThat(replicas).containsExactly("n0" + proof, "n1" + proof, "n2" + proof);
        });
    }

    @Test
    void aFollower_saysHowNewItIs() throws SQLException {
        var before = rows(0, "select now()").getFirst();
        whoeverLeads(now -> {
            var lsn = write("insert into note values (1)");

            assertThat(rows(now.leader, "select pg_last_xact_replay_timestamp() is null"))
                    .containsExactly("t");
            try (var follower = Queries.connect(cluster.sqlPort(now.follower()), "")) {
                Queries.rows(follower, "wait for lsn '%s'".formatted(lsn));
                var select =
                        """
                        select pg_last_xact_replay_timestamp() between '%1$s' and clock_timestamp(),
                            ha.staleness() between '0' and clock_timestamp() - '%1$s',
                            checkpoint_lsn >= '%2$s'
                        from pg_control_checkpoint()\
                        """
                                .formatted(before, lsn);
                assertThat(Queries.rows(follower, select)).containsExactly("t|t|t");
            }
        });
    }

    @Test
    void commitLatency_countsTheCommitsOfItsNode() {
        whoeverLeads(now -> {
            var count =
                    "select coalesce(sum(count), 0) from ha.commit_latency where step = 'commit'";
            long before = Long.parseLong(rows(now.leader, count).getFirst());

            rows(now.leader, "insert into note values (1)");

            assertThat(rows(now.leader, count)).containsExactly(Long.toString(before + 1));
            var times =
                    "select mean > '0', mean <= max, p99 <= max from ha.commit_latency where step ="
                            + " 'commit'";
            assertThat(rows(now.leader, times)).containsExactly("t|t|t");
        });
    }

    @Test
    void activityAndLocks_showTheSessionsOfOtherNodes() {
        whoeverLeads(now -> {
            try (var session = routed(now.follower())) {
                var pid = Queries.rows(session, "select pg_backend_pid()").getFirst();
                Queries.rows(session, "begin");
                Queries.rows(session, "lock note in share mode");
                var its = " where pid = %s and member = 'n%d'".formatted(pid, now.follower());

                assertThat(rows(now.other(), "select state, query from ha.activity" + its))
                        .containsExactly("idle in transaction|lock note in share mode");
                assertThat(
                                rows(
                                        now.other(),
                                        "select relation::regclass, mode, granted from ha.locks"
                                                + its))
                        .contains("note|ShareLock|t");
            }
        });
    }

    @Test
    void aSwitchover_isRemembered_andBeginsATimeline() {
        whoeverLeads(before -> {
            var heir = "n" + before.follower();
            assertThat(rows(before.other(), "select ha.switchover('%s')".formatted(heir)))
                    .containsExactly(heir);

            var term =
                    rows(before.follower(), "select term from ha.members where role = 'leader'")
                            .getFirst();
            var change = "%s|%s|n%d|switchover|t".formatted(term, heir, before.leader);
            eventually(() -> assertThat(changes(before.leader)).contains(change));
            assertThat(rows(before.leader, "select event, member, term, detail from ha.events"))
                    .contains("leader|%s|%s|switchover".formatted(heir, term));
            assertThat(rows(before.leader, "select timeline_id from pg_control_checkpoint()"))
                    .containsExactly(term);
        });
    }

    @Test
    void remoteApply_returnsOnceTheNamedStandbyShowsTheRow() {
        inOneTerm(now -> {
            try (var _ = naming("n" + now.follower());
                    var writer = committing(now.leader, "remote_apply");
                    var reader = Queries.connect(cluster.sqlPort(now.follower()), "")) {
                Queries.rows(reader, "set ha.read_mode = local");
                for (int i = 0; i < 20; i++) {
                    var count = "select count(*) from note";
                    assertThat(Queries.warnings(writer, NOTE)).isEmpty();
                    var shown = Queries.rows(reader, count);
                    assertThat(shown).isEqualTo(Queries.rows(writer, count));
                }
                remoteApplyWaitsFor(now, now.follower());
            }
        });
    }

    @Test
    void remoteApply_withoutNames_waitsForTheQueriesOfAMajority() {
        inOneTerm(now -> {
            try (var _ = paused(now.other())) {
                remoteApplyWaitsFor(now, now.follower());
            }
        });
    }

    /// While the standby's queries are paused; `remote_write` passes it meanwhile.
    private static void remoteApplyWaitsFor(Roles now, int standby) throws SQLException {
        var count = "select count(*) from note";
        long before = Long.parseLong(rows(now.leader, count).getFirst());
        var after = Long.toString(before + 1);
        try (var applying = committing(now.leader, "remote_apply");
                var writing = committing(now.leader, "remote_write")) {
            CompletableFuture<List<String>> commit;
            try (var _ = paused(standby)) {
                commit = Queries.begin(() -> Queries.warnings(applying, NOTE));
                eventually(() -> assertThat(rows(now.leader, count)).containsExactly(after));

                assertThat(Queries.warnings(writing, "update note set n = n where n = 1"))
                        .isEmpty();
                assertThat(rows(standby, count)).doesNotContain(after);
                assertThat(commit).isNotDone();
            }
            assertThat(commit).succeedsWithin(PATIENCE).isEqualTo(List.of());
            assertThat(rows(standby, count)).containsExactly(after);
        }
    }

    @Test
    void remoteWrite_waitsForTheNamedStandby_andLocalDoesNot() {
        inOneTerm(now -> {
            var standby = cluster.process(now.follower());
            try (var _ = naming("n" + now.follower());
                    var remote = committing(now.leader, "remote_write");
                    var local = committing(now.leader, "local")) {
                Queries.rows(remote, "set ha.sync_wait_timeout = '200ms'");
                standby.pause();
                try {
                    assertThat(Queries.warnings(local, NOTE)).isEmpty();
                    assertThat(Queries.warnings(remote, NOTE))
                            .containsExactly(
                                    "canceling wait for synchronous replication due to"
                                            + " ha.sync_wait_timeout");
                } finally {
                    standby.resume();
                }
                Queries.rows(remote, "reset ha.sync_wait_timeout");
                assertThat(Queries.warnings(remote, NOTE)).isEmpty();
            }
        });
    }

    @Test
    void pgStatReplication_hasARowForEachFollower_thatReachesTheLeadersPosition() {
        eventually(() -> write(NOTE));
        whoeverLeads(now -> {
            var select =
                    """
                    select application_name, client_addr, client_port, state, pid > 0,
                        backend_start < reply_time,
                        pg_current_wal_lsn() = all (array[sent_lsn, write_lsn, flush_lsn]),
                        pg_wal_lsn_diff(pg_current_wal_flush_lsn(), replay_lsn),
                        num_nonnulls(write_lag, flush_lag, replay_lag)
                    from pg_stat_replication\
                    """;
            var row = "n%d|127.0.0.1|%d|streaming|t|t|t|0|0";
            assertThat(rows(now.leader, select))
                    .containsExactlyInAnyOrder(
                            row.formatted(now.follower(), cluster.raftPort(now.follower())),
                            row.formatted(now.other(), cluster.raftPort(now.other())));
            assertThat(rows(now.follower(), "table pg_stat_replication")).isEmpty();
        });
    }

    @Test
    void pgStatReplication_showsTheLag_ofAFollowerWhoseQueriesArePaused() {
        whoeverLeads(now -> {
            try (var _ = paused(now.follower())) {
                var shown = rows(now.follower(), "select pg_last_wal_replay_lsn()").getFirst();
                var written = write(NOTE);
                var select =
                        """
                        select replay_lsn, pg_wal_lsn_diff('%s', replay_lsn) > 0, replay_lag > '0',
                            flush_lsn = pg_current_wal_flush_lsn(), flush_lag is null
                        from pg_stat_replication where application_name = 'n%d'\
                        """
                                .formatted(written, now.follower());

                assertThat(rows(now.leader, select)).containsExactly(shown + "|t|t|t|t");
            }
        });
    }

    /// Only a member without a vote is `async`: see `SqlMembersTest`.
    @Test
    void s7_followersAreShown_asCommitsWaitForThem() {
        whoeverLeads(now -> {
            var both = " (n%d, n%d)".formatted(now.follower(), now.other());
            assertThat(syncStates(now, "")).containsExactly("quorum|1", "quorum|1");
            assertThat(syncStates(now, "ANY 1" + both)).allMatch(row -> row.startsWith("quorum|"));
            assertThat(syncStates(now, "FIRST 1" + both)).containsExactly("sync|1", "potential|2");
            assertThat(syncStates(now, "FIRST 2" + both)).containsExactly("sync|1", "sync|2");
            assertThat(syncStates(now, "n" + now.other())).containsExactly("quorum|1", "sync|1");
        });
    }

    /// Of the follower, then of the other.
    private static List<String> syncStates(Roles now, String names) throws SQLException {
        try (var _ = naming(names)) {
            var states =
                    rows(
                            now.leader,
                            "select sync_state, sync_priority from pg_stat_replication order by"
                                    + " application_name = 'n%d'".formatted(now.other()));
            assertThat(states).hasSize(2);
            return states;
        }
    }

    @Test
    void pgStatWalReceiver_namesTheLeader_itsTerm_andItsPosition() {
        whoeverLeads(now -> {
            var written = write(NOTE);
            var select =
                    """
                    select status, received_tli, sender_host || ':' || sender_port,
                        conninfo = current_setting('primary_conninfo'),
                        '%s' <= all (array[written_lsn, flushed_lsn, latest_end_lsn]),
                        last_msg_receipt_time <= clock_timestamp()
                    from pg_stat_wal_receiver\
                    """
                            .formatted(written);
            try (var follower = Queries.connect(cluster.sqlPort(now.follower()), "")) {
                Queries.rows(follower, "wait for lsn '%s'".formatted(written));

                assertThat(Queries.rows(follower, select))
                        .containsExactly(
                                "streaming|%d|%s|t|t|t".formatted(term(), address(now.leader)));
                assertThatThrownBy(
                                () -> Queries.rows(follower, "select pg_current_wal_flush_lsn()"))
                        .hasFieldOrPropertyWithValue("SQLState", "55000");
            }
            assertThat(rows(now.leader, "table pg_stat_wal_receiver")).isEmpty();
        });
    }

    @Test
    void row3_7_pgPromote_makesAFollowerLead_withAllThatWasAcknowledged() {
        whoeverLeads(now -> {
            rows(now.leader, NOTE);
            var all = "select count(*), sum(n) from note";
            var acknowledged = rows(now.leader, all);
            try (var heir = Queries.connect(cluster.sqlPort(now.follower()), "")) {
                assertThat(Queries.rows(heir, "select pg_promote()")).containsExactly("t");

                assertThat(Queries.rows(heir, "select pg_is_in_recovery()")).containsExactly("f");
                assertThat(Queries.rows(heir, all)).isEqualTo(acknowledged);
                Queries.rows(heir, NOTE);
                assertThatThrownBy(() -> Queries.rows(heir, "select pg_promote()"))
                        .hasFieldOrPropertyWithValue("SQLState", "55000");
            }
            assertThat(rows(now.leader, "select pg_is_in_recovery()")).containsExactly("t");
        });
    }

    @Test
    void row4_1c_aSwitchover_endsNoSession() throws SQLException {
        aSwitchoverEndsNone(20, 6);
    }

    @Tag("long")
    @Test
    void row4_1c_aSwitchover_endsNoneOf250Sessions() throws SQLException {
        aSwitchoverEndsNone(200, 50);
    }

    private static void aSwitchoverEndsNone(int idle, int active) throws SQLException {
        var before = new Roles(cluster.awaitLeader());
        var heir = "n" + before.follower();
        try (var crowd = new Crowd(cluster.sqlPort(before.leader))) {
            crowd.gather(idle, active);
            crowd.awaitProgress();

            eventually(() -> {
                assertThat(rows(before.other(), "select ha.switchover('%s')".formatted(heir)))
                        .containsExactly(heir);
                assertThat(crowd.heardByTheIdle("in_hot_standby")).containsExactly("on");
            });

            crowd.awaitProgress();
            crowd.assertNobodyAndNothingIsLost();
        }
    }

    /// As the jobs of a dump do that are spread over the nodes.
    @Test
    void anExportedSnapshot_isOneStateOnEveryNode() throws SQLException {
        write("create table dumped as select generate_series(1, 20000) n");
        try (var first = routed(0)) {
            Queries.rows(first, "begin isolation level repeatable read");
            var name = Queries.rows(first, "select pg_export_snapshot()").getFirst();
            write("delete from dumped where n > 1");
            for (int node : ALL) {
                try (var job = Queries.connect(cluster.sqlPort(node), "")) {
                    Queries.rows(job, "begin isolation level repeatable read");
                    Queries.rows(job, "set transaction snapshot '%s'".formatted(name));
                    assertThat(Queries.rows(job, "select count(*) from dumped"))
                            .containsExactly("20000");
                    Queries.rows(job, "commit");
                    Queries.rows(job, "begin isolation level repeatable read");
                    assertThatThrownBy(() ->
                                    Queries.rows(
                                            job, "set transaction snapshot '00000001-00000001-1'"))
                            .hasMessageContaining("invalid snapshot identifier");
                }
            }
        }
    }

    @Test
    void aMembersSettings_areItsOwn_andItsStatementsAreShownOnAll() throws SQLException {
        write("create extension pg_stat_statements");
        write("select ha.alter_node('n1', 'work_mem', '9MB')");

        eventually(() -> assertThat(rows(1, "show work_mem")).containsExactly("9MB"));
        assertThat(rows(2, "show work_mem")).containsExactly("4MB");
        var counted =
                "select member from ha.stat_statements where query ~ 'from note where' and"
                        + " max_exec_time > 0";
        eventually(() -> {
            rows(1, "select 1 from note where n < 0");
            assertThat(rows(2, counted)).contains("n1");
        });
    }

    private static List<String> changes(int node) throws SQLException {
        return rows(
                node,
                "select term, leader, previous, reason, elected <= first_commit and unavailable >"
                        + " '0' from ha.failover_history order by term");
    }

    @Test
    void isolation_isRecordedAsPostgresAnswers_butForWhatIsListed() throws Exception {
        var different = new TreeMap<String, List<String>>();
        try (var postgres = PostgresServers.start(0, "fsync=off")) {
            for (var scenario : IsolationCase.all()) {
                var answers = scenario.play(postgres.port(0), "");
                if (!answers.equals(scenario.expected())) {
                    different.put(scenario.title(), answers);
                }
            }
        }

        assertThat(different).containsOnlyKeys(POSTGRES_INSTEAD.keySet());
        POSTGRES_INSTEAD.forEach((title, end) ->
                assertThat(different.get(title)).endsWith(end.toArray(String[]::new)));
    }

    @Test
    void isolation_isAsRecorded_inSomeCases_onTheLeaderAndRouted() throws Exception {
        var some = Pattern.compile("dirty write|write skew:|another session changes").asPredicate();

        isolationIsAsRecorded(0, "", some);
        isolationIsAsRecorded(1, Queries.ROUTED, some);
    }

    @Tag("long")
    @Test
    void isolation_isAsRecorded_onTheLeader() throws Exception {
        isolationIsAsRecorded(0, "", _ -> true);
    }

    @Tag("long")
    @Test
    void isolation_isAsRecorded_forRoutedSessionsOfAFollower() throws Exception {
        isolationIsAsRecorded(1, Queries.ROUTED, title -> !title.equals(ROUTED_WAITS));
    }

    /// One that differs is played once more: a change of leader takes its locks away.
    ///
    /// @param distance of the node from the leader
    private static void isolationIsAsRecorded(
            int distance, String options, Predicate<String> titles) throws Exception {
        int port = portAt(distance);
        var chosen = IsolationCase.all().stream().filter(one -> titles.test(one.title())).toList();
        assertThat(chosen).isNotEmpty();
        for (var scenario : chosen) {
            try {
                playsAsRecorded(scenario, port, options);
            } catch (AssertionError | SQLException e) {
                System.out.println("played again, after " + e);
                port = portAt(distance);
                playsAsRecorded(scenario, port, options);
            }
        }
    }

    private static void playsAsRecorded(IsolationCase scenario, int port, String options)
            throws SQLException {
        assertThat(scenario.play(port, options))
                .as(scenario.title())
                .isEqualTo(scenario.expected());
    }

    private static int portAt(int distance) {
        return cluster.sqlPort((cluster.awaitLeader() + distance) % ALL.size());
    }

    /// Last, since it leaves a node dead.
    @Test
    @Order(Integer.MAX_VALUE)
    void whenTheLeaderIsKilled_clientsFindTheNext_andHealthSaysThatNoOtherMayFail() {
        int killed = cluster.awaitLeader();
        try (var followed = new FollowedTable(cluster)) {
            followed.awaitProgress();
            cluster.kill(killed);
            followed.awaitProgress();
        }

        whoeverLeads(now -> {
            int follower = now.follower() == killed ? now.other() : now.follower();
            assertThat(seekers.psql(now.leaderLast(), "primary")).isEqualTo(now.leader);
            assertThat(seekers.psql(now.leaderFirst(), "standby")).isEqualTo(follower);
            assertThat(seekers.jdbc(now.leaderLast(), "targetServerType=primary"))
                    .isEqualTo(now.leader);
            assertThat(seekers.behind(seekers.primaryPort())).isEqualTo(now.leader);
            assertThat(seekers.behind(seekers.replicaPort())).isEqualTo(follower);
            assertThat(rows(follower, "table ha.health"))
                    .containsExactly(
                            ("critical|3|2|2|0|n%d|no further failure is survived;"
                                            + " does not answer: n%d")
                                    .formatted(now.leader, killed));
            assertThat(rows(follower, "select name, state from ha.members where ha.can_fail(name)"))
                    .containsExactly("n%d|down".formatted(killed));
            assertThat(
                            rows(
                                    follower,
                                    "select leader, reason from ha.failover_history order by term"))
                    .endsWith("n%d|failover".formatted(now.leader));
        });
    }

    /// Who is what at one moment.
    private record Roles(int leader) {

        int follower() {
            return (leader + 1) % ALL.size();
        }

        int other() {
            return (leader + 2) % ALL.size();
        }

        List<Integer> leaderFirst() {
            return List.of(leader, follower(), other());
        }

        List<Integer> leaderLast() {
            return List.of(follower(), other(), leader);
        }
    }

    private interface Claim {
        void check(Roles now) throws IOException, SQLException;
    }

    private static void whoeverLeads(Claim claim) {
        eventually(() -> claim.check(new Roles(cluster.awaitLeader())));
    }

    /// For what must hold at the first attempt: it gets another only if the leader has changed.
    private static void inOneTerm(Claim claim) {
        while (true) {
            whoeverLeads(now -> rows(now.leader, NOTE));
            long term = term();
            try {
                claim.check(new Roles(cluster.awaitLeader()));
                return;
            } catch (AssertionError | IOException | SQLException e) {
                if (term() == term) {
                    throw new AssertionError(e);
                }
            }
        }
    }

    private static long term() {
        return NodeStatus.of(cluster.endpoint(cluster.awaitLeader()))
                .map(NodeStatus::term)
                .orElse(0L);
    }

    /// What holds until it is closed.
    private interface Meanwhile extends AutoCloseable {
        @Override
        void close() throws SQLException;
    }

    private static Meanwhile paused(int follower) throws SQLException {
        rows(follower, "select pg_wal_replay_pause()");
        return () -> rows(follower, "select pg_wal_replay_resume()");
    }

    private static Meanwhile naming(String standbys) {
        alterSystem("set synchronous_standby_names = '%s'".formatted(standbys));
        return () -> alterSystem("reset synchronous_standby_names");
    }

    private static void alterSystem(String how) {
        whoeverLeads(now -> {
            try (var session = committing(now.leader, "local")) {
                Queries.rows(session, "alter system " + how);
            }
        });
    }

    private static Connection committing(int node, String level) throws SQLException {
        return Queries.connect(cluster.sqlPort(node), Queries.committing(level));
    }

    private static void aroundASwitchover(Claim claim) {
        whoeverLeads(claim);
        switchOver();
        whoeverLeads(claim);
    }

    private static void switchOver() {
        whoeverLeads(now -> {
            var heir = "n" + now.follower();
            assertThat(rows(now.leader, "select ha.switchover('%s')".formatted(heir)))
                    .containsExactly(heir);
        });
    }

    private static List<String> rows(int node, String text) throws SQLException {
        return Queries.rows(cluster.sqlPort(node), text);
    }

    private static Connection routed(int node) throws SQLException {
        return Queries.connect(cluster.sqlPort(node), Queries.ROUTED);
    }

    /// Answers the position of the commit.
    private static String write(String text) throws SQLException {
        try (var session = routed(cluster.awaitLeader())) {
            Queries.rows(session, text);
            return Queries.rows(session, "show ha.last_commit_lsn").getFirst();
        }
    }
}
