package dev.mainstay.jepsen.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.cluster.link.LinkTable;
import dev.mainstay.jepsen.cluster.link.Relays;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One node subscribes to a PostgreSQL. Each test has a database of its own on both sides.
@Tag("blackbox")
@Tag("replication")
@Needs("postgres")
class SubscriptionTest {
    private static final String TABLES =
            """
            create type mood as enum ('sad', 'glad');
            create type pair as (m mood, n int);
            create domain positive as int not null check (value > 0);
            create schema "A b";
            create table "A b"."it's ""so\"\"" ("K" int primary key, t text, d date, i
                interval, f float8, m mood[], p pair, o positive, b bytea, z timestamptz, u
                int unique deferrable);
            create table whole (a int, j json, n numeric); create index on whole (a);
            create table bare (a int, j json);
            create table large (k int not null, v text, n int);
            create unique index by_k on large (k);
            alter table large replica identity using index by_k;
            create table parent (k int primary key);
            create table child (k int primary key references parent on delete cascade)\
            """;

    private static final String ODD = "\"A b\".\"it's \"\"so\"\"\"";

    /// Adds rows to all of [#TABLES], with keys from the format's argument on.
    private static final String FILL =
            """
            insert into %s select g, E'é€\\t\\\\.\\n', '2020-03-04', '-1 day -2 hours',
                0.1::float8 + 0.2, '{sad,glad}', '(glad,1)', 1, '\\x00ff', now(), g from
                generate_series(%%1$d, %%1$d + 2) g;
            insert into whole values (1, '{}', 1.0), (1, '{}', 1.00), (1, '{}', 1.00),
                (null, null, null);
            insert into bare values (1, '[]'), (1, '[]'), (null, null);
            insert into large select %%1$d, string_agg(md5(g::text), ''), 0 from
                generate_series(1, 3000) g;
            insert into parent values (%%1$d); insert into child values (%%1$d)\
            """
                    .formatted(ODD);

    private static PostgresServers postgres;
    private static MainstayCluster cluster;
    private static int databases;

    private SqlEndpoint source;
    private SqlEndpoint target;
    private String name;

    @BeforeAll
    static void start() throws IOException {
        postgres =
                PostgresServers.start(
                        0,
                        "wal_level=logical",
                        "fsync=off",
                        "logical_decoding_work_mem=64kB",
                        "max_replication_slots=30",
                        "max_wal_senders=30");
        cluster = MainstayCluster.startCalm(1);
        new SqlEndpoint(cluster.sqlPort(0), "postgres")
                .run("alter system set wal_retrieve_retry_interval = '300ms'");
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = postgres;
                var _ = cluster) {
            assertThat(cluster.journals()).doesNotContain("sesame");
        }
    }

    @BeforeEach
    void createDatabases() {
        name = "s" + ++databases;
        new SqlEndpoint(postgres.port(0), "postgres")
                .run("create database " + name + " template template0 encoding LATIN9 locale 'C'");
        new SqlEndpoint(cluster.sqlPort(0), "postgres").run("create database " + name);
        source = new SqlEndpoint(postgres.port(0), name);
        target = new SqlEndpoint(cluster.sqlPort(0), name);
        source.run(
                """
                alter database %1$s set DateStyle = 'SQL, DMY';
                alter database %1$s set IntervalStyle = sql_standard;
                alter database %1$s set extra_float_digits = -3;
                create table marker (n int primary key); insert into marker values (0)\
                """
                        .formatted(name));
        target.run("create table marker (n int primary key)");
    }

    private void onBoth(String statements) {
        source.run(statements);
        target.run(statements);
    }

    private void subscribe(String options) {
        source.run("create publication \"all tables\" for all tables");
        subscribeTo("\"all tables\"", options);
    }

    private void subscribeTo(String publications, String options) {
        target.run(
                "create subscription %s connection '%s password=sesame' publication %s with (%s)"
                        .formatted(name, source.connInfo(), publications, options));
        target.await(
                "select tables_to_copy from ha.subscriptions where name = '" + name + "'", "0");
    }

    /// Waits until the subscriber has all that the publisher has committed.
    private void catchUp() {
        target.await("table marker", source.value("update marker set n = n + 1 returning n"));
    }

    private void assertSame(String... queries) {
        catchUp();
        for (var query : queries) {
            assertThat(target.run(query))
                    .as(query)
                    .containsExactlyInAnyOrderElementsOf(source.run(query));
        }
    }

    private String awaitError(String part) {
        var query = "select error from ha.subscriptions where name = '" + name + "'";
        target.await("select position('%s' in error) > 0 from (%s) e".formatted(part, query), "t");
        return target.value(query);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"streaming = false", "streaming"})
    @Tag("release")
    void uptoLsn_stopsBetweenTwoTransactions_andLosesNone(String options) {
        onBoth("create table t (k int primary key)");
        subscribe(options);
        var alter = "alter subscription " + name;
        target.run(alter + " disable");
        source.run("insert into t values (0)");
        var lsn = source.value("select pg_current_wal_lsn()");
        source.run("insert into t select generate_series(1, 2000)");

        target.run(alter + " set (upto_lsn = '" + lsn + "'); " + alter + " enable");

        target.await("select state from ha.subscriptions where name = '" + name + "'", "disabled");
        assertThat(target.run("table t")).containsExactly("0");
        target.run(alter + " set (upto_lsn = none); " + alter + " enable");
        assertSame("select count(*) from t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"binary = false", "binary, streaming"})
    void tablesAreCopied_andThenFollowEveryKindOfChange(String options) {
        onBoth(TABLES);
        source.run(
                "alter table whole replica identity full; alter table bare replica identity full");
        source.run(FILL.formatted(1));
        subscribe(options);
        String[] all = {
            "table " + ODD,
            "table whole",
            "table bare",
            "select k, md5(v), n from large",
            "table parent",
            "table child"
        };
        assertSame(all);

        source.run(FILL.formatted(11));
        source.run(
                """
                update %1$s set u = 3 - u where u < 3; update %1$s set "K" = 7 where "K" = 3;
                delete from %1$s where "K" = 12;
                delete from whole where ctid = (select max(ctid) from whole where n::text = '1.00');
                update whole set a = 2 where ctid = (select max(ctid) from whole where a is null);
                update bare set a = 5 where ctid = (select max(ctid) from bare where a = 1);
                delete from bare where a is null;
                update large set n = 1; update large set k = 2 where k = 1;
                delete from parent where k = 1\
                """
                        .formatted(ODD));
        source.run(
                """
                begin; insert into parent select generate_series(100, 3000);
                savepoint a; insert into parent select generate_series(4000, 7000);
                savepoint b; delete from parent; rollback to a;
                insert into parent values (8000); commit;
                begin; delete from parent; rollback\
                """);
        assertSame(all);

        source.run(
                "insert into parent values (9); truncate parent, child; insert into parent values"
                        + " (9)");
        assertSame(all);
        target.run("drop subscription " + name);
        assertThat(
                        source.run(
                                "select from pg_replication_slots where database ="
                                        + " current_database()"))
                .isEmpty();
    }

    @Test
    void localTablesMayDiffer_andOnlyReplicaRowTriggersFire() {
        source.run(
                "create table t (id int primary key, n int, s text, twice int generated always as"
                        + " (n * 2) stored); insert into t values (1, 1, '1')");
        target.run(
                """
                create table t (s int, extra text default 'here', id bigint generated always as
                    identity primary key, n numeric(5, 1),
                                twice numeric generated always as (n * 3) stored);
                create table nothing (n int primary key);
                alter table t add foreign key (s) references nothing;
                create table fired (what text);
                create function note() returns trigger language plpgsql as $$ begin insert into
                    public.fired values (tg_name || ' ' || tg_op); return null; end $$;
                create trigger ordinary after insert or update or delete on t for each row
                    execute function note();
                create trigger replica after insert or update or delete on t for each row
                    execute function note();
                create trigger whole after update or delete on t for each statement execute
                    function note();
                alter table t enable replica trigger replica, enable always trigger whole\
                """);
        subscribe("binary");
        catchUp();
        source.run(
                "insert into t values (2, 2, '2'), (3, 3, '3'), (5, 5, '5'); update t set id = 4, n"
                        + " = 4 where id = 2; delete from t where id = 3");
        catchUp();
        assertThat(target.run("table t"))
                .containsExactly("1|here|1|1.0|3.0", "2|here|4|4.0|12.0", "5|here|5|5.0|15.0");
        assertThat(target.run("select what, count(*) from fired group by 1 order by 1"))
                .containsExactly("replica DELETE|1", "replica INSERT|4", "replica UPDATE|1");

        target.run("delete from t where id = 5; alter table t drop extra, add later int default 7");
        source.run(
                "update t set n = 6 where id = 5; delete from t where id = 5; insert into t values"
                        + " (6, 6, '6')");
        catchUp();
        assertThat(target.run("select id, later from t")).containsExactly("1|7", "4|7", "6|7");
    }

    @Test
    void aFailingTransaction_isNamedForSkip_afterThoseBeforeItAreApplied() {
        onBoth("create table t (k int primary key)");
        subscribe("disable_on_error");
        catchUp();
        target.run("alter subscription " + name + " disable");
        target.run("insert into t values (4)");
        source.run(
                "begin; insert into t values (1); commit; begin; insert into t values (2); commit;"
                    + " begin; insert into t values (3), (4); commit; insert into t values (5)");
        target.run("alter subscription " + name + " enable");

        var error = awaitError("duplicate key");
        target.await("select subenabled from pg_subscription where subname = '" + name + "'", "f");
        assertThat(target.run("table t")).containsExactly("1", "2", "4");
        assertThat(target.value("select detail from ha.health")).contains(name + "\" fails");
        assertThat(
                        target.run(
                                "select apply_error_count, sync_error_count from"
                                        + " pg_stat_subscription_stats where subname = '"
                                        + name
                                        + "'"))
                .containsExactly("1|0");

        target.run(
                "alter subscription %s skip (lsn = '%s')"
                        .formatted(name, error.substring(error.lastIndexOf(' ') + 1)));
        target.run("alter subscription " + name + " enable");
        catchUp();
        assertThat(target.run("table t")).containsExactly("1", "2", "4", "5");
        target.await(
                "select state, subskiplsn from ha.subscriptions join pg_subscription on subname ="
                        + " name where name = '"
                        + name
                        + "'",
                "streaming|0/0");
    }

    @Test
    @Tag("long")
    void refresh_copiesNewTablesWithTheirFilters_andOneThatFailsStopsNoOther() {
        onBoth("create table a (k int primary key, v text); create table b (k int primary key)");
        source.run(
                """
                insert into a select g, 'v' from generate_series(1, 9) g; insert into b values (1);
                create publication first for table marker;
                create publication low for table a (k) where (k < 3), b;
                create publication high for table a (k) where (k > 8)\
                """);
        target.run("insert into b values (1)");
        subscribeTo("first", "enabled");
        catchUp();
        target.run("alter subscription " + name + " add publication low, high");
        awaitError("duplicate key");
        source.run(
                "insert into a values (0, 'v'), (10, 'v'); delete from a where k = 5; insert into b"
                        + " values (2)");
        catchUp();
        assertThat(target.run("table a")).containsExactly("0|∅", "1|∅", "2|∅", "9|∅", "10|∅");

        target.run("delete from b");
        target.await("select string_agg(srsubstate::text, '') from pg_subscription_rel", "rrr");
        assertSame("table b");
        target.run("alter subscription " + name + " drop publication low, high");
        assertThat(target.run("select srrelid::regclass from pg_subscription_rel"))
                .containsExactly("marker");
    }

    @Test
    @Tag("long")
    void theSlotFollowsOtherTables_butOneThatIsAheadOrMissingIsAnError() {
        source.run("create table other (n int); create publication p for table marker");
        subscribeTo("p", "enabled");
        catchUp();
        source.run("insert into other values (1)");
        var slot = " from pg_replication_slots where slot_name = '" + name + "'";
        source.await(
                "select confirmed_flush_lsn >= '"
                        + source.value("select pg_current_wal_insert_lsn()")
                        + "'"
                        + slot,
                "t");

        target.run("alter subscription " + name + " disable");
        source.await("select active" + slot, "f");
        source.run("update marker set n = -1");
        source.run("select pg_replication_slot_advance('" + name + "', pg_current_wal_lsn())");
        target.run("alter subscription " + name + " enable");
        awaitError("has the changes only up to");

        source.run("select pg_drop_replication_slot('" + name + "')");
        awaitError("does not exist on the publisher");
        assertThat(target.answer("drop subscription " + name).error().get('H'))
                .contains("slot_name = NONE");
    }

    @Test
    @Tag("long")
    void aWorkerThatWaitsForALock_keepsAnsweringThePublisher() throws IOException {
        onBoth("create table t (k int primary key, v text)");
        source.run("alter database " + name + " set wal_sender_timeout = '4s'");
        subscribe("enabled");
        catchUp();
        var sender = "from pg_stat_replication where application_name = '" + name + "'";
        var pid = source.value("select pid " + sender);
        try (var holder = target.connect()) {
            holder.run("begin; lock t");
            source.run("insert into t select g, repeat('x', 500) from generate_series(1, 60000) g");
            source.await(
                    "select reply_time > '" + source.value("select now() + '6s'") + "' " + sender,
                    "t");
        }
        assertSame("select count(*) from t");
        assertThat(source.run("select pid " + sender)).containsExactly(pid);
    }

    @Test
    @Tag("long")
    void changes_arePublishedOnward_toAnotherMainstayDatabase() {
        var tables = "create table t (k int primary key, u int unique, v text)";
        onBoth(tables);
        source.run(
                "insert into t select g, g, repeat('x', 100) from generate_series(1, 60000) g order"
                        + " by md5(g::text)");
        source.run("update t set v = repeat('large', 50000) where k = 1");
        var last = new SqlEndpoint(target.port(), name + "_last");
        target.run("create database " + last.database());
        last.run(tables + "; create table marker (n int primary key)");
        target.run("create publication onward for all tables");
        last.run(
                "create subscription onward connection '"
                        + target.connInfo()
                        + "' publication onward");
        last.await("select tables_to_copy from ha.subscriptions where name = 'onward'", "0");

        subscribe("enabled");
        source.run("update t set u = -u where k < 100; delete from t where k % 7 = 0");
        last.await("table marker", source.value("update marker set n = n + 1 returning n"));

        var digest = "select count(*), sum(k), sum(u), sum(length(v)) from t";
        assertThat(last.run(digest)).isEqualTo(source.run(digest));
        assertSame("select k from t where u in (-5, 7, 59999)");
        assertThat(target.answer("drop database " + last.database()).error().get('C'))
                .isEqualTo("55006");
        last.run("drop subscription onward");
        assertThat(target.run("select from pg_replication_slots")).isEmpty();
    }

    @Test
    @Tag("long")
    void aLargeCopy_checksTheLocalConstraints() {
        source.run("create table t (k int, v text); create publication p for all tables");
        source.run(
                "insert into t select g % 50000, repeat('x', 100) from generate_series(1, 50001)"
                        + " g");
        target.run("create table t (k int primary key, v text, check (k <> 9))");
        target.run(
                "create subscription %s connection '%s' publication p"
                        .formatted(name, source.connInfo()));
        awaitError("violates check constraint");
        target.run("alter table t drop constraint t_k_check");
        awaitError("is duplicated");
        target.run(
                "alter table t drop constraint t_pkey; create unique index by_k on t (k) where k <"
                        + " 5");
        awaitError("by_k");
        target.run("drop index by_k; create index on t (k)");
        target.await("select state from ha.subscriptions where name = '" + name + "'", "streaming");
        assertSame("select count(*) from t", "select k from t where k = 1");
    }

    @Test
    @Tag("long")
    void aRestoredCluster_leavesTheOriginalsSlotAlone(@TempDir Path folder) throws IOException {
        subscribe("enabled");
        catchUp();
        cluster.backUp(0, folder.resolve("backup"));
        try (var restored = MainstayCluster.restore(folder.resolve("backup"), 1)) {
            var copy = new SqlEndpoint(restored.sqlPort(0), name);
            assertThat(copy.run("select distinct subenabled from pg_subscription"))
                    .containsExactly("f");
            assertThat(copy.value("select error from ha.subscriptions where name = '" + name + "'"))
                    .contains("restored");
            assertThat(copy.answer("drop subscription " + name).notices().toString())
                    .contains("stays on the publisher");
        }
        catchUp();
    }

    @Test
    @Tag("long")
    @Tag("release")
    void aCopy_waitsForABusyPublisher_andLeavesASilentOne() throws Exception {
        var links = new LinkTable(2, 0);
        source.run("create publication p for table marker");
        source.run("create user reader replication in role pg_read_all_data");
        try (var _ = Relays.open(links, _ -> List.of(source.port()));
                var writer = source.connect()) {
            target.run("alter system set wal_receiver_timeout = '1s'");
            target.run(
                    "create subscription %s connection '%s host=%s,127.0.0.1 connect_timeout=2 user=reader' publication p with (enabled = false)"
                            .formatted(
                                    name,
                                    source.connInfo(),
                                    Relays.address(0, 1).getHostAddress()));
            writer.run("begin; update marker set n = 7");
            target.run("alter subscription " + name + " enable");
            var waitingFor =
"""
select count(*) from pg_stat_activity where backend_type = 'walsender'
    and wait_event_type = 'Lock' and backend_start < now() - interval\
""";
            source.await(waitingFor + "'4 s'", "1");
            source.run("alter user reader connection limit 0");
            source.await(waitingFor + "'8 s'", "1");
            source.run("alter user reader connection limit -1");

            links.cut(0, 1);
            links.cut(1, 0);
            writer.run("commit");

            target.await("table marker", "7");
            target.run("drop subscription " + name);
        } finally {
            target.run("alter system reset wal_receiver_timeout");
        }
    }
}
