package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.txn.MemoryReplica;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node that can prove no snapshot answers the queries about its status, and no others.
class DiagnosisWithoutMajorityTest {

    private static final String SCHEMA =
            """
            create table t (v int); insert into t values (0); create sequence s;
            create function value() returns int stable language sql as 'select v from t';
            create function all_values() returns setof int stable language sql as 'table t';
            create function add(int, text) returns int stable language sql as 'select value()';
            create aggregate total(text) (sfunc = add, stype = int);
            create operator <+> (function = add, leftarg = int, rightarg = text);
            create operator <@> (function = lo_get, rightarg = oid); select lo_from_bytea(1, 'a');
            create domain low as int check (value <= value());
            create view own as select 1 from pg_locks;
            """;

    private static final List<String> DIAGNOSTIC =
            List.of(
                    "table ha.health",
                    "select count(*), max(now() - backend_start) from pg_stat_activity",
                    "select relname, n_live_tup from pg_stat_user_tables where relid ="
                            + " 't'::regclass",
                    "select datname, mode from pg_locks join pg_database d on d.oid = database",
                    "with m as (table ha.members) select (select count(*) from m) union select 1",
                    "select pg_current_wal_lsn() - replay_lsn from pg_stat_replication",
                    "select setting from pg_settings where name = 'work_mem'",
                    "select current_setting('work_mem'), current_user, now()",
                    "select pg_size_pretty(pg_database_size(current_database()))",
                    "show ha.route");

    private static final List<String> STRICT =
            List.of(
                    "table t",
                    "table ha.kv",
                    "table own",
                    "table pg_stats",
                    "select v from ha.health, t",
                    "select (select v from t) from ha.health",
                    "select from ha.health where exists (select from (table t) x)",
                    "with x as (table t) select from ha.health, x",
                    "with x as (delete from t) table ha.health",
                    "select value() from ha.health",
                    "select * from ha.health, all_values()",
                    "select total(status) from ha.health",
                    "select 1 <+> status from ha.health",
                    "select <@> 1::oid from ha.health",
                    "select members::low from ha.health",
                    "select last_value from ha.health, s",
                    "select nextval('s') from ha.health",
                    "select pg_sequence_last_value('s') from ha.health",
                    "select ha.snapshot_lsn()",
                    "select pg_current_wal_lsn()",
                    "select 't'::regclass",
                    "select from pg_class where current_setting('work_mem') <> ''",
                    "select missing from ha.health");

    private final MemoryReplica here = new MemoryReplica();
    private final MemoryReplica there = new MemoryReplica(here);
    private final MemoryServer serverHere = new MemoryServer(here.newTransactionManager());
    private final MemoryServer serverThere = new MemoryServer(there.newTransactionManager());
    private final TextClient client = new TextClient();
    private final Session session = serverHere.open(client);
    private final Session other = serverThere.open(client);

    @BeforeEach
    void followTheOtherNode() {
        assertThat(ask(SCHEMA)).doesNotContain("! ");
        here.setStandby(true);
        there.setStandby(false);
    }

    @AfterEach
    void close() {
        session.close();
        other.close();
        serverHere.close();
        serverThere.close();
    }

    private String ask(String text) {
        return client.ask(session, text);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyDiagnosticQueriesAnswer(boolean isNoticed) {
        ask("prepare health as table ha.health; prepare rows as table t");
        here.failProofs(isNoticed);

        for (var isolation : List.of("read committed", "serializable")) {
            ask("set default_transaction_isolation = '" + isolation + "'");
            DIAGNOSTIC.forEach(query -> assertThat(ask(query)).as(query).doesNotContain("! "));
            STRICT.forEach(query -> assertThat(ask(query)).as(query).startsWith("! 57P03"));
            assertThat(ask("execute health")).doesNotContain("! ");
            assertThat(ask("execute rows")).startsWith("! 57P03");
        }
    }

    @Test
    void withoutALeader_noProofIsAwaited() {
        here.failProofs(true);
        long before = here.proofs();

        DIAGNOSTIC.forEach(this::ask);

        assertThat(here.proofs()).isEqualTo(before);
    }

    @Test
    void withALeader_aStatusViewIsFresh() {
        here.lag(false);
        client.ask(other, "create table newer ()");

        assertThat(ask("select relname from pg_stat_user_tables")).contains("newer");
    }

    @Test
    void aTransactionDoesNotKeepTheSnapshotOfADiagnosticQuery() {
        here.lag(false);
        client.ask(other, "update t set v = 1");
        here.failProofs(true);
        assertThat(ask("begin isolation level repeatable read; table ha.health; savepoint p"))
                .doesNotContain("! ");
        assertThat(ask("table t")).startsWith("! 57P03");
        assertThat(ask("rollback to p; select 1")).contains("! 57P03");
        assertThat(ask("rollback to p; table ha.health")).doesNotContain("! ");
        here.allowProofs();

        assertThat(ask("table t")).startsWith("1\n");
    }

    @Test
    void aDiagnosticQueryLeavesAFixedSnapshotAlone() {
        ask("begin isolation level repeatable read; table t");
        client.ask(other, "update t set v = 1");
        here.failProofs(true);
        assertThat(ask("table ha.health")).doesNotContain("! ");
        here.allowProofs();

        assertThat(ask("table t")).startsWith("0\n");
    }
}
