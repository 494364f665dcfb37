package dev.mainstay.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.undo.UndoSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Virtual generated columns in the past, in streams of changes, and in the undo procedures.
class VirtualColumnsTest {
    private final UndoSession db = new UndoSession();

    @BeforeEach
    void create() {
        db.run(
                """
                create table t (k int primary key, v int generated always as (coalesce(a, 7) * 2) not null, a int);
                insert into t (k, a) values (1, 1), (2, null)
                """);
    }

    @AfterEach
    void close() {
        db.close();
    }

    @Test
    void thePast_hasTheExpressionOfItsTime() {
        var then = db.now();
        db.run(
                "alter table t alter v type text, alter v set expression as ('x' || k); update t"
                        + " set a = 5");
        var query =
                ("select g, v, p from generate_series(2, 3) g left join t for system_time as of %s"
                                + " p on k = g order by g")
                        .formatted(then);
        assertThat(db.run(query)).isEqualTo("2|14|(2,14,)\n3||");
        db.run("set ha.as_of = " + then);
        assertThat(db.run("select v from t where k = 1")).isEqualTo("2");
        db.run("reset ha.as_of");
        db.run("call ha.rewind_table('t', " + then + ")");
        assertThat(db.run("select * from t order by k")).isEqualTo("1|x1|1\n2|x2|");
    }

    @Test
    void changes_leaveTheColumnOut_butPoliciesSeeIt() {
        db.run(
                """
                create role reader; grant select, history on t to reader; alter table t enable row level security;
                create policy low on t using (v < 10)
                """);
        var begin = db.run("select ha.snapshot_lsn()");
        db.run("insert into t (k, a) values (3, 3), (4, 40)");
        var query =
                ("set role reader; select new_values from ha.changes('%s') where operation is not"
                                + " null")
                        .formatted(begin);
        assertThat(db.run(query)).isEqualTo("{3,3}");
    }

    @Test
    void aPublication_filtersByTheValue() {
        db.run(
                "alter table t replica identity full; create publication p for table t where (v >"
                        + " 10)");
        db.run("select pg_create_logical_replication_slot('s', 'pgoutput')");
        db.run("insert into t (k, a) values (3, 3), (4, 40)");
        var inserts =
                """
                select get_byte(data, 7), position('40' in data) > 0
                from pg_logical_slot_get_binary_changes('s', null, null, 'proto_version', '1', 'publication_names', 'p')
                where get_byte(data, 0) = ascii('I')
                """;
        assertThat(db.run(inserts)).isEqualTo("2|t");
    }

    @Test
    void aDroppedTable_comesBackWithItsExpressionsAndNotNullConstraints() {
        db.run(
                """
                set ha.postgres_version = 18;
                alter table t add n int constraint mine not null no inherit default 0;
                create table child (v int generated always as (k), constraint own not null k) inherits (t);
                insert into child (k) values (9); alter table t add constraint late not null a not valid;
                comment on constraint late on t is 'why'
                """);
        var describe =
                """
                select conrelid::regclass::text, conname, pg_get_constraintdef(oid), conislocal, obj_description(oid, 'pg_constraint')
                from pg_constraint where contype = 'n' order by 1, 2;
                select * from t order by k; select * from child;
                select attgenerated from pg_attribute where attname = 'v' and attrelid >= 16384
                """;
        var before = db.run(describe);
        db.run("drop table t cascade");
        db.run("call ha.undrop_table('t, child')");
        assertThat(db.run(describe)).isEqualTo(before);
    }
}
