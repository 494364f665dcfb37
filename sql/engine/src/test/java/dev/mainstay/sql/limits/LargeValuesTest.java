package dev.mainstay.sql.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Values that lie outside their rows. Rows may take 32 bytes here, and a chunk has 256.
class LargeValuesTest {

    private static final int ROW_BYTES = 32;
    private static final int CHUNK_BYTES = 256;

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = open();
    private final Session other = open();

    LargeValuesTest() {
        replica.setRowBytesMax(ROW_BYTES);
        run("create table t (id int primary key, n int default 0, body text)");
    }

    private Session open() {
        return server.open(client);
    }

    @AfterEach
    void close() {
        session.close();
        other.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql).replaceAll("SELECT \\d+\n", "");
    }

    private void run(String sql) {
        assertThat(ask(sql)).as(sql).doesNotContain("! ");
    }

    /// Returns the keys of the stored chunks, after the leader has deleted its garbage.
    private List<String> chunks() {
        new RetainedRanges(transactions).release(Long.MAX_VALUE, 0, 0);
        while (transactions.deleteGarbage()) {}
        var keys = new ArrayList<String>();
        try (var view = replica.open();
                var chunks = view.records(LargeValue.prefix(0), LargeValue.prefix(-1), false)) {
            while (chunks.next()) {
                keys.add(HexFormat.of().formatHex(chunks.key()));
            }
        }
        return keys;
    }

    /// Makes every later read of the stored large values fail.
    private void destroyChunks() {
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(false);
        RetainedRanges.discard(transaction, LargeValue.prefix(0), LargeValue.prefix(-1), false);
        transactions.commit(transaction);
        assertThat(chunks()).isEmpty();
    }

    @Test
    void statements_readNoValue_thatTheyDoNotUse() {
        run(
                """
                create table log (id int);
                create table child (id int references t on update cascade on delete cascade,
                  b text);
                alter table t add check (n >= 0), alter body set not null;
                create index on t (n); create index on t (md5(body)) where id < 0;
                create function touch() returns trigger language plpgsql as $$ begin
                  -- Counts the new version.
                  new.n := new.n + 1; insert into log values (old.id); return new; end $$;
                create trigger a before update on t for each row execute function touch();
                create trigger b after update on t for each row when (old.n <> new.n)
                  execute function touch();
                insert into t values (1, 0, repeat('a', 999)), (2, 0, repeat('b', 999));
                insert into child values (1, repeat('c', 999))
                """);
        destroyChunks();
        run("insert into t values (3, 0, repeat('c', 40))");

        assertThat(ask("select id, n, id, n, id from t where id = 1")).isEqualTo("1|0|1|0|1\n");
        assertThat(ask("select length(body) from t where n + id = 3")).isEqualTo("40\n");
        assertThat(ask("update t set n = 5 where id = 1 returning n")).startsWith("6\n");
        run("update t set id = 7 where id = 1");
        run("insert into t values (2, 0, '') on conflict (id) do update set n = t.n + 1");
        run("merge into t using (select 2) s (i) on id = i when matched then update set n = 9");
        run("select id from t for update; create index on t (n, id)");
        run("analyze t");
        run("update t set body = 'x' where id = 2; delete from t where id = 7");
        assertThat(chunks()).hasSize(1);
    }

    @Test
    void aTrigger_getsEveryValue_thatItCanReach() {
        run("insert into t values (1, 0, repeat('a', 300))");
        run("create function size(t) returns int return length($1.body)");
        for (var use :
                List.of(
                        "length(NEW.Body)",
                        "length(old.\"body\")",
                        "length((new).body)",
                        "size(new.*)",
                        "length(to_json(old) ->> 'body')",
                        "(select length(new.body))")) {
            run(
"""
create or replace function measure() returns trigger language plpgsql as $$
  begin new.n := new.n + %s; return new; end $$;
create or replace trigger a before update on t for each row execute function measure()
"""
                            .formatted(use));
            assertThat(ask("update t set n = 1 returning n")).as(use).startsWith("301\n");
        }
    }

    @Test
    void aTrigger_thatReturnsTheOldRow_keepsItsValue() {
        run(
"""
insert into t values (1, 0, repeat('a', 300));
create function veto() returns trigger language plpgsql as 'begin return old; end';
create trigger a before update on t for each row execute function veto()
""");
        var before = chunks();
        assertThat(ask("update t set body = repeat('b', 99) returning left(body, 1)"))
                .startsWith("a\n");
        assertThat(chunks()).isEqualTo(before);
    }

    @Test
    void aMissingChunk_isReportedAsCorruption() {
        run("insert into t values (1, 0, repeat('a', 999))");
        destroyChunks();
        assertThat(ask("select body from t")).startsWith("! XX001");
    }

    @Test
    void anUpdate_keepsTheChunks_ofValuesThatItOnlyReads() {
        run(
                """
                alter table t add check (length(body) > 0),
                  add loud text generated always as (upper(body)) stored;
                create table log (r text);
                create function copy() returns trigger language plpgsql as $$ begin
                  insert into log values (length(new::text)); return new; end $$;
                create trigger a before update on t for each row execute function copy();
                insert into t values (1, 0, repeat('a', 300))
                """);
        var before = chunks();
        assertThat(ask("update t set n = 1, id = 2 returning length(body), right(loud, 1)"))
                .startsWith("300|A\n");
        assertThat(ask("table log")).isEqualTo("307\n");
        assertThat(chunks()).hasSize(4).isEqualTo(before);
    }

    @Test
    void manyMediumValues_leaveTheRow_largestFirst() {
        run("create table m (a text, b text, c text)");
        run("insert into m values (repeat('a', 25), repeat('b', 30), repeat('c', 28))");
        assertThat(chunks()).hasSize(2);
        assertThat(ask("select length(a), length(b), length(c) from m")).isEqualTo("25|30|28\n");
        destroyChunks();
        assertThat(ask("select length(a) from m")).isEqualTo("25\n");
    }

    @Test
    void anOldSnapshot_andAHeldCursor_seeTheirValues() {
        run("insert into t values (1, 0, repeat('a', 999))");
        run("declare held cursor with hold for select right(body, 1) from t");
        run("begin isolation level repeatable read; select n from t");
        client.ask(other, "update t set body = repeat('b', 999)");
        assertThat(ask("select right(body, 1) from t")).isEqualTo("a\n");
        run("commit; truncate t");
        assertThat(chunks()).isEmpty();
        assertThat(ask("fetch held")).startsWith("a\n");
    }

    @Test
    void changes_showTheValuesOfTheirTime() {
        var begin = ask("select ha.snapshot_lsn()").strip();
        run("insert into t values (1, 0, repeat('a', 999))");
        run("update t set n = 1");
        run("update t set body = repeat('b', 500)");
        var sql =
                "select operation, length(old_values[3]), length(new_values[3]) from ha.changes(%s)"
                        + " where table_name = 't'";
        assertThat(ask(sql.formatted("null"))).isEqualTo("TRUNCATE||\nINSERT||500\n");
        run("delete from t");
        assertThat(ask(sql.formatted("'" + begin + "'")))
                .isEqualTo("INSERT||999\nUPDATE|999|999\nUPDATE|999|500\nDELETE|500|\n");
    }

    @Test
    void sizes_countTheValues_asPostgresCountsToast() {
        run("insert into t values (1, 0, repeat('a', 50000))");
        assertThat(
                        ask(
                                "select pg_relation_size('t'), pg_table_size('t') > 50000,"
                                        + " pg_total_relation_size('t') > 50000"))
                .isEqualTo("8192|t|t\n");
    }

    @Test
    void aDroppedColumn_aTemporaryTable_andAFailedLoad_leaveNoChunks() {
        run("insert into t values (1, 0, repeat('a', 999)); alter table t drop body");
        run("update t set n = 1");
        run("create temp table e (b text) on commit delete rows");
        run("insert into e values (repeat('a', 999))");
        replica.setRowBytesMax(8 << 10);
        run("begin; create table l as select repeat('a', 1000000) from generate_series(1, 12)");
        assertThat(ask("select sum(length(repeat)) from l")).isEqualTo("12000000\n");
        run("rollback");
        assertThat(chunks()).isEmpty();
    }

    @Test
    void changes_showAValue_thatWasCommittedInParts() {
        replica.setRowBytesMax(8 << 10);
        var begin = ask("select ha.snapshot_lsn()").strip();
        run("insert into t values (1, 0, repeat('a', 1000000))");
        run("update t set body = repeat('b', 2000000)");
        run("create table l as select repeat('a', 5000000)");
        assertThat(
                        ask(
                                "select length(old_values[3]), length(array_to_string(new_values, '')) from ha.changes('%s') where operation is not null"
                                        .formatted(begin)))
                .isEqualTo("|1000002\n1000000|2000002\n|5000000\n");
    }

    @Test
    void aKey_mustFitIntoOneCommand() {
        replica.setRowBytesMax(8 << 10);
        run("create table k (a text primary key)");
        assertThat(ask("insert into k values (repeat('a', 12000000))"))
                .startsWith("! 54000 index row requires");
    }

    @Test
    @Tag("long")
    void aValue_thatExceedsTheBudgetOfAnEntry_canBeDeleted() {
        replica.setRowBytesMax(8 << 10);
        run("insert into t values (1, 0, repeat('a', 70000000))");
        run("delete from t");
        assertThat(chunks()).isEmpty();
        run("begin; create table l as select repeat('a', 70000000); delete from l; commit");
        assertThat(chunks()).isEmpty();
    }

    @Test
    void aValueThatReleaseTwoKeptInItsRow_leavesItWithAnUpdate() {
        int usual = replica.rowBytesMax();
        replica.setRowBytesMax(Integer.MAX_VALUE);
        run("insert into t values (1, 0, repeat('a', 999))");
        assertThat(chunks()).isEmpty();
        replica.setRowBytesMax(usual);
        run("update t set n = 1");
        assertThat(chunks()).hasSize(4);
        assertThat(ask("select length(body) from t")).isEqualTo("999\n");
    }

    @Test
    void randomChanges_agreeWithAMap_andLeaveNoChunks() {
        var random = new Random(Long.getLong("seed", 1));
        var model = new TreeMap<Integer, String>();
        for (int round = 0; round < Integer.getInteger("rounds", 60); round++) {
            var committed = new TreeMap<>(model);
            run("begin");
            for (int step = random.nextInt(6); step >= 0; step--) {
                var saved = new TreeMap<>(model);
                boolean isUndone = random.nextInt(5) == 0;
                run((isUndone ? "savepoint s; " : "") + change(random, model));
                if (isUndone) {
                    run("rollback to s; release s");
                    model = saved;
                }
                assertHolds(model);
            }
            boolean commits = random.nextInt(5) > 0;
            run(commits ? "commit" : "rollback");
            model = commits ? model : committed;
            assertHolds(model);
            assertThat(chunks())
                    .hasSize(model.values().stream().mapToInt(LargeValuesTest::chunksOf).sum());
        }
        run("drop table t");
        assertThat(chunks()).isEmpty();
    }

    private static int chunksOf(String value) {
        return value.length() > ROW_BYTES ? Math.ceilDiv(value.length(), CHUNK_BYTES) : 0;
    }

    private void assertHolds(Map<Integer, String> model) {
        assertThat(ask("select id, body from t order by id"))
                .isEqualTo(
                        model.entrySet().stream()
                                .map(row -> row.getKey() + "|" + row.getValue() + "\n")
                                .collect(Collectors.joining()));
    }

    /// Changes the model, and returns the statement that does the same to the table.
    private static String change(Random random, Map<Integer, String> model) {
        int id = random.nextInt(8);
        int free = random.nextInt(8);
        var text = Long.toString(random.nextLong(), 36).repeat(100);
        var value = text.substring(0, random.nextInt(random.nextBoolean() ? 40 : 800));
        return switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> {
                model.put(id, value);
                yield "insert into t values (%d, 0, '%s') on conflict (id) do update set body = excluded.body"
                        .formatted(id, value);
            }
            case 4, 5 -> {
                model.computeIfPresent(id, (_, old) -> old + value);
                yield "update t set body = body || '%s' where id = %d".formatted(value, id);
            }
            case 6 -> {
                model.remove(id);
                yield "delete from t where id = %d returning body".formatted(id);
            }
            case 7 -> {
                if (!model.containsKey(id) || model.containsKey(free)) {
                    yield "update t set n = n + 1";
                }
                model.put(free, model.remove(id));
                yield "update t set id = %d where id = %d".formatted(free, id);
            }
            case 8 -> {
                var copied = model.getOrDefault(id, "");
                model.replaceAll((_, _) -> copied);
                yield "update t set body = coalesce((select body from t o where o.id = %d + 0 * t.id), '')"
                        .formatted(id);
            }
            case 9 -> "alter table t alter n type int using n + 1";
            case 10 -> {
                model.clear();
                yield random.nextBoolean() ? "truncate t" : "delete from t";
            }
            default -> "update t set body = body, n = length(body)";
        };
    }
}
