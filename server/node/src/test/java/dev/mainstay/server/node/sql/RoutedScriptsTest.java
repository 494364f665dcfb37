package dev.mainstay.server.node.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import dev.mainstay.sql.script.Player;
import dev.mainstay.sql.script.ScratchServer;
import dev.mainstay.sql.script.Script;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Plays the SQL scripts and isolation scenarios of the module `sql` on a follower, in sessions
/// with `ha.route = leader`. The build runs this class a second time with tiny thresholds. Its
/// cluster also serves to count round trips, and to test SQL over gRPC.
@Tag("routed")
class RoutedScriptsTest {

    private static final Path RESOURCES =
            Path.of("../../sql/engine/src/test/resources/dev/mainstay/sql");

    @TempDir static Path folder;
    private static List<Node> nodes;
    private static InProcessNode first;
    private static InProcessNode second;
    private static InetSocketAddress follower;

    @BeforeAll
    static void start() throws Exception {
        first = InProcessNode.configure(folder, "n1", "ha.election_timeout = 3s");
        second = InProcessNode.configure(folder, "n2", "ha.election_timeout = 3s");
        nodes = InProcessNode.found(first, second);
        first.awaitSql("alter system set autovacuum = off", "");
        follower =
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), following().config().listen().sqlPort());
    }

    private static InProcessNode leading() throws IOException {
        return first.health("/primary") == 200 ? first : second;
    }

    private static InProcessNode following() throws IOException {
        return leading().equals(first) ? second : first;
    }

    @AfterAll
    static void stop() throws Exception {
        for (var node : nodes) {
            node.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "scripts/dml/merge.txt",
                "scripts/dml/effects-once.txt",
                "isolation/predicted-locks.txt",
                "isolation/foreign-keys.txt",
                "isolation/order-of-row-locks.txt"
            })
    void answers_areThoseOfPostgres(String file) throws IOException {
        assertPlaysAsRecorded(RESOURCES.resolve(file));
    }

    /// Returns the files whose path matches the regular expression in the system property `script`.
    static List<Path> files() throws IOException {
        var files = new ArrayList<>(Script.find(RESOURCES.resolve("scripts")));
        files.addAll(Script.find(RESOURCES.resolve("isolation")));
        var wanted = Pattern.compile(System.getProperty("script", ""));
        files.removeIf(file -> !wanted.matcher(file.toString()).find());
        return files;
    }

    @ParameterizedTest
    @MethodSource("files")
    @Tag("long")
    void answers_areThoseOfPostgres_inAllFiles(Path file) throws IOException {
        assertPlaysAsRecorded(file);
    }

    private static void assertPlaysAsRecorded(Path file) throws IOException {
        var script = Script.read(file);
        var found = Player.testing(() -> ScratchServer.routed(follower)).play(script);
        assertThat(script.firstDifference(found)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"scripts/dml/merge.txt", "scripts/dml/effects-once.txt"})
    @Tag("usual-thresholds")
    void overGrpc_answersAreTheSame(String file) throws IOException {
        overGrpc_answersAreTheSame_inAllFiles(RESOURCES.resolve(file));
    }

    @ParameterizedTest
    @MethodSource("files")
    @Tag("long")
    @Tag("release")
    @Tag("usual-thresholds")
    void overGrpc_answersAreTheSame_inAllFiles(Path file) throws IOException {
        var leader = leading();
        var sqlPort =
                new InetSocketAddress(follower.getAddress(), leader.config().listen().sqlPort());
        var channel =
                Grpc.newChannelBuilder(leader.address(), InsecureChannelCredentials.create())
                        .build();
        try {
            var script = Script.read(file);
            var player =
                    Player.testing(() ->
                            ScratchServer.routed(sqlPort)
                                    .through(() -> new GrpcSqlSession(channel)));
            assertThat(script.firstDifference(player.play(script))).isEmpty();
        } finally {
            channel.shutdownNow();
        }
    }

    @Nested
    @Tag("usual-thresholds")
    class Sdk extends GrpcSqlCases {
        @Override
        InProcessNode leaderNode() throws IOException {
            return leading();
        }

        @Override
        InProcessNode followerNode() throws IOException {
            return following();
        }
    }

    /// The round trips between the nodes in the steady state.
    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    @Tag("usual-thresholds")
    class RoundTrips {
        private static final String READ = "select v from account where id = ?";
        private static final String UPDATE = "update account set v = v + 1 where id = ?";
        private static final List<String> BEGUN = List.of("begin");
        private static final String SERIAL = "insert into serial_key (v) values (?) returning id";

        @BeforeAll
        void createTables() throws Exception {
            first.sql("create database counted");
            try (var session = connect(leading(), "")) {
                session.run(
                        """
                        create table account (id int primary key, name text unique, v int);
                        insert into account select i, 'a' || i, 0 from generate_series(1, 150) i;
                        create table history (id int, at timestamp);
                        create table serial_key (id serial primary key, v int);
                        create table identity_key (v int, id bigint generated always as identity,
                          primary key (v, id));
                        create table random_key (id uuid primary key default gen_random_uuid(), v int);
                        create table child (id serial primary key, account int references account);
                        create table late_child (a int references account initially deferred,
                          b text references account (name) initially deferred);
                        create table part (id serial, v int, primary key (id, v)) partition by list (v);
                        create table part_1 partition of part for values in (1);
                        create table part_2 partition of part default;
                        insert into part values (-1, 1);
                        create type mood as enum ('sad');
                        create table audited (id int primary key, m mood, at timestamp);
                        insert into audited values (1);
                        create function stamp() returns trigger language plpgsql
                          as 'begin new.at := now(); return new; end';
                        create trigger s before insert or update on audited
                          for each row execute function stamp();
                        create function audit() returns trigger language plpgsql
                          as 'begin insert into serial_key (v) values (new.id); return null; end';
                        create trigger a after insert or update on audited
                          for each row execute function audit();
                        create function pay(a int) returns void language plpgsql
                          as 'begin update account set v = v - 1 where id = a;
                                    update account set v = v + 1 where id = a + 1; end';
                        create procedure pay_first() language sql as 'select pay(1)'\
                        """);
            }
        }

        @AfterAll
        void dropTables() throws SQLException {
            first.sql("alter system reset ha.read_leases");
            first.sql("drop database counted with (force)");
        }

        private static RoundTripCounter connect(InProcessNode node, String options)
                throws SQLException {
            return new RoundTripCounter(nodes, node, options);
        }

        private static void assertTakes(
                RoundTripCounter session, long count, List<String> before, String sql)
                throws Exception {
            assertThat(session.fewest(before, sql, count)).as(sql).isEqualTo(count);
        }

        @Test
        void onTheLeader_aReadTakesNone_andATransactionOne() throws Exception {
            try (var session = connect(leading(), "")) {
                assertTakes(session, 0, List.of(), READ);
                assertTakes(session, 0, List.of("begin", UPDATE), READ);
                assertTakes(session, 1, List.of(), UPDATE);
                assertTakes(session, 1, List.of(), "begin; %s; %s; commit".formatted(READ, UPDATE));
            }
        }

        @ParameterizedTest
        @ValueSource(
                strings = {"&preferQueryMode=simple", "&prepareThreshold=0", "&prepareThreshold=1"})
        void throughAFollower_aStatementOnOneRowTakesOne_andACommitTwo(String protocol)
                throws Exception {
            try (var session = connect(following(), protocol)) {
                assertTakes(session, 0, List.of(), "begin");
                for (var statement : List.of(READ, UPDATE, READ + " for update", SERIAL)) {
                    assertTakes(session, 1, BEGUN, statement);
                }
                assertTakes(session, 0, List.of("begin", READ), "commit");
                assertTakes(session, 2, List.of("begin", UPDATE), "commit");
                assertTakes(session, 3, List.of(), "insert into history values (?)");
            }
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "update account set v = 0 where name = 'a1' returning id",
                    "update account set v = 0 where id = -?",
                    "delete from account where id = ?",
                    READ + " limit 1 for share",
                    "insert into account values (-?, 'new', 0)",
                    "insert into account values (?) on conflict do nothing",
                    "insert into account values (?) on conflict (id) do update set v = 0",
                    "insert into history values (?, now())",
                    "insert into identity_key (v) values (?)",
                    "insert into random_key (v) values (?)",
                    "insert into account values (-1 - floor(random() * 1000))",
                    "insert into child (account) values (?)",
                    "insert into child (account) values (1), (2), (3)",
                    "delete from account where id = 2 * ?",
                    "update account set name = 'new' where id = ?",
                    "update account set id = -id where id = ?",
                    "insert into part (v) values (?)",
                    "update part set v = 2 where id = -1 and v = ?",
                    "merge into account using (select ? i) s on id = i when matched then update"
                            + " set v = 1",
                    "merge into account using (select -? i) s on id = i when not matched then"
                            + " insert values (i)",
                    "insert into audited values (-?)",
                    "update audited set m = 'sad' where id = ?",
                    "select pay(?)",
                    "call pay_first()",
                    "with gone as (delete from account where id = ? returning id)"
                            + " insert into history select id from gone"
                })
        void throughAFollower_otherStatementsOnOneRowTakeOneToo(String statement) throws Exception {
            try (var session = connect(following(), "")) {
                assertTakes(session, 1, BEGUN, statement);
            }
        }

        @Test
        void throughAFollower_executeTakesOne_withAnArgumentOfAUsersType() throws Exception {
            try (var session = connect(following(), "&preferQueryMode=simple")) {
                session.run("prepare q (mood, int) as update audited set m = $1 where id = $2");
                assertTakes(session, 1, BEGUN, "execute q('sad', 2 - 1)");
            }
        }

        @ParameterizedTest
        @ValueSource(strings = {"repeatable read", "serializable"})
        void throughAFollower_aFixedSnapshotTakesNoMore(String level) throws Exception {
            var begin = "begin isolation level " + level;
            try (var session = connect(following(), "")) {
                assertTakes(session, 1, List.of(begin), UPDATE);
                assertTakes(session, 1, List.of(begin), "insert into child values (default, 1)");
                assertTakes(session, 1, List.of(begin, READ), READ);
                assertTakes(session, 1, List.of(begin, READ), UPDATE);
                assertTakes(
                        session, 1, List.of(begin, READ), "insert into child values (default, 1)");
                assertTakes(session, 2, List.of(begin, UPDATE), "commit");
            }
        }

        @Test
        void throughAFollower_aCommitWithAnIdempotencyKeyTakesTwo() throws Exception {
            var key = "select set_config('ha.idempotency_key', gen_random_uuid()::text, true)";
            try (var session = connect(following(), "")) {
                assertTakes(session, 2, List.of("begin", key, UPDATE), "commit");
            }
        }

        @Test
        void throughAFollower_allDeferredForeignKeysTogetherAddOneToACommit() throws Exception {
            var insert =
                    "insert into late_child select i, 'a' || i + 50 from generate_series(1, 40) i";
            try (var session = connect(following(), "")) {
                assertTakes(session, 3, List.of("begin", insert), "commit");
            }
        }

        /// One request proves the snapshot, and one locks the rows.
        @ParameterizedTest
        @ValueSource(
                strings = {
                    "select id from account for update",
                    "select id from account order by v limit 50 for update skip locked",
                    "select id from account order by v offset 40 limit 3 for update",
                    "insert into account select generate_series(101, 200) on conflict do nothing",
                    "insert into account select generate_series(101, 200) on conflict (id) do"
                            + " update set v = 1",
                    "merge into account using generate_series(101, 200) i on id = i when matched"
                            + " then update set v = 1 when not matched then insert values (i)"
                })
        void throughAFollower_manyRowsAreLockedAtOnce(String statement) throws Exception {
            try (var session = connect(following(), "")) {
                assertTakes(session, 2, BEGUN, statement);
            }
        }

        @Test
        void throughAFollower_anUpsertOfManyRowsDrawsAndLocksInBatches() throws Exception {
            try (var session = connect(following(), "")) {
                var upsert =
                        "insert into serial_key (v) select generate_series(1, 1000) on conflict"
                                + " (id) do update set v = 0";
                assertThat(session.fewest(BEGUN, upsert, 30)).isLessThanOrEqualTo(30);
            }
        }

        @Test
        void oneMember_cannotKeepItsOwnReadLeases() {
            assertThatThrownBy(
                            () -> first.sql("select ha.alter_node('n1', 'ha.read_leases', 'all')"))
                    .hasMessageContaining("cannot be set for one member");
        }

        @Test
        @Order(Integer.MAX_VALUE)
        void withLeasesOnAllNodes_aReadThroughAFollowerTakesNone() throws Exception {
            first.sql("alter system set ha.read_leases = 'all'");
            try (var session = connect(following(), "")) {
                assertTakes(session, 0, List.of(), READ);
                assertTakes(session, 0, List.of("begin", UPDATE), READ);
                assertTakes(session, 1, BEGUN, UPDATE);
                assertTakes(session, 1, BEGUN, SERIAL);
                assertTakes(session, 1, BEGUN, "insert into child (account) values (?)");
                assertTakes(session, 2, List.of("begin", UPDATE), "commit");
            }
        }
    }
}
