package dev.mainstay.jepsen.movein;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `mainstay move-in` between a real PostgreSQL and a cluster. `-Dnodes`, and pgbench's `-Dscale`
/// and `-Drate`, set the size. For another version of PostgreSQL, give `-Dpostgres.programs`, and
/// put its pg_dump on the `PATH`.
@Tag("blackbox")
@Tag("long")
@Tag("replication")
class MoveInTest extends MoveServers {
    private static final String BALANCES =
            """
            SELECT (SELECT sum(abalance) FROM pgbench_accounts) UNION ALL
            SELECT (SELECT sum(tbalance) FROM pgbench_tellers) UNION ALL
            SELECT (SELECT sum(bbalance) FROM pgbench_branches) UNION ALL
            SELECT (SELECT sum(delta) FROM pgbench_history)
            """;

    private static final String LEFT_ON_SOURCE =
            "SELECT slot_name FROM pg_replication_slots WHERE database = current_database()"
                    + " UNION ALL SELECT pubname FROM pg_publication WHERE pubname ~ 'move_in'";

    @Test
    @Tag("release")
    void underPgbench_theBalancesAgree_andAClientOfBothSidesLosesNoWrite() throws Exception {
        var move = new Move("bank", "CREATE TABLE probe (id serial PRIMARY KEY)");
        var scale = System.getProperty("scale", "1");
        assertThat(ExternalCommand.run(pgbench("-i", "-s", scale), PATIENCE).exit()).isZero();
        var load =
                new ProcessBuilder(
                                pgbench("-c4", "-T3600", "-R", System.getProperty("rate", "200")))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        var probe =
                new ProbingClient(() ->
                        connect(
                                "127.0.0.1:" + postgres.port(0) + "," + nodes(),
                                "bank",
                                "&targetServerType=primary&hostRecheckSeconds=0"));
        var prober = Thread.ofPlatform().start(probe);
        try {
            var output = move.succeeds("--cut-over");
            System.out.println(output);
            assertThat(output).contains("Comparing the tables").doesNotContain("tables again");
            int before = probe.acknowledged.size();
            Await.until("writes on the target", PATIENCE, () -> probe.acknowledged.size() > before);
        } finally {
            load.destroy();
            prober.interrupt();
            prober.join();
        }

        System.out.printf("the client's longest wait for a commit: %.2f s%n", probe.gapMax / 1e9);
        move.openSourceToRead();
        var balances = move.onSource(BALANCES);
        assertThat(move.onTarget(BALANCES)).isEqualTo(balances).containsOnly(balances.getFirst());
        assertThat(move.onTarget("SELECT count(*) > 0 FROM pgbench_history")).containsExactly("t");
        assertThat(probe.acknowledged).doesNotHaveDuplicates();
        assertThat(move.onTarget("SELECT id FROM probe")).containsAll(probe.acknowledged);
        assertThat(move.onSource(LEFT_ON_SOURCE)).isEmpty();
        assertThatThrownBy(() -> move.onSource("DELETE FROM probe"))
                .hasMessageContaining("read-only");
    }

    private static List<String> pgbench(String... options) {
        var line = new ArrayList<>(List.of("pgbench"));
        line.addAll(List.of(options));
        line.add("postgresql://postgres@127.0.0.1:" + postgres.port(0) + "/bank");
        return line;
    }

    @Test
    void theCheck_namesEveryObstacle_andChangesNothing() throws Exception {
        var move = new Move("obstacles", MoveSchemas.OBSTACLES);
        var objects = "SELECT datname FROM pg_database UNION ALL SELECT rolname FROM pg_roles";
        var before = query(cluster.sqlPort(0), "postgres", objects);

        assertThat(move.fails())
                .contains(
                        "error: extension seg: ",
                        "table public.parts, view public.of_parts",
                        "warning: function public.plain(): calls to_ascii()",
                        "calls seg_size()",
                        "calls pg_read_file()",
                        "warning: policy small on table public.cards: calls ",
                        "error: index public.by_tag: ",
                        "error: column public.docs.shapes: ",
                        "error: table public.keyless: has had updates or deletes",
                        "error: table public.cache: is unlogged",
                        "error: large objects: ",
                        "error: table public.by_mood: is a hash partition by an enum",
                        "error: table public.by_list: is a hash partition by an enum",
                        "calls xml_is_well_formed()")
                .doesNotContain(
                        "secret",
                        "SCRAM",
                        "digest()",
                        "pgp_sym_encrypt",
                        "pg_ls_dir",
                        "earthdistance",
                        "tablefunc");
        assertThat(query(cluster.sqlPort(0), "postgres", objects)).isEqualTo(before);
        assertThat(move.onSource(LEFT_ON_SOURCE)).isEmpty();
    }

    @Test
    void theCheck_warnsOfTextThatTheTargetHashesOtherwise() throws Exception {
        var move =
                new Move(
                        "latin",
                        "TEMPLATE template0 ENCODING LATIN1 LOCALE 'C'",
                        """
                        CREATE TABLE words (n int, word text) PARTITION BY HASH (n);
                        CREATE TABLE by_number PARTITION OF words
                            FOR VALUES WITH (MODULUS 2, REMAINDER 0);
                        CREATE TABLE others PARTITION OF words
                            FOR VALUES WITH (MODULUS 2, REMAINDER 1) PARTITION BY HASH (word);
                        CREATE TABLE by_word PARTITION OF others
                            FOR VALUES WITH (MODULUS 1, REMAINDER 0)
                        """);

        assertThat(move.succeeds("--check"))
                .contains("public.by_word: is a hash partition by text")
                .doesNotContain("public.by_number: is a hash partition");
    }

    @Test
    void hashKeysInAnotherEncoding_areRefused_unlessTheyAreAscii() throws Exception {
        var move =
                new Move(
                        "hashed",
                        "TEMPLATE template0 ENCODING WIN1252 LOCALE 'C'",
                        MoveSchemas.HASHED_TEXT);

        assertThat(move.fails("--check"))
                .contains(
                        "error: table public.w0: is a hash partition with keys that are not ASCII",
                        "error: table public.w1: is a hash partition with keys",
                        "error: table public.e00: is a hash partition with keys",
                        "error: table public.odd: has text that cannot be converted");

        move.onSource(
                """
                DELETE FROM w WHERE note IS NULL; UPDATE e SET j = '["e", "é"]';
                UPDATE odd SET t = '€'; SELECT pg_stat_force_next_flush()
                """);
        move.onSource("SELECT pg_stat_reset()");
        assertThat(move.succeeds("--cut-over")).contains("All checksums agree");
        assertThat(move.onTarget("TABLE odd")).containsExactly("€");
    }

    @Test
    void theCheck_refusesMoneyWithoutTwoDecimals_andBytesThatAreNoText() throws Exception {
        var move =
                new Move(
                        "yen",
                        "TEMPLATE template0 ENCODING SQL_ASCII LOCALE 'C'",
                        """
                        CREATE DOMAIN price AS money; CREATE TABLE prices (p price[]);
                        CREATE TABLE bytes AS SELECT chr(233); CREATE TABLE fine AS SELECT 'é'::text;
                        ALTER DATABASE yen SET lc_monetary = 'ja_JP.UTF-8'
                        """);

        assertThat(move.fails("--check"))
                .contains(
                        "error: table public.prices: has money with 0 decimal places",
                        "error: table public.bytes: has text that cannot be converted")
                .doesNotContain("error: table public.fine");
    }

    @Test
    void aSourceWithLcCtypeC_keepsItsRulesForCase_andATargetWithOthersIsRefused() throws Exception {
        var move =
                new Move(
                        "ascii",
                        "TEMPLATE template0 LOCALE 'C'",
                        """
                        CREATE EXTENSION citext;
                        CREATE TABLE people (name citext PRIMARY KEY,
                            loud text GENERATED ALWAYS AS (upper(name)) STORED,
                            words tsvector GENERATED ALWAYS AS (to_tsvector('simple', name)) STORED);
                        CREATE UNIQUE INDEX ON people (lower(name));
                        INSERT INTO people VALUES ('émile'), ('Émile')
                        """);
        query(cluster.sqlPort(0), "postgres", "CREATE DATABASE ascii");
        assertThat(move.fails("--check"))
                .contains("converts case by LC_CTYPE C.UTF-8, and the source by LC_CTYPE C: ");
        query(cluster.sqlPort(0), "postgres", "DROP DATABASE ascii (FORCE)");

        assertThat(move.succeeds("--cut-over")).doesNotContain("LC_CTYPE");

        assertThat(move.onTarget("SELECT loud || ' ' || words::text FROM people ORDER BY name"))
                .containsExactly("ÉMILE 'Émile':1", "éMILE 'émile':1");
    }

    @Test
    void rolesSettingsSequencesAndViews_arrive_andLeftOutObjectsDoNot() throws Exception {
        var move = new Move("whole", MoveSchemas.WHOLE);
        move.onSource(
                "CREATE UNLOGGED TABLE public.cache AS SELECT 1 AS n; CREATE INDEX ON cache (n)");

        move.succeeds("--cut-over", "--leave-out", "A b.by_key", "--leave-out", "public.cache");

        move.openSourceToRead();
        for (var query :
                List.of(
                        "SELECT rolpassword FROM pg_authid WHERE rolname = 'ann'",
                        "SELECT rolconfig FROM pg_roles WHERE rolname = 'ann'",
                        "SELECT has_table_privilege('ann', '\"it''s\"', 'select')",
                        "SELECT a::text FROM pg_database, unnest(datacl) a WHERE datname = 'whole'"
                                + " ORDER BY 1",
                        "SHOW search_path",
                        "SELECT sum + one() FROM total")) {
            assertThat(move.onTarget(query)).as(query).isEqualTo(move.onSource(query));
        }
        assertThat(move.onTarget("SELECT rolpassword IS NULL FROM pg_authid WHERE oid = 10"))
                .containsExactly("t");
        assertThat(
                        move.onTarget(
                                "INSERT INTO \"it's\" DEFAULT VALUES RETURNING id +"
                                        + " nextval('unused')"))
                .containsExactly("45");
        assertThat(move.onTarget("SELECT relname FROM pg_class WHERE relname ~ '^(cache|by_key)'"))
                .isEmpty();
    }

    @Test
    void aCutOverThatCannotBeMade_leavesTheSourceWritable_andAbortCleansUp() throws Exception {
        var move = new Move("refused", "CREATE TABLE log AS SELECT 1 AS n");
        move.succeeds();
        assertThatThrownBy(() -> move.onTarget("DELETE FROM log"))
                .hasMessageContaining("read-only");

        move.onSource("ALTER TABLE log ALTER n SET NOT NULL");
        assertThat(move.fails("--cut-over")).contains("has changed since the move began");
        move.onSource("ALTER TABLE log ALTER n DROP NOT NULL");
        move.onSource("BEGIN; INSERT INTO log VALUES (5); PREPARE TRANSACTION 'promised'");
        assertThat(move.fails("--cut-over", "--max-pause", "1"))
                .contains("the prepared transaction 'promised' is open")
                .doesNotContain("Stopping the writes");
        move.onSource("ROLLBACK PREPARED 'promised'");
        move.onSource("UPDATE log SET n = 2; SELECT pg_stat_force_next_flush()");
        assertThat(move.fails("--cut-over")).contains("public.log: has had updates or deletes");

        move.succeeds("--abort");
        assertThat(move.onSource(LEFT_ON_SOURCE)).isEmpty();
        assertThat(move.onTarget("DELETE FROM log RETURNING n")).containsExactly("1");
        assertThat(move.onTarget("SELECT subname FROM pg_subscription")).isEmpty();
    }

    @Test
    void tablesThatDiffer_stopTheCutOver_beforeItDisturbsTheSource() throws Exception {
        var move =
                new Move(
                        "stale",
                        """
                        CREATE FUNCTION f(int) RETURNS int IMMUTABLE RETURN $1;
                        CREATE TABLE computed (k int PRIMARY KEY, g int GENERATED ALWAYS AS (f(k)) STORED);
                        INSERT INTO computed VALUES (1); CREATE TABLE keyless AS SELECT 1 AS n;
                        CREATE OR REPLACE FUNCTION f(int) RETURNS int IMMUTABLE RETURN -$1;
                        CREATE TABLE same (n int)
                        """);
        move.succeeds();
        move.onSource("SET track_counts = off; UPDATE keyless SET n = 2");

        try (var writer = move.connectToSource("")) {
            query(writer, "BEGIN; INSERT INTO same VALUES (1)");
            assertThat(move.fails("--cut-over"))
                    .contains("public.computed: is DIFFERENT", "public.keyless: is DIFFERENT")
                    .doesNotContain("public.same", "Stopping the writes");
            query(writer, "COMMIT");
        }
        move.awaitOnTarget("SELECT count(*) = 1 FROM same");

        move.onSource("UPDATE computed SET k = k; TRUNCATE keyless");
        // A command that is killed while it takes the snapshots leaves the subscription so.
        move.onTarget(
                "BEGIN READ WRITE; ALTER SUBSCRIPTION mainstay_move_in SET (upto_lsn = '0/1');"
                        + " COMMIT");
        assertThat(move.succeeds("--cut-over")).contains("All checksums agree");
    }

    @Test
    void whileTheTablesAreCompared_aTruncateIsNoDifference_andALateDifferenceFailsTheMove()
            throws Exception {
        var move =
                new Move(
                        "differs",
                        """
                        CREATE TABLE a AS SELECT '' AS v; CREATE TABLE b AS TABLE a;
                        CREATE TABLE c AS TABLE a
                        """);
        move.succeeds();

        var cutOver = new FutureTask<>(() -> move.fails("--cut-over"));
        try (var holder = connect(nodes(), "differs", "&options=-c+ha.route=leader")) {
            query(holder, "BEGIN READ WRITE; LOCK b; UPDATE b SET v = NULL");
            Thread.startVirtualThread(cutOver);
            move.awaitOnTarget("SELECT true FROM ha.locks WHERE NOT granted");
            move.onSource("SET lock_timeout = '30s'; TRUNCATE a, c; INSERT INTO c VALUES ('new')");
            move.awaitOnTarget("SELECT v = 'new' FROM c");
            query(holder, "COMMIT");
        }

        assertThat(cutOver.get())
                .contains(
                        "public.c: 1 rows, equal", "public.b: DIFFERENT", "ALLOW_CONNECTIONS true");
        move.openSourceToRead();
        assertThat(move.onSource(LEFT_ON_SOURCE)).isEmpty();
    }

    @Test
    void aFinishedMove_closesTheSourceToEverybody_andSaysHowToOpenIt() throws Exception {
        var move =
                new Move(
                        "closed",
                        """
                        CREATE TABLE t (id serial PRIMARY KEY);
                        ALTER ROLE postgres IN DATABASE closed SET default_transaction_read_only = off
                        """);
        move.succeeds();
        String output;
        try (var idle = move.connectToSource("&ApplicationName=mainstay+move-in");
                var writer = move.connectToSource("");
                var replicator =
                        move.connectToSource("&replication=database&assumeMinServerVersion=10")) {
            query(writer, "BEGIN; INSERT INTO t DEFAULT VALUES");

            output = move.succeeds("--cut-over");

            for (var session : List.of(idle, writer, replicator)) {
                assertThatThrownBy(() -> query(session, "SELECT nextval('t_id_seq'); COMMIT"))
                        .isInstanceOf(SQLException.class);
            }
        }
        assertThat(move.onTarget("INSERT INTO t DEFAULT VALUES RETURNING id")).containsExactly("2");
        assertThat(move.fails("--cut-over")).contains("is closed", "ALLOW_CONNECTIONS true");
        assertThat(move.succeeds("--abort")).contains("is closed");
        assertThatThrownBy(() -> move.onSource("BEGIN READ WRITE; TRUNCATE t; COMMIT"))
                .hasMessageContaining("not currently accepting connections");

        var opening = output.lines().filter(line -> line.contains("ALTER DATABASE")).toList();
        query(postgres.port(0), "postgres", opening.getLast());
        move.onSource("ALTER ROLE postgres IN DATABASE closed RESET ALL");
        assertThat(move.onSource("INSERT INTO t VALUES (7) RETURNING id")).containsExactly("7");
    }

    @Test
    void aPauseThatFailsOrIsInterrupted_endsWithAnOpenSource() throws Exception {
        var move = new Move("paused", "CREATE TABLE t (id serial PRIMARY KEY)");
        var insert = "INSERT INTO t DEFAULT VALUES";
        // This login is admitted, but no view of sessions shows it yet. Each pause waits for it.
        var login =
                Thread.startVirtualThread(() ->
                        assertThatThrownBy(() ->
                                move.connectToSource("&options=-c+post_auth_delay=2000").close()));
        var logins = " FROM pg_locks JOIN pg_database d ON d.oid = objid WHERE datname = 'paused'";
        awaitOnServer("SELECT count(*) > 0" + logins);
        var isClosed = "SELECT NOT datallowconn FROM pg_database WHERE datname = 'paused'";

        assertThat(move.fails("--cut-over", "--max-pause", "3"))
                .contains("is still logging in", "takes writes again");
        move.onSource(insert);

        var interrupted = move.start("--cut-over", "--max-pause", "600");
        awaitOnServer(isClosed);
        assertThat(move.fails("--abort")).contains("another mainstay move-in is running");
        interrupted.destroy();
        interrupted.waitFor();
        move.onSource(insert);

        var killed = move.start("--cut-over", "--max-pause", "600");
        awaitOnServer(isClosed);
        killed.destroyForcibly().waitFor();
        query(postgres.port(0), "postgres", "SELECT pg_terminate_backend(pid)" + logins);
        login.join();
        assertThat(move.succeeds("--cut-over")).contains("takes writes again", "t: 2 rows, equal");
    }

    @Test
    void aRunThatEndedAfterTheSwitch_isCleanedUp_withoutOpeningTheSource() throws Exception {
        var move = new Move("switched", "CREATE TABLE t (id int PRIMARY KEY)");
        move.succeeds();
        var state = move.onTarget("SHOW move_in.state").getFirst().replace("copying", "switched");
        query(postgres.port(0), "postgres", "ALTER DATABASE switched ALLOW_CONNECTIONS false");
        move.onTarget(
                "BEGIN READ WRITE; ALTER DATABASE switched SET move_in.state = '"
                        + state
                        + "'; COMMIT");

        assertThat(move.fails()).contains("an earlier run made the cut-over", "is closed");

        assertThatThrownBy(() -> move.onSource("TABLE t")).hasMessageContaining("not currently");
        assertThat(query(postgres.port(0), "postgres", "SELECT database FROM pg_replication_slots"))
                .doesNotContain("switched");
    }

    @Test
    void anOwnerWhoIsNoSuperuser_endsTheSessionsOfOthers_orNamesThem() throws Exception {
        var move =
                new Move(
                        "owned",
                        """
                        CREATE ROLE mover LOGIN REPLICATION IN ROLE pg_signal_backend;
                        CREATE ROLE clerk LOGIN; ALTER DATABASE owned OWNER TO mover;
                        CREATE SEQUENCE hidden; SET ROLE mover; CREATE TABLE t AS SELECT 1 AS n;
                        ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY
                        """);
        move.user = "mover";
        assertThat(move.fails("--check"))
                .contains(
                        "public.t: role mover needs BYPASSRLS", "hidden: role mover needs SELECT");
        move.onSource("ALTER ROLE mover BYPASSRLS; GRANT SELECT ON hidden TO mover");

        try (var clerk = move.connectToSource("&user=clerk")) {
            try (var _ = move.connectToSource("")) {
                assertThat(move.fails("--cut-over", "--max-pause", "1"))
                        .contains("only a superuser can end the session");
            }
            assertThat(query(clerk, "SELECT current_user")).containsExactly("clerk");

            assertThat(move.succeeds("--cut-over")).contains("public.t: 1 rows, equal");

            assertThatThrownBy(() -> query(clerk, "SELECT 1")).isInstanceOf(SQLException.class);
        }
        // The other tests' roles may have arrived without their passwords, and must agree.
        var passwords =
                "SELECT format('ALTER ROLE %I PASSWORD %L;', rolname, rolpassword) FROM pg_authid"
                        + " WHERE oid >= 16384";
        move.onTarget(String.join("", query(postgres.port(0), "postgres", passwords)));
    }

    @Test
    void rowsThatBreakTheirConstraints_andUnusualIdentities_move_whileTheSourceTakesUpdates()
            throws Exception {
        var move = new Move("awkward", MoveSchemas.AWKWARD_SCHEMA);
        move.succeeds();

        move.onSource(
                """
                UPDATE old_rows SET n = 5 WHERE id = 1; UPDATE doubled SET n = n + 1;
                UPDATE computed_key SET n = n + 10; UPDATE shifted SET id = id + 1;
                UPDATE documents SET n = 2 WHERE j::text = '[ 1]'; INSERT INTO appended VALUES (2);
                INSERT INTO named VALUES ('B'); TRUNCATE shop CASCADE; INSERT INTO shop VALUES (2);
                INSERT INTO sale VALUES (1, 2), (2, 2); UPDATE sale SET id = 11 WHERE id = 1
                """);

        assertThat(move.succeeds("--cut-over")).contains("All checksums agree");
        move.openSourceToRead();
        var checks =
                "SELECT conname || ' ' || convalidated FROM pg_constraint"
                        + " WHERE contype IN ('c', 'f') AND conname ~ '^(old|small)' ORDER BY 1";
        assertThat(move.onTarget(checks)).hasSize(5).isEqualTo(move.onSource(checks));
        assertThatThrownBy(() -> move.onTarget("UPDATE old_rows SET n = n"))
                .hasMessageContaining("violates check constraint");
    }

    @Test
    void aTableThatIsCreatedAgainOrLosesItsIdentity_stopsTheMove_butNotTheSource()
            throws Exception {
        var create = "CREATE TABLE again (id int PRIMARY KEY);";
        var move = new Move("altered", create + "CREATE TABLE keyed (id int PRIMARY KEY)");
        move.succeeds();

        move.onSource("DROP TABLE again; " + create + "INSERT INTO again VALUES (1)");
        assertThat(move.fails("--cut-over")).contains("public.again: is not replicated");
        move.onSource("ALTER TABLE keyed DROP CONSTRAINT keyed_pkey");
        assertThat(move.fails()).contains("public.keyed: has lost its replica identity");

        move.onSource("UPDATE keyed SET id = 2");
        move.succeeds("--abort");
    }

    @Test
    void whileTheMoveWaitsForATable_itKeepsNoOtherLocked() throws Exception {
        var move =
                new Move(
                        "locked",
                        "CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (LIKE a INCLUDING"
                                + " ALL)");
        Process running;
        try (var holder = move.connectToSource("")) {
            query(holder, "BEGIN; LOCK b IN SHARE UPDATE EXCLUSIVE MODE; SAVEPOINT s; LOCK b");
            running = move.start("--cut-over");
            // First pg_dump waits, and then the publication.
            for (var mode : List.of("AccessShareLock", "ShareUpdateExclusiveLock")) {
                awaitOnServer(
                        "SELECT true FROM pg_locks WHERE NOT granted AND mode = '" + mode + "'");
                move.onSource("SET lock_timeout = '30s'; TRUNCATE a");
                query(holder, "ROLLBACK TO s");
            }
        }
        assertThat(running.waitFor()).isZero();
    }
}
