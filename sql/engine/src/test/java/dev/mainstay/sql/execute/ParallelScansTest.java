package dev.mainstay.sql.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.service.ScanHelpers;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.support.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// A parallel scan answers as the serial one does, in the same order. The machine needs two
/// processors.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ParallelScansTest {
    private static final String PARALLEL = "Workers Planned";
    private static final String ABANDONED = "Ranges Read Serially";
    private static final String REMOTE = "Ranges from Other Nodes: [1-9]";
    private static final String OFFLOAD =
            "set ha.parallel_nodes = on; set parallel_leader_participation = off";
    private static final String FORCE =
            "set min_parallel_table_scan_size = 0; set min_parallel_index_scan_size = 0";

    private static final String TABLES =
            """
            create table shop (id int primary key, name text, region int);
            create table sale (id bigint primary key, shop int, amount numeric, big bigint,
              note text, sold timestamptz, extra jsonb, ratio float8);
            insert into shop select i, 'Shop ' || i, i % 7 from generate_series(1, 90) i;
            insert into sale select i * i, nullif(i % 101, 0), round(i % 50 / 4.0, i::int % 3),
              9223372036854775807 - i, nullif(chr(97 + i::int % 26) || i % 11, 'a0'),
              timestamptz '2024-01-01Z' + i * interval '3 h',
              jsonb_build_object('k', 'v' || i % 5, 'n', i), 1.0 / i
              from generate_series(1::bigint, 3000) i;
            update sale set note = repeat('long', 5000) where id = 49;
            create index on sale (shop);
            create table heap as select note, amount from sale;
            create table word (w text primary key);
            insert into word select md5(i::text) from generate_series(1, 500) i;
            create table nothing (a int);
            create table part (id int primary key, v int) partition by range (id);
            create table part1 partition of part for values from (0) to (300);
            create table part2 (v int, id int not null);
            alter table part attach partition part2 for values from (300) to (900);
            insert into part select i, i % 9 from generate_series(1, 800) i;
            create function twice(a int) returns int language plpgsql immutable
              as 'begin return 2 * a; end';
            analyze
            """;

    static final List<String> DIVIDED =
            List.of(
                    "select count(*), count(note), min(note), max(sold), max(ratio) from sale",
                    "select sum(big), avg(big), sum(shop), avg(amount), sum(amount) from sale",
                    "select stddev(amount), var_pop(big), min(amount), max(amount) from sale",
                    "select bool_and(shop > 0), bool_or(shop > 99) from sale",
                    "select sum(case when id = 81 then 'NaN' else amount end) from sale",
                    "select count(*) filter (where shop < 9), sum(amount) from sale where id % 2 ="
                            + " 5",
                    "select amount, count(*) from sale group by amount",
                    "select note, shop % 2, sum(amount) from sale group by 1, 2 having count(*) >"
                            + " 5",
                    "select date_trunc('month', sold), count(*) from sale group by 1",
                    "select extra ->> 'k', max(length(note)) from sale where extra ->> 'k' <> 'v1'"
                            + " group by 1",
                    "select max(note collate \"und-x-icu\") from sale where note < 'k' collate"
                            + " \"und-x-icu\"",
                    "select id from sale order by amount desc limit 40 offset 3",
                    "select sale from sale order by shop nulls first limit 2",
                    "select note, count(*) from heap group by note",
                    "select count(*), max(length(w)) from word where w like '%a%'",
                    "select count(*), sum(a) from nothing",
                    "select v, sum(id) from part group by v",
                    "select sum(x) from (select id x from shop union all select id from shop) u",
                    "select sum(amount) from sale where id between 100 and 4000000",
                    "select sum(amount) from sale where shop between 5 and 6",
                    "select region, sum(amount) from sale join shop on shop.id = shop group by 1",
                    "select name, count(*) from sale left join shop on shop.id = shop group by 1",
                    "select count(*) from sale where not exists (select from shop where id = shop)",
                    "select count(*), sum(b.v) from part1 a join part1 b on a.v = b.id",
                    "select (select sum(amount) from sale) + id from shop where id < 3");

    static final List<String> SERIAL =
            List.of(
                    "select sum(ratio) from sale",
                    "select string_agg(note, '') from sale",
                    "select count(distinct shop) from sale",
                    "select sum(twice(shop)) from sale",
                    "select count(*) from sale where random() < 2",
                    "select count(*) from sale where shop > (select 3)",
                    "select shop, count(*) from sale group by cube (shop)",
                    "select count(*) from sale right join shop on shop.id = shop and shop < 0 *"
                            + " big",
                    "select id from sale order by amount limit 1 for update");

    private final TransactionManager store = MemoryReplica.standalone();
    private final MemoryServer other = new MemoryServer(store);
    private final OtherNode helper = new OtherNode();
    private final MemoryServer server = MemoryServer.over(store).scanHelpers(helper).start();
    private final Server.Connection serial = server.connect();
    private final Server.Connection parallel = server.connect();

    /// A second engine over the same store.
    private final class OtherNode implements ScanHelpers {

        /// Volatile: the test's thread writes it.
        volatile Runnable beforeEach = () -> {};

        @Override
        public List<String> members() {
            return List.of("other");
        }

        @Override
        public synchronized byte @Nullable [] scanRange(String member, byte[] request) {
            beforeEach.run();
            return other.rangeServer().serve(request);
        }
    }

    @BeforeAll
    void fill() {
        run(serial, TABLES);
    }

    @BeforeEach
    void configure() {
        helper.beforeEach = () -> {};
        run(
                serial,
                "rollback; reset all; reset role; set max_parallel_workers_per_gather = 0; "
                        + FORCE);
        run(parallel, "rollback; reset all; reset role; " + FORCE);
    }

    @AfterAll
    void close() {
        serial.close();
        parallel.close();
        server.close();
        other.close();
    }

    private static void run(Server.Connection session, String sql) {
        assertThat(session.ask(sql)).doesNotContain("!");
    }

    private void runOnBoth(String sql) {
        run(serial, sql);
        run(parallel, sql);
    }

    /// Compares the answers, and returns the measured plan of the parallel session.
    private String compare(String sql) {
        assertThat(parallel.ask(sql)).doesNotStartWith("!").isEqualTo(serial.ask(sql));
        return parallel.ask("explain analyze " + sql);
    }

    @ParameterizedTest
    @FieldSource("DIVIDED")
    void rangesGiveTheSerialAnswer(String sql) {
        assertThat(compare(sql)).contains(PARALLEL, "Parallel ").doesNotContain(ABANDONED);
    }

    @ParameterizedTest
    @FieldSource("SERIAL")
    void staysSerial_whereRangesMightDiffer(String sql) {
        assertThat(compare(sql)).doesNotContain(PARALLEL);
    }

    @Test
    void nestedLoops_lookRowsUpInEachRange() {
        runOnBoth("set enable_hashjoin = off; set enable_mergejoin = off");
        assertThat(compare("select count(name) from sale left join shop on shop.id = shop + 1"))
                .contains(PARALLEL, "Nested Loop")
                .doesNotContain(ABANDONED);
    }

    @Test
    void explain_showsTheWorkers_unlessTheTableIsSmallOrTheyAreOff() {
        var explain = "explain (costs off) select count(*) from word";
        assertThat(parallel.ask(explain)).contains(PARALLEL, "->  Parallel Seq Scan on word");
        assertThat(parallel.ask("explain (format json) select count(*) from word"))
                .contains("\"Parallel Aware\": true")
                .containsPattern("Planned\": \\d");
        assertThat(serial.ask(explain)).doesNotContain(PARALLEL);
        assertThat(parallel.ask("set max_parallel_workers = 0; " + explain))
                .doesNotContain(PARALLEL);
        assertThat(parallel.ask("reset all; " + explain)).doesNotContain(PARALLEL);
    }

    @Test
    void parameters_reachTheRanges() {
        runOnBoth(
                "prepare p(int, int) as select id from sale where shop > $1 order by big limit $2");
        runOnBoth("set plan_cache_mode = force_generic_plan");
        assertThat(compare("execute p(50, 3)")).contains(PARALLEL);
    }

    @Test
    void aFunctionThatNeedsTheSession_isRunByTheSession() {
        runOnBoth("set app.shop = 7");
        assertThat(
                        compare(
                                "select count(*) from sale where shop ="
                                        + " current_setting('app.shop')::int + 0 * big"))
                .contains(ABANDONED);
        assertThat(compare("select max((1259 + 0 * shop)::regclass::text) from sale"))
                .contains(ABANDONED);
        compare("select max(current_user || note) from sale where id > 49");
    }

    @Test
    void theError_isThatOfTheFirstRowThatFails() {
        var sql = "select sum(case when id > 4000 then 'x' || id else '1' end::int) from sale";
        assertThat(parallel.ask(sql)).startsWith("! 22P02").isEqualTo(serial.ask(sql));
    }

    @Test
    void groupsThatDoNotFit_areSpilledByTheSession() {
        runOnBoth("set work_mem = '64kB'");
        assertThat(
                        compare(
                                "select greatest(id, 100000) + 0, sum(amount) from sale group by 1"
                                        + " order by 1"))
                .contains(PARALLEL);
        assertThat(compare("select repeat(w, 500), count(*) from word group by 1 order by 1"))
                .contains(ABANDONED);
        assertThat(compare("select repeat(w, 12), count(*) from word group by 1 order by 1"))
                .contains(PARALLEL)
                .doesNotContain(ABANDONED);
        assertThat(compare("select id, note from sale order by extra limit 2900"))
                .contains(PARALLEL);
    }

    @Test
    void ownWrites_areSeen() {
        run(parallel, "begin; insert into nothing values (4); delete from part where id = 400");
        assertThat(parallel.ask("select sum(a) from nothing")).startsWith("4\n");
        assertThat(parallel.ask("select count(*) from part")).startsWith("799\n");
        run(parallel, "create table fresh as select * from word");
        assertThat(parallel.ask("select count(*) from fresh")).startsWith("500\n");
        assertThat(compare("select count(*) from word")).contains(PARALLEL);
    }

    @Test
    void repeatableRead_keepsItsSnapshot() {
        run(serial, "create table changing as select generate_series(1, 100) a");
        run(parallel, "begin isolation level repeatable read; select 1 from changing");
        run(serial, "delete from changing where a % 2 = 0");
        assertThat(parallel.ask("select count(*) from changing")).startsWith("100\n");
        assertThat(parallel.ask("explain select count(*) from changing")).contains(PARALLEL);
    }

    @Test
    void serializable_noticesAPhantom() {
        run(serial, "create table seat (a int); create table total (n bigint)");
        run(parallel, "begin isolation level serializable");
        run(parallel, "insert into total select count(*) from seat");
        run(serial, "insert into seat values (1)");
        assertThat(parallel.ask("commit")).contains("! 40001");
    }

    @Test
    void rowSecurity_filtersEveryRange() {
        run(
                serial,
                """
                create table secret as select generate_series(1, 100) a;
                alter table secret enable row level security;
                create policy odd on secret using (a % 2 = 1);
                create role reader; grant select on secret to reader
                """);
        runOnBoth("set role reader");
        assertThat(compare("select count(*) from secret")).contains(PARALLEL);
        assertThat(parallel.ask("select count(*) from secret")).startsWith("50\n");
    }

    @Test
    void statementTimeout_stopsTheWorkers() {
        var endless = "select sum(length(factorial(30000 + shop)::text)) from sale";
        assertThat(parallel.ask("explain " + endless)).contains(PARALLEL);
        run(parallel, "set statement_timeout = 100");
        assertThat(parallel.ask(endless)).startsWith("! 57014");
        Await.until(
                "the timeout is reset",
                () -> !parallel.ask("reset statement_timeout").startsWith("!"));
        assertThat(compare("select count(*) from word")).doesNotContain("Workers Launched: 0");
    }

    @ParameterizedTest
    @FieldSource("DIVIDED")
    void anotherNodeGivesTheSerialAnswer(String sql) {
        run(parallel, OFFLOAD);
        var plan = compare(sql);
        if (!plan.contains("Hash Cond")
                && !sql.contains("collate")
                && !sql.startsWith("select sale ")) {
            assertThat(plan).containsPattern(REMOTE);
        }
    }

    @Test
    void anotherNode_usesTheSessionsArgumentsAndTimeZone() {
        run(parallel, OFFLOAD);
        runOnBoth(
                "set plan_cache_mode = force_generic_plan; set enable_hashjoin = off; set"
                        + " enable_mergejoin = off");
        runOnBoth(
                "prepare z(int[]) as select sold::date, max(sold::text), count(name) from sale left"
                    + " join shop on shop.id = shop + 1 where shop + 0 = any ($1) and sold < now()"
                    + " group by 1");
        for (var zone : List.of("'Asia/Kathmandu'", "-7.5", "'CET-1CEST'")) {
            runOnBoth("set time zone " + zone);
            assertThat(compare("execute z('{1,2,3}')")).containsPattern(REMOTE);
        }
    }

    @Test
    void anotherNodeThatIsAhead_readsTheStatementsRevision() {
        run(serial, "create table moving as select generate_series(1, 100) a");
        run(parallel, OFFLOAD);
        run(parallel, "begin isolation level repeatable read; select 1 from moving");
        run(serial, "delete from moving where a > 90; update moving set a = 0 where a < 9");
        run(serial, "insert into moving values (7)");
        assertThat(parallel.ask("select sum(a) from moving")).startsWith("5050\n");
        assertThat(parallel.ask("explain analyze select sum(a) from moving"))
                .containsPattern(REMOTE);

        run(serial, "create table later ()");
        assertThat(parallel.ask("select sum(a) from moving")).startsWith("5050\n");
    }

    @Test
    void aNodeThatNeverAnswers_isNotWaitedFor() {
        var end = new CompletableFuture<Boolean>();
        helper.beforeEach = end::join;
        run(parallel, "set ha.parallel_nodes = on");
        try {
            assertThat(compare("select sum(amount) from sale"))
                    .contains("Ranges from Other Nodes: 0");
        } finally {
            end.complete(true);
        }
    }

    @Test
    void storedJsonbObjects_findTheirValuesAsParsedOnesDo() {
        var object =
                """
                '{"": 0, "a": {"b": "},", "c": [1, {"b": 2}]}, "b": "q\\"\\\\", "é": -1.50,
                  "a\\"": null, "ab": [], "abc": {}, "abcd": true}'::jsonb\
                """;
        run(serial, "create table doc as select " + object + " j union all select '{}'");
        for (var key : List.of("", "a", "b", "c", "é", "a\"", "ab", "abc", "abcd", "abce")) {
            var select = "select j -> '%s', j ->> '%1$s' from ".formatted(key);
            assertThat(serial.ask(select + "doc"))
                    .doesNotStartWith("!")
                    .isEqualTo(serial.ask(select + "(values (" + object + "), ('{}')) v(j)"));
        }
    }
}
