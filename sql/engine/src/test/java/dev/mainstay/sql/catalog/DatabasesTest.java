package dev.mainstay.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.maintenance.IndexUpgrade;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.session.startup.InternalSession;
import dev.mainstay.sql.session.startup.SessionStartup;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What takes sessions in several databases. The statements of one session are in
/// `scripts/ddl/databases.txt`.
class DatabasesTest {

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);

    /// A second node, whose sessions the first does not see, like a member that does not answer.
    private final MemoryServer silent = MemoryServer.over(transactions).node(1).start();

    private final TextClient client = new TextClient();
    private final List<Session> open = new ArrayList<>();
    private final Session postgres = connect("postgres");

    private Session connect(String name) {
        return connect(server, name, "postgres");
    }

    private Session connect(MemoryServer node, String name, String user) {
        var role = Objects.requireNonNull(node.sessions().currentCatalog().role(user));
        var session = node.sessions().open(new Login(user, role.isSuperuser(), name), client);
        open.add(session);
        new SessionStartup(session).begin(role, Map.of());
        return session;
    }

    private void leave(Session session) {
        open.remove(session);
        session.close();
    }

    /// Returns the first line of the answer, which must be no error.
    private String ask(Session session, String sql) {
        var answer = client.ask(session, sql);
        assertThat(answer).doesNotContain("! ");
        return answer.lines().findFirst().orElseThrow();
    }

    /// Creates the database `a` by a script, and `b` as its copy.
    private List<Session> twins(String script) {
        ask(postgres, "create database a");
        var original = connect("a");
        ask(original, script);
        leave(original);
        ask(postgres, "create database b template a");
        return List.of(connect("a"), connect("b"));
    }

    private long storedKeys(char first) {
        try (var view = transactions.store().open();
                var keys =
                        view.records(
                                new byte[] {(byte) first},
                                new byte[] {(byte) (first + 1)},
                                false)) {
            long count = 0;
            while (keys.next()) {
                count += first == 't' || keys.key()[1] == 'z' || keys.key()[1] == 'N' ? 1 : 0;
            }
            return count;
        }
    }

    @AfterEach
    void close() {
        open.forEach(Session::close);
        server.close();
        silent.close();
    }

    @Test
    void databases_shareRoles_butNoOtherObjects() {
        ask(postgres, "create database shop");
        var shop = connect("shop");
        ask(postgres, "create schema s; create table t as select 1 a; create extension pgcrypto");
        ask(shop, "create schema s; create table t as select 'x' a; create role ann");
        ask(shop, "drop schema s; comment on schema public is 'of shop'");

        assertThat(ask(shop, "select shop.public.t.a, current_database() from shop.public.t"))
                .isEqualTo("x|shop");
        assertThat(client.ask(shop, "table postgres.public.t")).startsWith("! 0A000");
        assertThat(client.ask(shop, "select digest('a', 'md5')")).startsWith("! 42883");
        assertThat(
                        ask(
                                postgres,
                                "select a, 's'::regnamespace, 'ann'::regrole, obj_description(2200)"
                                        + " from t"))
                .isEqualTo("1|s|ann|standard public schema");
    }

    @Test
    void aCopy_hasTheTemplatesData_andThenGoesItsOwnWay() {
        var twins =
                twins(
                        """
                        drop schema public; create schema public;
                        create type mood as enum ('sad', 'ok');
                        create function twice(int) returns int immutable return $1 * 2;
                        create table t (id serial primary key, m mood, s text unique, big text);
                        create index on t (twice(id));
                        create table heap (a int);
                        insert into t (m, s) select 'ok', 's' || i from generate_series(1, 50) i;
                        update t set big = repeat(md5(s), 5000) where id = 7;
                        insert into heap values (1), (2);
                        create view v as select count(*), max(length(big)) from t where m = 'ok';
                        analyze
                        """);
        var a = twins.getFirst();
        var b = twins.getLast();

        assertThat(ask(b, "insert into t (m) values ('ok') returning id")).isEqualTo("51");
        assertThat(client.ask(b, "insert into t (s) values ('s3')")).startsWith("! 23505");
        ask(b, "insert into heap values (3)");
        ask(a, "delete from t where id > 5; alter table heap alter a type text");
        assertThat(ask(a, "table v")).isEqualTo("5|");
        leave(a);
        ask(postgres, "drop database a");
        new RetainedRanges(transactions).release(Long.MAX_VALUE, 0, 0);
        while (transactions.deleteGarbage()) {}

        assertThat(ask(b, "table v")).isEqualTo("51|160000");
        assertThat(ask(b, "select sum(a) from heap")).isEqualTo("6");
        ask(b, "set enable_seqscan = off");
        assertThat(ask(b, "select s from t where twice(id) = 18")).isEqualTo("s9");
        assertThat(ask(b, "select count(*) from pg_namespace where oid = 2200")).isEqualTo("0");
    }

    @Test
    void copies_shareNoLocksPlansCountersOrKeys() {
        var twins = twins("create table t (a int)");
        var a = twins.getFirst();
        var b = twins.getLast();
        var once = "begin; set local ha.idempotency_key = 'k'; insert into t values (%d); commit";
        ask(a, once.formatted(1));
        ask(b, once.formatted(2));
        ask(b, "insert into t values (3)");

        assertThat(ask(a, "select sum(a) from t")).isEqualTo("1");
        assertThat(ask(b, "select sum(a) from t")).isEqualTo("5");
        assertThat(ask(a, "select n_tup_ins from pg_stat_user_tables where relname = 't'"))
                .isEqualTo("1");
        ask(a, "begin; lock t; select pg_advisory_lock(1)");
        ask(b, "begin; lock t nowait");
        assertThat(ask(b, "select pg_try_advisory_lock(1)")).isEqualTo("t");
        assertThat(
                        ask(
                                postgres,
                                "select string_agg(datname, '' order by datname) from pg_locks l"
                                        + " join pg_database d on d.oid = l.database"
                                        + " where mode like '%Exclusive%'"))
                .isEqualTo("aabb");
    }

    @Test
    void changesNotificationsAndStatistics_stayInTheirDatabase() {
        var twins = twins("create table t (a int)");
        var a = twins.getFirst();
        var b = twins.getLast();
        var lsn = ask(a, "select pg_current_wal_lsn()");
        ask(a, "listen c");
        ask(b, "listen c");

        ask(b, "insert into t select generate_series(1, 100); notify c");
        ask(a, "drop table t");
        server.engine()
                .autoAnalyze(server.sessions(), server.catalogs())
                .run((_, e) -> {
                    throw e;
                });

        assertThat(a.context().inbox.poll()).isNull();
        assertThat(b.context().inbox.poll()).isNotNull();
        var changes =
                "select count(*), min(operation) from ha.changes('"
                        + lsn
                        + "') where operation in ('INSERT', 'DROP')";
        assertThat(ask(a, changes)).isEqualTo("1|DROP");
        assertThat(ask(b, changes)).isEqualTo("100|INSERT");
        assertThat(ask(b, "select reltuples from pg_class where relname = 't'")).isEqualTo("100");
    }

    @Test
    void backgroundJobs_loadAnEvictedCatalog_onlyIfItsDatabaseHasChanged() {
        ask(postgres, "create database a");
        var a = connect("a");
        ask(a, "create extension pg_stat_statements");
        ask(a, "create table t (i int)");
        var analyze = server.engine().autoAnalyze(server.sessions(), server.catalogs());
        var upgrade = new IndexUpgrade(server.sessions().transactions(), server.sessions());
        Runnable analyzing =
                () ->
                        analyze.run((_, e) -> {
                            throw e;
                        });
        Runnable upgrading = () -> assertThat(upgrade.isNeeded()).isFalse();
        assertThat(List.of(analyzing, upgrading)).allMatch(this::loadsEvictedCatalog);

        ask(postgres, "create table elsewhere ()");
        assertThat(List.of(analyzing, upgrading)).noneMatch(this::loadsEvictedCatalog);

        ask(a, "create table u ()");
        assertThat(List.of(analyzing, upgrading)).allMatch(this::loadsEvictedCatalog);

        ask(a, "insert into t select generate_series(1, 100)");
        assertThat(loadsEvictedCatalog(analyzing)).isTrue();
        assertThat(ask(a, "select reltuples from pg_class where relname = 't'")).isEqualTo("100");
    }

    /// Evicts all catalogs and runs a job. Only a loaded catalog can track statements.
    private boolean loadsEvictedCatalog(Runnable job) {
        server.catalogs().retain(_ -> false);
        job.run();
        return server.catalogs().tracksStatements();
    }

    @Test
    void aDroppedDatabase_leavesNothing_andRefusesASessionThatWasMissed() {
        ask(postgres, "create database a");
        var missed = connect(silent, "a", "postgres");
        ask(missed, "create table t (id serial unique, v text)");
        ask(missed, "insert into t (v) values (repeat(md5('a'), 1000)); analyze t");
        ask(missed, "revoke all on schema public from public");

        ask(postgres, "drop database a");
        new RetainedRanges(transactions).release(Long.MAX_VALUE, 0, 0);
        while (transactions.deleteGarbage()) {}

        assertThat(storedKeys('c') + storedKeys('t')).isZero();
        ask(postgres, "create database a");
        assertThat(client.ask(missed, "insert into t (v) values ('x')")).startsWith("! 57P04");
        assertThat(client.ask(missed, "create table u ()")).startsWith("! 57P04");
    }

    @Test
    void dropDatabase_waitsForTheTransactionOfASessionThatWasMissed() {
        ask(postgres, "create database a");
        ask(postgres, "set lock_timeout = 1");
        var missed = connect(silent, "a", "postgres");
        ask(missed, "create table t (a int)");

        for (var work : List.of("insert into t values (1)", "create schema s")) {
            ask(missed, "begin; " + work);
            assertThat(client.ask(postgres, "drop database a")).startsWith("! 55P03");
            ask(missed, "commit");
        }
    }

    @Test
    void theOwner_mayCreate_andOthersNeedConnect() {
        ask(postgres, "create role ann login; create role bob login");
        ask(postgres, "create database a owner ann connection limit 1");
        ask(postgres, "alter database a set work_mem = '7MB'");
        var ann = connect(server, "a", "ann");

        ask(ann, "create table t (); revoke connect on database a from public");

        assertThat(ask(ann, "show work_mem")).isEqualTo("7MB");
        assertThatThrownBy(() -> connect(server, "a", "bob")).hasMessageContaining("permission");
        assertThatThrownBy(() -> connect(server, "a", "ann")).hasMessageContaining("too many");
        ask(postgres, "alter database a owner to bob");
        assertThat(client.ask(ann, "create table u ()")).startsWith("! 42501");
        assertThat(client.ask(postgres, "drop role ann")).startsWith("! 2BP01");
    }

    @Test
    void theOwnersSettings_doNotReachTheNodesOwnSessions() {
        ask(postgres, "create role ann login; alter database postgres owner to ann");
        var ann = connect(server, "postgres", "ann");
        ask(ann, "create view pg_class as select 'of ann' relname");
        ask(ann, "alter database postgres set search_path = public, pg_catalog");
        ask(ann, "alter database postgres set default_transaction_read_only = on");

        var answers = new TextClient();
        try (var internal = new InternalSession(server.sessions(), answers, Map.of())) {
            internal.query("select count(*) from pg_class where relname = 'of ann'");
            internal.query("create role bob");
        }

        assertThat(answers.text()).isEqualTo("0\nSELECT 1\nCREATE ROLE\n");
    }

    @Test
    void aSessionThatARenameHasMissed_isTerminated() {
        ask(postgres, "create database a");
        var missed = new TextClient();
        open.add(silent.sessions().open(new Login("postgres", true, "a"), missed));
        silent.sessions().runWatchdog();
        assertThat(missed.isTerminated).isFalse();

        ask(postgres, "alter database a rename to b");
        silent.sessions().runWatchdog();

        assertThat(missed.isTerminated).isTrue();
    }

    @Test
    void theFirstDatabase_canBeReplaced() {
        ask(postgres, "create table t as select 1 a; create role ann");
        leave(postgres);
        var other = connect("template1");

        ask(other, "create table inherited (); alter database postgres rename to old");
        ask(other, "create database postgres");
        var old = connect("old");
        assertThat(ask(old, "table t")).isEqualTo("1");
        leave(old);
        ask(other, "drop database old");

        assertThat(
                        ask(
                                connect("postgres"),
                                "select to_regclass('t'), 'inherited'::regclass, 'ann'::regrole"))
                .isEqualTo("|inherited|ann");
    }
}
