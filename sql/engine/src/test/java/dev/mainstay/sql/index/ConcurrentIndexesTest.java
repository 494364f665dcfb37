package dev.mainstay.sql.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.support.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Concurrent index builds beside writers on two nodes. `isolation/concurrent-indexes.txt` compares
/// the waits and errors with PostgreSQL's. `-Dbuilds=300` runs for longer.
class ConcurrentIndexesTest {

    private static final int BUILDS = Integer.getInteger("builds", 12);

    /// The definition of an index, and a condition that its entries answer.
    private record Definition(String create, String where) {}

    private static final List<Definition> INDEXES =
            List.of(
                    new Definition("create index concurrently i on t (v)", "v >= 0"),
                    new Definition("create unique index concurrently i on t (u)", "u >= 0"),
                    new Definition(
                            "create index concurrently i on t (v) include (u)",
                            "v >= 0 and u % 2 = 0"),
                    new Definition(
                            "create unique index concurrently i on t (u) include (v)",
                            "u >= 0 and v <> 3"),
                    new Definition(
                            "create unique index concurrently i on t ((-u)) include (v)",
                            "-u <= 0 and v <> 3"),
                    new Definition(
                            "create index concurrently i on t ((v + u)) where v < 5",
                            "v + u >= 0 and v < 5"),
                    new Definition(
                            "create unique index concurrently i on t ((-u)) where v > 2",
                            "-u <= 0 and v > 2"),
                    new Definition(
                            "create index concurrently i on t using gin ((array[v, u]))",
                            "array[v, u] && '{1,2,3}'"),
                    new Definition(
                            "create unique index concurrently i on t (u, by_session(v))",
                            "u >= 0"));

    private interface Client {
        String ask(String text);
    }

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private final List<MemoryServer> nodes = List.of(node(first, 0), node(second, 1));
    private final List<Session> open = new ArrayList<>();

    private static MemoryServer node(MemoryReplica replica, int number) {
        var transactions = replica.newTransactionManager();
        return MemoryServer.over(transactions).node(number).start();
    }

    private Client connect(int node) {
        var client = new TextClient();
        var session = nodes.get(node).open(client);
        open.add(session);
        client.ask(session, "set ha.route = leader");
        return text -> client.ask(session, text);
    }

    @AfterEach
    void close() {
        open.forEach(Session::close);
        nodes.forEach(MemoryServer::close);
    }

    @Test
    void indexEqualsTable_afterBuildsBesideWriters_andChangesOfLeader() {
        var admins = List.of(connect(0), connect(1));
        var admin = admins.getFirst();
        // `u` is unique without the index under test, so no build meets a duplicate.
        admin.ask(
                "create table t (id int primary key, v int, u int, guard int unique, check (guard ="
                        + " u))");
        admin.ask(
                "create extension amcheck; create function by_session(int) returns int immutable"
                        + " language plpgsql as 'begin return $1 + pg_backend_pid(); end'");
        admin.ask("insert into t select i, i % 9, i, i from generate_series(1, 150) i");
        var isOver = new AtomicBoolean();
        var writers = new ArrayList<CompletableFuture<Void>>();
        for (int i = 0; i < 3; i++) {
            var writer = connect(i % 2);
            var random = new Random(i);
            writers.add(
                    CompletableFuture.runAsync(
                            () -> write(writer, random, isOver),
                            work -> Thread.ofPlatform().start(work)));
        }
        try {
            for (int i = 0; i < BUILDS; i++) {
                var index = INDEXES.get(i % INDEXES.size());
                var builder = admins.get(i / INDEXES.size() % 2);
                assertThat(builder.ask(index.create)).isEqualTo("CREATE INDEX\n");
                compare(admin, index);
                var handOver = CompletableFuture.runAsync(this::changeLeader);
                assertThat(builder.ask("reindex index concurrently i")).isEqualTo("REINDEX\n");
                handOver.join();
                compare(admin, index);
                assertThat(builder.ask("select bt_index_check('i')")).endsWith("SELECT 1\n");
                assertThat(builder.ask("drop index concurrently i")).isEqualTo("DROP INDEX\n");
            }
        } finally {
            isOver.set(true);
            writers.forEach(CompletableFuture::join);
        }
    }

    @ParameterizedTest
    @CsvSource({"30, false", "30, true", "2500, false"})
    void validation_findsTheChangesOfASmallAndOfALargeCommit_withOrWithoutHistory(
            int changed, boolean isHistoryGone) {
        var admin = connect(0);
        admin.ask(
                """
                create extension amcheck;
                create table t as select i as id, i as v from generate_series(1, 3000) i;
                create function held(int) returns int immutable language plpgsql as
                  'begin if $1 = 1 then perform pg_advisory_xact_lock(1); end if; return $1; end';
                select pg_advisory_lock(1)
                """);
        var builder = connect(0);
        var build =
                CompletableFuture.supplyAsync(
                        () -> builder.ask("create index concurrently i on t (held(v))"),
                        work -> Thread.ofPlatform().start(work));
        Await.until(
                "the build waits",
                () -> admin.ask("select 'w' from pg_locks where not granted").contains("w\n"));
        var client = new TextClient();
        try (var small = new MemoryServer(first.newTransactionManager(2 << 10));
                var writer = small.open(client)) {
            assertThat(client.ask(writer, "update t set v = -v where id between 2 and " + changed))
                    .startsWith("UPDATE");
        }
        assertThat(first.intentSets()).isNotEmpty();
        admin.ask("delete from t where id = 2999; insert into t values (0, 0)");
        if (isHistoryGone) {
            first.forgetHistory();
        }

        admin.ask("select pg_advisory_unlock(1)");

        assertThat(build.join()).isEqualTo("CREATE INDEX\n");
        assertThat(admin.ask("select bt_index_check('i', true)")).endsWith("SELECT 1\n");
    }

    @Test
    void aDeferrableKey_holds_whileItIsRebuiltBesideWriters() {
        var admin = connect(0);
        admin.ask("create extension amcheck; create table t (id int primary key deferrable)");
        var isOver = new AtomicBoolean();
        var writers = new ArrayList<CompletableFuture<Void>>();
        for (int i = 0; i < 2; i++) {
            var writer = connect(i);
            var random = new Random(i);
            Runnable write =
                    () -> {
                        while (!isOver.get()) {
                            var change =
                                    random.nextBoolean()
                                            ? "insert into t values (%d)"
                                            : "delete from t where id = %d";
                            assertThat(writer.ask(change.formatted(random.nextInt(5))))
                                    .doesNotContainPattern("! (?!23505.*\"t_pkey\"|40P01)");
                        }
                    };
            writers.add(CompletableFuture.runAsync(write, work -> Thread.ofPlatform().start(work)));
        }
        try {
            for (int i = 0; i < 5; i++) {
                assertThat(admin.ask("reindex table concurrently t")).isEqualTo("REINDEX\n");
                assertThat(
                                admin.ask(
                                        "select count(*) - count(distinct id),"
                                                + " bt_index_check('t_pkey', true) from t"))
                        .startsWith("0|");
            }
        } finally {
            isOver.set(true);
            writers.forEach(CompletableFuture::join);
        }
    }

    @Test
    void aTimeout_leavesAnInvalidIndex_andFreesTheTable() {
        var writer = connect(0);
        var builder = connect(1);
        var flags = "select indisready, indisvalid from pg_index where indrelid = 't'::regclass";
        writer.ask("create table t (v int)");
        writer.ask("begin; insert into t values (1)");
        builder.ask("set lock_timeout = 1");
        assertThat(builder.ask("create index concurrently i on t (v)")).startsWith("! 55P03");
        assertThat(writer.ask("commit; " + flags)).contains("f|f");
        assertThat(writer.ask("reindex index i; " + flags)).contains("t|t");
    }

    private void changeLeader() {
        boolean isFirst = first.term() != 0;
        (isFirst ? second : first).setStandby(false);
        (isFirst ? first : second).setStandby(true);
    }

    private static void write(Client session, Random random, AtomicBoolean isOver) {
        while (!isOver.get()) {
            var text = new StringBuilder();
            for (int i = random.nextInt(3); i >= 0; i--) {
                int id = random.nextInt(200);
                int other = random.nextInt(300);
                var u = other < 20 ? "null" : Integer.toString(other);
                text.append(
                        switch (random.nextInt(5)) {
                            case 0 -> "delete from t where id = %d;".formatted(id);
                            case 1 -> "update t set v = %d where id = %d;".formatted(other % 9, id);
                            case 2 ->
                                    "update t set u = %s, guard = %s where id = %d;"
                                            .formatted(u, u, id);
                            case 3 ->
                                    "update t set id = %d where id = %d;"
                                            .formatted(other % 200, id);
                            default ->
                                    "insert into t values (%d, %d, %s, %s) on conflict do nothing;"
                                            .formatted(id, other % 9, u, u);
                        });
            }
            assertThat(session.ask(text.toString()))
                    .doesNotContainPattern("! (?!23505.*\"t_|40P01|40001)");
        }
    }

    /// Compares the rows that the index finds, and its entries, with the table.
    private void compare(Client admin, Definition index) {
        var query = "select string_agg(t::text, ' ' order by id + 0) from t where ";
        admin.ask("begin isolation level repeatable read; set local enable_seqscan = off");
        assertThat(admin.ask("explain " + query + index.where))
                .containsPattern("using i on t|on i ");
        assertThat(admin.ask(query + index.where))
                .isEqualTo(admin.ask(query + "coalesce(" + index.where + ", false)"));
        admin.ask("commit");
        var check =
                "select bt_index_check('i', %s)".formatted(!index.create.contains("by_session"));
        assertThat(admin.ask(check)).endsWith("SELECT 1\n");
    }
}
