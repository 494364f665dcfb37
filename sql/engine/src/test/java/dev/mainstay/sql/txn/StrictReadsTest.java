package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.limits.RowLimitTest;
import dev.mainstay.sql.session.Session;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A statement sees what another node has acknowledged before it, although its own node lags.
class StrictReadsTest {

    private static final String SCHEMA =
            """
            create table t (v int); insert into t values (0);
            create function value() returns int stable language plpgsql
                as 'begin return (select v from t); end';
            create function zero() returns int immutable language sql as 'select 0';
            create domain low as int check (value <= value());
            create type mood as enum ('sad');
            create table plain (a int primary key, m mood); insert into plain values (7);
            create table filled (a int default value());
            create table checked (a int check (a <= value()));
            create table typed (a low);
            create table fired (a int); create table late (a int);
            create function fill() returns trigger language plpgsql
                as 'begin new.a := value(); return new; end';
            create trigger f before insert on fired for each row execute function fill();
            create function check_late() returns trigger language plpgsql
                as 'begin assert value() = 0; return new; end';
            create constraint trigger l after insert on late initially deferred
                for each row execute function check_late();
            create function now_value() returns int language plpgsql as 'begin return value(); end';
            create procedure p(inout a int) language plpgsql as 'begin a := value(); end';
            create sequence s; create role app; grant all on plain to app;
            """;

    private static final String SET = "update t set v = 1";

    private final MemoryReplica here = new MemoryReplica();
    private final MemoryReplica there = new MemoryReplica(here);
    private final TransactionManager transactions = here.newTransactionManager();
    private final MemoryServer serverHere = server(here, transactions);
    private final MemoryServer serverThere = server(there, there.newTransactionManager());
    private final TextClient client = new TextClient();
    private final Session session = serverHere.open(client);
    private final Session other = serverThere.open(client);

    /// @param before what the session does first
    /// @param change what the leader commits while the session's node lags
    /// @param answer how the answer to `statement` begins
    record Case(String before, String change, String statement, String answer) {

        Case(String change, String statement, String answer) {
            this("", change, statement, answer);
        }
    }

    static List<Case> cases() {
        return List.of(
                new Case(SET, "select value()", "1"),
                new Case(SET, "values (value())", "1"),
                new Case(
                        "begin isolation level repeatable read; select 1",
                        "create table newer (a int)",
                        "insert into newer values (1)",
                        "INSERT 0 1"),
                new Case(SET, "select 1::low", "1"),
                new Case(SET, "call p(0)", "1"),
                new Case(SET, "do 'begin assert value() = 1; end'", "DO"),
                new Case(SET, "insert into filled default values returning a", "1"),
                new Case(SET, "insert into checked values (1)", "INSERT"),
                new Case(SET, "insert into typed values (1)", "INSERT"),
                new Case(SET, "insert into fired values (5) returning a", "1"),
                new Case(SET, "insert into plain values ((select v from t)) returning a", "1"),
                new Case(
                        "prepare q as insert into t select v from t returning v",
                        SET,
                        "execute q",
                        "1"),
                new Case(
                        "prepare q as insert into plain values ($1) returning a",
                        SET,
                        "execute q(value())",
                        "1"),
                new Case("begin; insert into late values (1)", SET, "commit", "! P0004"),
                new Case("begin; declare c cursor for select now_value()", SET, "fetch c", "1"),
                new Case(
                        "create or replace function zero() returns int immutable language sql as"
                                + " 'select 1'",
                        "select zero()",
                        "1"),
                new Case("drop table filled", "select 'filled'::regclass", "! 42P01"),
                new Case("create table fresh ()", "select to_regclass('fresh')", "fresh"),
                new Case(
                        "grant select on t to app",
                        "select has_table_privilege('app', 't', 'select')",
                        "t"),
                new Case("alter type mood add value 'ok'", "select enum_last(null::mood)", "ok"),
                new Case("alter sequence s restart 50", "select nextval('s')", "50"),
                new Case("create role fresh", "set role fresh", "SET"),
                new Case(
                        "create type fresh as enum ()",
                        "prepare q (fresh) as select $1",
                        "PREPARE"),
                new Case(
                        "alter type mood rename value 'sad' to 'ok'",
                        "insert into plain values (1, 'sad')",
                        "! 22P02"),
                new Case(
                        "set role app",
                        "revoke insert on plain from app",
                        "insert into plain values (1)",
                        "! 42501"));
    }

    static List<Case> changesByKey() {
        return List.of(
                new Case(
                        "begin isolation level serializable",
                        SET,
                        "update t set v = v + 1 returning v",
                        "2"),
                new Case(
                        "prepare q (mood) as update plain set m = $1 returning m",
                        "alter type mood add value 'ok'",
                        "execute q('ok')",
                        "ok"),
                new Case(
                        "insert into plain values (8)",
                        "update plain set m = 'sad' where a = 8",
                        "UPDATE 1"),
                new Case(
                        "begin",
                        "insert into plain values (8)",
                        "delete from plain where a = 8",
                        "DELETE 1"),
                new Case("begin", "delete from plain", "delete from plain where a = 7", "DELETE 0"),
                new Case("delete from plain", "update plain set m = 'sad' where a = 7", "UPDATE 0"),
                new Case(
                        "insert into plain values (8)",
                        "select a from plain where a = 8 for update",
                        "8"),
                new Case(
                        "update plain set m = 'sad'",
                        "select m from plain where a = 7 for share",
                        "sad"),
                new Case(
                        "begin",
                        "alter type mood add value 'ok'",
                        "update plain set m = 'ok' where a = 7",
                        "UPDATE 1"),
                new Case(
                        "update plain set m = 'sad'",
                        "delete from plain where a = 7 and m = 'sad'",
                        "DELETE 1"),
                new Case(
                        "insert into plain values (8)",
                        "delete from plain where a in (7, 8)",
                        "DELETE 2"),
                new Case(
                        "update plain set m = 'sad'",
                        "delete from plain where a = 7 returning m",
                        "sad"),
                new Case(
                        "set role app",
                        "revoke delete on plain from app",
                        "delete from plain where a = 7",
                        "! 42501"));
    }

    static List<Case> changesOutsideTheSnapshot() {
        return List.of(
                new Case(
                        "select nextval('s')",
                        "select setval('s', 1000)",
                        "insert into plain values (nextval('s')) returning a > 1000",
                        "t"),
                new Case(
                        "set role app; begin isolation level repeatable read; select 1",
                        "revoke select on plain from app",
                        "select from plain",
                        "! 42501"));
    }

    static List<Case> builtInsThatReadRows() {
        return List.of(
                new Case(
                        "select lo_from_bytea(1, 'a')",
                        "select lo_put(1, 0, 'abc')",
                        "insert into plain values (length(lo_get(1))) returning a",
                        "3"),
                new Case(
                        SET,
                        "insert into plain values (1) returning ts_rewrite('a', $$select"
                                + " 'a'::tsquery, v::text::tsquery from t$$)",
                        "'1'"),
                new Case(
                        "select nextval('s')",
                        "select setval('s', 1000)",
                        "insert into plain values (pg_sequence_last_value('s')) returning a",
                        "1000"));
    }

    private static MemoryServer server(MemoryReplica replica, TransactionManager transactions) {
        var server = new MemoryServer(transactions);
        replica.setCounting(server.engine()::serveSequenceRequest);
        return server;
    }

    @BeforeEach
    void createSchema() {
        assertThat(ask(SCHEMA)).doesNotContain("! ");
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

    private void changeThere(String text) {
        assertThat(client.ask(other, text)).doesNotContain("! ");
    }

    @ParameterizedTest
    @MethodSource({"cases", "changesByKey", "changesOutsideTheSnapshot", "builtInsThatReadRows"})
    void throughAFollower(Case test) {
        here.setStandby(true);
        there.setStandby(false);
        assertThat(ask(test.before)).doesNotContain("! ");
        here.lag(false);
        changeThere(test.change);

        assertThat(ask(test.statement)).startsWith(test.answer);
    }

    @ParameterizedTest
    @MethodSource({"cases", "changesByKey", "changesOutsideTheSnapshot", "builtInsThatReadRows"})
    void onALeaderThatWasDeposedWithoutItsKnowledge(Case test) {
        assertThat(ask(test.before)).doesNotContain("! ");
        here.lag(true);
        there.setStandby(false);
        changeThere(test.change);

        assertThat(ask(test.statement)).startsWith(test.answer);
    }

    @Test
    void aLockThatAStaleSnapshotHasPredicted_isReleasedWithItsStatement() {
        here.setStandby(true);
        there.setStandby(false);
        ask("begin");
        here.lag(false);
        changeThere("update plain set m = 'sad'");

        assertThat(ask("delete from plain where a = 7 and m is null")).startsWith("DELETE 0");
        changeThere("select from plain for update nowait");
    }

    @Test
    void throughAFollower_anInsertDrawsOnce_andOnlyIfItMay() {
        here.setStandby(true);
        there.setStandby(false);
        var insert = "insert into plain values (nextval('s')) returning a";
        assertThat(ask(insert)).startsWith("1\n");
        ask("set role app");
        assertThat(ask(insert)).startsWith("! 42501");
        here.lag(false);
        changeThere("grant usage on s to app");

        assertThat(ask(insert)).startsWith("2\n");
    }

    @Test
    void throughAFollower_anInsertThatIsCompiledAgain_skipsNoSequenceValue() {
        here.setStandby(true);
        there.setStandby(false);
        var insert = "insert into plain values (nextval('s')) returning a";
        assertThat(ask(insert)).startsWith("1\n");
        here.lag(false);
        changeThere("create table fresh ()");

        assertThat(ask(insert)).startsWith("2\n");
    }

    @Test
    void throughAFollower_aValueThatDoesNotFitItsColumn_isDrawnOnce() {
        here.setStandby(true);
        there.setStandby(false);
        changeThere("select setval('s', 3000000000)");

        assertThat(ask("insert into plain values (nextval('s'))")).startsWith("! 22003");
        assertThat(ask("select nextval('s')")).startsWith("3000000002\n");
    }

    @Test
    void throughAFollower_aSeedGivesTheSameRandomValues() {
        here.setStandby(true);
        there.setStandby(false);
        var insert = "insert into plain values (floor(random() * 1000)) returning a";
        var merge =
                "merge into plain using (values (1), (2)) v on false"
                        + " when not matched then insert values (floor(random() * 1000))";
        ask("select setseed(0.5)");

        assertThat(ask(insert)).startsWith("985\n");
        assertThat(ask(merge)).startsWith("MERGE 2");
        assertThat(ask("select a from plain order by a")).startsWith("7\n129\n825\n985\n");
    }

    @Test
    void throughAFollower_anInsertThatAFreshRevokeRefuses_drawsNoValue() {
        here.setStandby(true);
        there.setStandby(false);
        changeThere("grant usage on s to app");
        ask("begin; set local role app; savepoint a");
        here.lag(false);
        changeThere("revoke insert on plain from app");
        assertThat(ask("insert into plain values (nextval('s'))")).startsWith("! 42501");

        ask("rollback to a");
        assertThat(ask("select nextval('s')")).startsWith("1\n");
    }

    @Test
    void throughAFollower_aValueThatOnlyTheDryRunNeeded_isNotUsedLater() {
        here.setStandby(true);
        there.setStandby(false);
        ask("begin");
        here.lag(false);
        changeThere("delete from plain");
        assertThat(ask("update plain set a = nextval('s') where a = 7")).startsWith("UPDATE 0");
        changeThere("select setval('s', 50)");

        assertThat(ask("select nextval('s')")).startsWith("51\n");
    }

    @Test
    void throughAFollower_aParseThatCameWithItsBind_describesTheNewestObjects() {
        here.setStandby(true);
        there.setStandby(false);
        ask("create schema early; set search_path = early, public");
        here.lag(false);
        changeThere("create table early.plain (a text, b int)");

        session.parseBeforeBind("", "insert into plain values ('x') returning *", List.of());
        session.bind("", "", new RowLimitTest.NoArguments(), new short[0], true);
        assertThat(session.describePortal("").columns()).hasSize(2);

        here.lag(false);
        changeThere("drop function zero; create function zero() returns text return 'none'");
        session.parseBeforeBind(
                "q", "delete from public.plain where a = 7 returning zero()", List.of());
        session.bind("", "", new RowLimitTest.NoArguments(), new short[0], true);
        assertThat(session.describeStatement("q").columns())
                .singleElement()
                .matches(column -> column.type().name().equals("text"));
    }

    @Test
    void throughAFollower_aFixedSnapshotIsProven_althoughItsFirstStatementHasFailed() {
        here.setStandby(true);
        there.setStandby(false);
        ask("begin isolation level repeatable read; savepoint a");
        here.lag(false);
        changeThere(SET);
        session.parseBeforeBind("", "delete from plain", List.of());
        var _ = session.fail(SqlErrors.protocolViolation("invalid message format"));

        ask("rollback to a");
        assertThat(ask("select v from t")).startsWith("1\n");
    }

    @Test
    void throughAFollower_aStatementThatIsNotPrepared_mayGetOtherResultColumns() {
        here.setStandby(true);
        there.setStandby(false);
        here.lag(false);
        changeThere("drop function zero; create function zero() returns text return 'none'");

        assertThat(ask("update plain set m = null where a = 7 returning zero()"))
                .startsWith("none\n");
    }

    @Test
    void throughAFollower_aFixedSnapshotGetsTheNewestCatalogWithEachTableLock() {
        here.setStandby(true);
        there.setStandby(false);
        ask("set role app; select from plain");
        ask("begin isolation level repeatable read; select 1");
        here.lag(false);
        changeThere("revoke select on plain from app");

        assertThat(ask("select from plain")).startsWith("! 42501");
    }

    @Test
    void throughAFollower_aFixedSnapshotGetsTheNewestFunctions_withoutANewLock() {
        here.setStandby(true);
        there.setStandby(false);
        ask("begin isolation level repeatable read; select zero() from plain");
        here.lag(false);
        changeThere("create or replace function zero() returns int return 5");

        assertThat(ask("select zero() from plain")).startsWith("5\n");
    }

    @Test
    void throughAFollower_aWriteUnderAFixedSnapshotGetsTheNewestPrivileges() {
        here.setStandby(true);
        there.setStandby(false);
        ask("set role app; begin isolation level repeatable read; select 1");
        here.lag(false);
        changeThere("revoke delete on plain from app");

        assertThat(ask("delete from plain where a = 7")).startsWith("! 42501");
    }

    @Test
    void throughAFollower_aSuspendedPortalKeepsOnlyTheRowsThatItHasSent() {
        here.setStandby(true);
        there.setStandby(false);
        ask("insert into plain values (8)");
        ask("begin");
        session.parseBeforeBind("", "select a from plain order by a for update", List.of());
        session.bind("", "", new RowLimitTest.NoArguments(), new short[0], true);
        session.execute("", 1);

        assertThat(client.ask(other, "select a from plain for update skip locked"))
                .startsWith("8\nSELECT 1");
    }

    @Test
    void throughAFollower_aDryRunCountsInNoStatistics() {
        here.setStandby(true);
        there.setStandby(false);
        var counts = "select n_tup_ins, n_tup_upd from pg_stat_user_tables where relname = 'late'";
        ask("insert into late values (0)");
        ask("update late set a = 1");

        assertThat(ask(counts)).startsWith("1|1\n");
    }

    @Test
    void throughAFollower_anInsertFindsNoLaterValueOfItsSequence() {
        here.setStandby(true);
        there.setStandby(false);
        var insert =
                "insert into plain values (nextval('s')) returning a < (select max(a) from late)";
        there.setCounting(request -> {
            var answer = serverThere.engine().serveSequenceRequest(request);
            changeThere("insert into late values (nextval('s'))");
            return answer;
        });
        changeThere("insert into late values (0)");

        assertThat(ask(insert)).endsWith("f\nINSERT 0 1\n");
    }

    @Test
    void throughAFollower_aFixedSnapshotHasNoLaterValueThanItsFirstInsert() {
        here.setStandby(true);
        there.setStandby(false);
        changeThere("select nextval('s')");
        ask("select v from t");
        there.setCounting(request -> {
            var answer = serverThere.engine().serveSequenceRequest(request);
            changeThere("update t set v = nextval('s')");
            return answer;
        });
        ask("begin isolation level repeatable read");
        ask("insert into plain values (nextval('s'))");

        assertThat(ask("select v < currval('s') from t")).startsWith("t\n");
    }

    @Test
    void throughAFollower_aFixedSnapshotSkipsNoValue_whileOthersCommit() {
        here.setStandby(true);
        there.setStandby(false);
        changeThere("select nextval('s')");
        there.setCounting(request -> {
            changeThere("update t set v = v + 1");
            var answer = serverThere.engine().serveSequenceRequest(request);
            changeThere("update t set v = v + 1");
            return answer;
        });
        ask("begin isolation level repeatable read");

        assertThat(ask("insert into plain values (nextval('s')) returning a")).contains("2\n");
    }

    @Test
    void sessionsOfTwoNodes_drawFromOneReservedBlock() {
        here.setStandby(true);
        there.setStandby(false);
        changeThere("alter sequence s owned by plain.a");
        changeThere("select nextval('s')");
        long reserved = there.lsn();

        assertThat(ask("select nextval('s')")).startsWith("2\n");
        changeThere("select nextval('s')");
        assertThat(there.lsn()).isEqualTo(reserved);
    }

    @Test
    void aPlainInsert_doesNotFail_becauseItsSnapshotWasStale() {
        ask("begin; set local role app");
        here.lag(true);
        there.setStandby(false);
        changeThere("grant insert on t to app");

        assertThat(ask("insert into t values (1)")).startsWith("! 40001 ");
    }

    @Test
    void aPlainInsertUnderAFixedSnapshot_leavesItsProofToTheCommit() {
        ask("set role app");
        ask("begin isolation level repeatable read; select from plain");
        long before = here.proofs();
        here.lag(true);
        there.setStandby(false);
        changeThere("revoke insert on plain from app");

        assertThat(ask("insert into plain values (1)")).startsWith("INSERT");
        assertThat(here.proofs()).isEqualTo(before);
        assertThat(ask("commit")).startsWith("! 40001 ");
    }

    @Test
    void aPlainInsert_outlivesASwitchoverAndLaterDdl() {
        ask("begin; insert into plain values (1)");
        transactions.leaderSnapshots().prove();
        here.setStandby(true);
        there.setStandby(false);
        changeThere("create table fresh ()");

        assertThat(ask("commit")).startsWith("COMMIT");
    }

    @Test
    void aChangeOfOneRow_costsAStrictRead_onlyIfItFindsNoRow() {
        long before = here.proofs();

        assertThat(ask("update plain set m = 'sad' where a = 7")).startsWith("UPDATE 1");
        assertThat(ask("delete from plain where a = 7")).startsWith("DELETE 1");
        assertThat(here.proofs()).isEqualTo(before);

        assertThat(ask("delete from plain where a = 7")).startsWith("DELETE 0");
        assertThat(here.proofs()).isEqualTo(before + 1);
    }

    @Test
    void onlyTheBindThatArrivedWithItsParse_sharesItsStrictRead() {
        long before = here.proofs();

        session.parseBeforeBind("", "select v from t", List.of());
        session.bind("first", "", new RowLimitTest.NoArguments(), new short[0]);
        assertThat(here.proofs()).isEqualTo(before + 1);

        session.bind("second", "", new RowLimitTest.NoArguments(), new short[0]);
        assertThat(here.proofs()).isEqualTo(before + 2);
    }

    @Test
    void constantsAndPlainInserts_costNoStrictRead() {
        ask("select pg_advisory_lock(7)");
        long before = here.proofs();

        assertThat(ask("select pg_advisory_unlock(7)")).startsWith("t");
        assertThat(ask("select 1, 'a'; select pg_is_in_recovery()")).doesNotContain("! ");
        assertThat(ask("insert into plain values (1, 'sad'), (nextval('s') + 1, null) returning a"))
                .startsWith("1");
        assertThat(ask("insert into plain values (1) on conflict (a) do update set m = null"))
                .startsWith("INSERT");

        assertThat(here.proofs()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"all", "leader"})
    void onAStandby_aFixedSnapshotGetsTheNewestPrivileges_ifAllNodesAreFresh(String leases) {
        ask("alter system set ha.read_leases = '" + leases + "'");
        here.setStandby(true);
        there.setStandby(false);
        try (var standby = serverHere.connect()) {
            standby.ask("set role app");
            standby.ask("begin isolation level repeatable read; select 1");
            here.lag(false);
            changeThere("revoke select on plain from app");

            assertThat(standby.ask("select a from plain"))
                    .startsWith(leases.equals("all") ? "! 42501" : "7");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"uuidv7()", "clock_timestamp()"})
    void throughAFollower_noTimeIsOlderThanTheStatementsSnapshot(String time) {
        here.setStandby(true);
        there.setStandby(false);
        changeThere("create table events as select 0 as n, %s as at".formatted(time));
        // The leader draws between the dry run and the real run.
        there.setCounting(request -> {
            changeThere("update events set at = %s; select pg_sleep(0.002)".formatted(time));
            return serverThere.engine().serveSequenceRequest(request);
        });
        ask("insert into events values (nextval('s'), %s)".formatted(time));

        assertThat(ask("select n from events order by at")).startsWith("0\n1\n");
    }

    @Test
    void aTransactionWithAnId_commitsOnALeaderThatWasDeposedWithoutItsKnowledge() {
        ask("begin; select txid_current(); " + SET);
        here.lag(true);
        there.setStandby(false);

        assertThat(ask("commit")).startsWith("COMMIT");
    }
}
