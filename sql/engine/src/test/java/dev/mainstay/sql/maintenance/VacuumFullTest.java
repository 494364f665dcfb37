package dev.mainstay.sql.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.undo.UndoSession;
import dev.mainstay.support.Await;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// VACUUM FULL and CLUSTER rewrite a table that has dropped columns.
class VacuumFullTest {
    private final UndoSession db = new UndoSession();

    @BeforeEach
    void fill() {
        db.run(
                """
                create table t (id int primary key, fixed uuid, payload text, v int, kept text);
                create index on t (v);
                insert into t select g, gen_random_uuid(), repeat('x', 1000 * g), g % 2 from generate_series(1, 30) g;
                update t set kept = repeat('y', 9000) where id = 1
                """);
    }

    @AfterEach
    void close() {
        db.close();
    }

    private void dropColumns() {
        db.run("alter table t drop fixed, drop payload");
    }

    private long number(String expression) {
        return Long.parseLong(db.run("select " + expression));
    }

    @ParameterizedTest
    @ValueSource(strings = {"vacuum full t", "vacuum full", "cluster t using t_pkey"})
    void theSpaceComesBack_andASecondRunRewritesNothing(String statement) {
        long size = number("pg_total_relation_size('t')");
        dropColumns();
        db.run("create table holder as select t from t");
        var rows = db.rows("t") + db.rows("holder");
        db.run(statement);
        assertThat(number("pg_total_relation_size('t')")).isLessThan(size / 4);
        assertThat(db.rows("t") + db.rows("holder")).isEqualTo(rows);

        long storage = number("pg_relation_filenode('t')");
        db.run(statement);
        assertThat(number("pg_relation_filenode('t')")).isEqualTo(storage);
    }

    @Test
    void partitionsWithoutAKey_areRewrittenOneByOne() {
        db.run(
                "create table p (like t) partition by list (v); create table p0 partition of p for"
                        + " values in (0)");
        db.run(
                "create table p1 partition of p default; insert into p table t; alter table p drop"
                        + " fixed, drop payload");
        db.run("vacuum full p0");
        db.run("update p set v = 1 - v where id < 5; insert into p values (31, 0), (32, 1)");
        db.run("vacuum full p");
        assertThat(number("pg_total_relation_size('p1')")).isLessThan(50_000);
        assertThat(db.run("select sum(id), sum(v), sum(length(kept)) from p"))
                .isEqualTo("528|16|9000");
    }

    @Test
    void anOpenWriter_isWaitedFor() {
        dropColumns();
        try (var other = db.server.connect()) {
            db.run("begin; insert into t values (31, 7)");
            var vacuum = CompletableFuture.supplyAsync(() -> other.ask("vacuum full t"));
            Await.until(other::isBlocked);
            db.run("commit");
            assertThat(vacuum.join()).startsWith("VACUUM");
            assertThat(db.run("select id from t where v = 7")).isEqualTo("31");
        }
    }

    @Test
    void anOlderSnapshot_keepsItsRows_andLosesNoUpdate() {
        dropColumns();
        try (var other = db.server.connect()) {
            db.run("begin isolation level repeatable read; select 1");
            assertThat(other.ask("vacuum full t")).startsWith("VACUUM");
            assertThat(number("sum(v) from t")).isEqualTo(15);
            assertThat(db.ask("update t set v = 2")).startsWith("! 40001");
        }
    }

    @Test
    void subscribers_getOnlyTheChangesAroundIt() {
        db.createSlot();
        dropColumns();
        db.run("insert into t values (31, 7)");
        db.run("vacuum full t");
        db.run("update t set v = 8 where id = 31");
        assertThat(db.decode().lines())
                .containsExactly(
                        "table public.t: INSERT: id[integer]:31 v[integer]:7 kept[text]:null",
                        "table public.t: UPDATE: id[integer]:31 v[integer]:8 kept[text]:null");
    }

    @Test
    void theDroppedValues_canStillBeBroughtBack() {
        var point = db.now();
        dropColumns();
        db.run("vacuum full t");
        db.run("alter table t add fixed uuid, add payload text");
        db.run("call ha.rewind_table('t', " + point + ")");
        assertThat(number("sum(length(payload)) from t")).isEqualTo(465_000);

        var rows = db.rows("t");
        db.run("drop table t");
        db.run("call ha.undrop_table('t')");
        assertThat(db.rows("t")).isEqualTo(rows);
    }

    @Test
    void anIndexOrCheckThatTheRowsViolate_staysInvalid() {
        dropColumns();
        db.run("alter table t add check (v > 0) not valid");
        assertThat(db.ask("create unique index concurrently u on t (v)")).startsWith("! 23505");
        db.run("vacuum full t");
        assertThat(number("count(*) from pg_index where not indisvalid")).isOne();
        db.run("delete from t where id > 2; reindex index u");
        assertThat(db.ask("insert into t values (3, 1)")).startsWith("! 23505");
    }

    @Test
    void cluster_stillRunsBesideACursor() {
        dropColumns();
        db.run(
                "begin; declare c cursor for select id from t order by id; fetch c; cluster t using"
                        + " t_pkey");
        assertThat(db.run("fetch c")).startsWith("2");
    }
}
