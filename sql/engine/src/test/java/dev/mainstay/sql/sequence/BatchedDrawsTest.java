package dev.mainstay.sql.sequence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements that draw many sequence values through a follower.
class BatchedDrawsTest {

    private static final String FILL = "insert into t (v) select generate_series(1, 1000)";

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryServer leader = new MemoryServer(first.newTransactionManager());
    private final MemoryServer follower =
            new MemoryServer(new MemoryReplica(first).standby().newTransactionManager());
    private final TextClient client = new TextClient();
    private final Session session = follower.open(client);
    private final Server.Connection other = leader.connect();
    private final List<byte[]> requests = new ArrayList<>();
    private Runnable beforeRequest = () -> {};

    BatchedDrawsTest() {
        first.setCounting(request -> {
            beforeRequest.run();
            requests.add(request);
            return leader.engine().serveSequenceRequest(request);
        });
        session.settings().setDefault("ha.route", "leader");
        run("create table t (id serial primary key, v int); create table source (v int)");
        run("insert into source select generate_series(1, 1000)");
    }

    @AfterEach
    void close() {
        session.close();
        other.close();
        follower.close();
        leader.close();
    }

    private String run(String sql) {
        var answer = client.ask(session, sql);
        assertThat(answer).doesNotContain("!");
        return answer.lines().findFirst().orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                FILL,
                FILL + " on conflict do nothing",
                "with i as (insert into t (v) table source returning id) select count(*) from i",
                "copy t (v) from stdin",
                "drop table t; alter table source rename to t; alter table t add id serial",
                "alter table t drop id, add id bigint generated always as identity; " + FILL
            })
    void manyRows_takeFewRequests_andLeaveNoGap(String statement) {
        client.copyData = new ByteArrayInputStream("1\n".repeat(1000).getBytes(UTF_8))::read;
        run(statement);
        assertThat(requests).hasSizeLessThan(60);
        assertThat(run("select lastval()")).isEqualTo("1000");
        assertThat(other.ask("insert into t (v) values (0) returning id")).startsWith("1001\n");
        assertThat(run("select count(distinct id) from t where id between 1 and 1001"))
                .isEqualTo("1001");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into t (v) select * from (table source for update) locked",
                "with u as (update source set v = v returning v) insert into t (v) table u",
                "insert into t (v) select fresh(v) from source",
                "create aggregate latest(*) (sfunc = fresh, stype = int); insert into t (v) select"
                        + " latest(*) over (order by v) from source",
                "alter table t add w int default fresh(1); copy t (v) from stdin"
            })
    void aStatementThatCanSeeLaterCommits_drawsEachValueInItsTurn(String statement) {
        client.copyData = new ByteArrayInputStream("1\n".repeat(1000).getBytes(UTF_8))::read;
        run("create function fresh(int) returns int language plpgsql as 'begin return $1; end'");
        run(statement);
        assertThat(requests).hasSizeGreaterThanOrEqualTo(1000);
    }

    @Test
    void aFailedStatement_usesUpOnlyWhatItHasDrawn() {
        run("alter table t add check (v < 700)");
        assertThat(client.ask(session, FILL)).contains("23514");
        assertThat(run("select nextval('t_id_seq')")).isEqualTo("701");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nextval('t_id_seq')",
                "setval('t_id_seq', new.id + 1)",
                "setval('t_id_seq', last_value + 1) from t_id_seq"
            })
    void aTriggerThatUsesTheSequence_findsItAtTheCurrentRow(String use) {
        run(
                "create function skip() returns trigger language plpgsql as $$begin perform %s; return new; end$$"
                        .formatted(use));
        run(
                "create trigger s before insert on t for each row when (new.v % 100 = 0) execute"
                        + " function skip()");
        run(FILL);
        assertThat(run("select count(*) from t where id = v + (v - 1) / 100")).isEqualTo("1000");
    }

    @Test
    void anUpsert_showsEachRowsValueToAWhenClause() {
        run("create function f() returns trigger language plpgsql as 'begin return new; end'");
        run(
                "create trigger f after insert on t for each row when (nextval('t_id_seq') > 0)"
                        + " execute function f()");
        run(FILL + " on conflict do nothing");
        assertThat(run("select count(*) from t where id = 2 * v - 1")).isEqualTo("1000");
    }

    @Test
    void anUpsert_showsEachRowsValueToAScanOfTheSequence() {
        var upsert =
                "with i as ("
                        + FILL
                        + " on conflict do nothing returning id, (select last_value from"
                        + " t_id_seq where id > 0)) select count(*) from i where id = last_value";
        assertThat(run(upsert)).isEqualTo("1000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(json_populate_record(null::pair, json_build_object('a', v))).a",
                "(select a[1] from json_to_record(json_build_object('a', array[v])) r (a next[]))",
                "(to_json(source) ->> 'm')::int"
            })
    void anUpsert_showsEarlierRowsToUserCodeThatABuiltInFunctionCalls(String value) {
        // The sleep ends the dry run, which would make reading ahead needless.
        run(
                "create function seen() returns bigint language sql as 'select pg_sleep(0); select"
                        + " count(*) from t'");
        run("create domain next as int check (value = seen() + 1); create type pair as (a next)");
        run("create type mood as enum ('ok'); alter table source add m mood default 'ok'");
        run("create function f(mood) returns json language sql as 'select to_json(seen() + 1)'");
        run("create cast (mood as json) with function f");
        run("insert into t select v, " + value + " from source where v < 9 on conflict do nothing");
        assertThat(run("select count(*) from t where id = v")).isEqualTo("8");
    }

    @Test
    void anUpsert_takesTurnsWithAnotherInsertOfTheStatement() {
        run("create table child (id int default nextval('t_id_seq'), parent int)");
        var chain =
                "with i as ("
                        + FILL
                        + " on conflict do nothing returning id) insert into child (parent)"
                        + " table i";
        run(chain);
        assertThat(run("select count(*) from child where id = parent + 1")).isEqualTo("1000");
    }

    @Test
    void aDescendingSequence_endsAtItsLimit_andACyclingOneBeginsAgain() {
        run("alter sequence t_id_seq increment -3 minvalue -300 maxvalue -3 start -3 restart");
        run("alter table t drop constraint t_pkey");
        assertThat(client.ask(session, FILL)).contains("2200H");
        assertThat(run("select currval('t_id_seq')")).isEqualTo("-300");
        run("alter sequence t_id_seq cycle; " + FILL);
        assertThat(run("select count(*) from t where id = -3 - (v - 1) % 100 * 3"))
                .isEqualTo("1000");
    }

    @Test
    void noValueIsDrawnTwice_besideAnotherSession_orAfterARepeatedRequest() {
        beforeRequest =
                () -> assertThat(other.ask("insert into t (v) values (0)")).doesNotContain("!");
        run(FILL);
        beforeRequest = () -> {};
        run(FILL);
        var giveBack = requests.getLast();
        run(FILL);
        var _ = leader.engine().serveSequenceRequest(giveBack);
        run(FILL);
        assertThat(run("select count(*) from t where v > 0")).isEqualTo("4000");
    }
}
