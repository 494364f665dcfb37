package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.support.MessageDigests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a client learns of a commit whose answer got lost, and for how long an idempotency key
/// holds.
class OutcomesTest {

    private static final String BEGIN_PAYMENT =
            "begin; set local ha.idempotency_key = 'k'; insert into payment values (1)";

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = open();
    private final Session other = open();

    private Session open() {
        return server.open(client);
    }

    @BeforeEach
    void createTables() {
        ask("create table payment (a int primary key); create table noise (id serial)");
    }

    @AfterEach
    void close() {
        session.close();
        other.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text).lines().findFirst().orElseThrow();
    }

    /// Answers a revision after everything until now.
    private long passTime() {
        client.ask(other, "insert into noise default values");
        try (var view = replica.open()) {
            return view.position().revision();
        }
    }

    private String pay() {
        ask(BEGIN_PAYMENT.replace("values (1)", "select count(*) from payment"));
        ask("commit");
        return ask("select count(*) from payment");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into noise default values",
                "insert into noise values (1)",
                "select setval('noise_id_seq', 5)",
                "select pg_create_physical_replication_slot('s')",
                "do 'begin for i in 1..20 loop execute ''create table t'' || i || ''()''; end loop;"
                        + " end'",
                "truncate payment; insert into payment select generate_series(1, 200000)"
            })
    void anInnerCommitWithoutAnAnswer_namesTheClientsTransaction_whichIsAborted(String statement) {
        ask("begin");
        var number = ask("select pg_current_xact_id()");
        replica.loseNextAnswer();

        var error = catchThrowableOfType(SqlException.class, () -> session.query(statement));
        var shown = session.fail(error);
        assertThat(shown.code()).isEqualTo("08007");
        assertThat(shown.fields().detail()).startsWith("Transaction " + number + " ");
        ask("rollback");
        assertThat(ask("select pg_xact_status('" + number + "')")).isEqualTo("aborted");
    }

    @Test
    void theStatusOfATransactionWithAKey_isKnownByItsNumber() {
        ask(BEGIN_PAYMENT);
        var number = ask("select pg_current_xact_id()");
        replica.loseNextAnswer();

        assertThat(ask("commit")).startsWith("! 08007 ");
        assertThat(ask("select pg_xact_status('" + number + "')")).isEqualTo("committed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "shop"})
    void theQueryInTheHintOfAnUnknownOutcome_findsTheCommit(String database) {
        ask("create database shop");
        try (var payer = server.sessions().open(new Login("postgres", true, database), client)) {
            payer.query("create table paid (a int)");
            payer.query("begin; set local ha.idempotency_key = 'k''s'; insert into paid select 1");
            replica.loseNextAnswer();

            var error = catchThrowableOfType(SqlException.class, () -> payer.query("commit"));
            var hint = String.valueOf(payer.fail(error).fields().hint());
            assertThat(hint).startsWith("SELECT ha.outcome('k''s', '0/");
            assertThat(client.ask(payer, hint.replace(" tells.", ""))).contains("committed");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 5", "50, 5", "2, 6"})
    void aKeyHolds_afterItsAbortedTriesAreForgotten(int aborted, int format) {
        replica.setFormat(format);
        for (int i = 0; i < aborted; i++) {
            assertThat(ask("select ha.outcome('k')")).isEqualTo("aborted");
        }
        long beforeCommit = passTime();
        assertThat(pay()).isEqualTo("1");

        replica.forgetOutcomesBefore(beforeCommit);
        transactions.deleteGarbage();

        assertThat(ask("select ha.outcome('k')")).isEqualTo("committed");
        assertThat(pay()).isEqualTo("1");

        replica.forgetOutcomesBefore(passTime());
        transactions.deleteGarbage();

        try (var view = replica.open();
                var counters = view.records(new byte[] {'c', 'I'}, new byte[] {'c', 'L'}, false)) {
            assertThat(counters.next()).as("a record outlives its outcome").isFalse();
        }
        assertThat(pay()).isEqualTo("2");
    }

    @Test
    void abortedIsFinal_forAnOpenSecondTry_whoseFirstIsForgotten() {
        ask("select ha.outcome('k')");
        long afterFirst = passTime();
        ask(BEGIN_PAYMENT);
        replica.forgetOutcomesBefore(afterFirst);

        assertThat(client.ask(other, "select ha.outcome('k', ha.snapshot_lsn())"))
                .startsWith("aborted");
        replica.forgetOutcomesBefore(passTime());
        transactions.deleteGarbage();
        assertThat(ask("commit")).startsWith("! 40001 ");
    }

    @Test
    void abortedIsFinal_forACommitThatWouldBeProposedAgain() {
        ask("begin isolation level serializable; table payment");
        ask("set local ha.idempotency_key = 'k'; insert into payment values (1)");
        replica.beforeNextCommit(() -> {
            assertThat(client.ask(other, "select ha.outcome('k')")).startsWith("aborted");
            passTime();
            replica.passRecentBound();
        });

        assertThat(client.ask(session, "commit")).contains("! 40001 ");
        assertThat(ask("select count(*) from payment")).isEqualTo("0");
    }

    @Test
    void aForgottenCommit_isUnknown_andOnlyLaterKeysCanBeAborted() {
        var before = ask("select ha.snapshot_lsn()");
        pay();
        replica.forgetOutcomesBefore(passTime());
        transactions.deleteGarbage();
        var after = ask("select ha.snapshot_lsn()");

        assertThat(ask("select ha.outcome('k', '" + before + "')")).isEqualTo("unknown");
        assertThat(ask("select ha.outcome('k') is null")).isEqualTo("t");
        assertThat(ask("select ha.outcome('new', '" + after + "')")).isEqualTo("aborted");
        assertThat(ask("select ha.outcome('new', 'FFF/0')")).isEqualTo("unknown");
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void theLoserOfARace_getsTheErrorOfARepeat_andCountsAsAborted(int format) {
        replica.setFormat(format);
        ask(BEGIN_PAYMENT);
        var number = ask("select pg_current_xact_id()");
        replica.beforeNextCommit(
                () -> client.ask(other, BEGIN_PAYMENT.replace("(1)", "(2)") + "; commit"));

        assertRepeat("commit");
        assertThat(ask("select array_agg(a) from payment")).isEqualTo("{2}");
        assertThat(ask("select pg_xact_status('" + number + "')")).isEqualTo("aborted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"insert into payment values (1)", "table noise", "select 1 / 0"})
    void anOpenAttempt_learnsOfTheOtherCommitAtItsNextStatement(String statement) {
        ask("begin; set local ha.idempotency_key = 'k'");
        client.ask(other, BEGIN_PAYMENT + "; commit");

        assertRepeat(statement);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set local $key = 'k'; $write",
                "$write; set local $key = 'k'",
                "$write where $set is not null",
                "do $$ begin perform $set; $write; end $$",
                "do $$ begin perform $set; $write; commit; end $$",
                "do $$ begin begin perform $set; exception when others then end; $write; end $$",
                "begin; savepoint s; set local $key = 'k'; rollback to s; $write; commit",
                "begin; set local $key = 'k'; savepoint s; set local $key = 'j'; rollback to s;"
                        + " $write; commit",
                "begin; set local $key = 'k'; reset all; $write; commit",
                "begin; set local $key = 'k'; set local $key = ''; $write; commit",
                "select pay()"
            })
    void aKeyAppliesToItsTransaction_howeverItIsSet(String form) {
        var set = "set_config('ha.idempotency_key', 'k', true)";
        var write = "insert into payment select (select count(*) from payment)";
        ask(
                "create function pay() returns void language sql as $$ select %s; %s $$"
                        .formatted(set, write));
        var text =
                form.replace("$key", "ha.idempotency_key")
                        .replace("$set", set)
                        .replace("$write", write);

        assertThat(client.ask(session, text)).doesNotContain("! ");
        assertRepeat(text);
        ask("rollback");
        assertThat(ask("select count(*) from payment")).isEqualTo("1");
        assertThat(ask("select current_setting('ha.idempotency_key') = ''")).isEqualTo("t");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter role postgres set ha.idempotency_key = 'k'",
                "alter database postgres set ha.idempotency_key = 'k'",
                "alter system set ha.idempotency_key = 'k'",
                "select set_config('ha.idempotency_key', 'k', false)",
                "create function f() returns int set ha.idempotency_key = 'k' return 1"
            })
    void aKeyThatWouldOutlastATransaction_isRefused(String statement) {
        assertThat(ask(statement)).startsWith("! 22023 ");
    }

    @Test
    void aRepeatWithAKeyOfTheSdk_failsAtItsSet() {
        var begin = "begin; set local ha.idempotency_key = 'ha.if_written:k'";
        ask(begin + "; insert into payment values (1); commit");

        assertRepeat(begin);
    }

    private void assertRepeat(String text) {
        var error =
                session.fail(catchThrowableOfType(SqlException.class, () -> session.query(text)));
        assertThat(error.code()).isEqualTo("23505");
        assertThat(error.fields().constraint()).isEqualTo("ha.idempotency_key");
    }

    @ParameterizedTest
    @CsvSource({"5, 5", "5, 6", "6, 6"})
    void eachRoleHasItsOwnKeys(int firstFormat, int secondFormat) {
        ask("create role clerk; grant all on payment to clerk");
        replica.setFormat(firstFormat);
        assertThat(pay()).isEqualTo("1");
        replica.setFormat(secondFormat);

        ask("set role clerk");
        assertThat(pay()).as("SET ROLE keeps the session user").isEqualTo("1");
        ask("set session authorization clerk");
        assertThat(ask("select ha.outcome('k')")).isEqualTo("aborted");
        assertThat(pay()).isEqualTo("2");
        assertThat(pay()).isEqualTo("2");
    }

    @Test
    void anAttemptFromBeforeTheEndOfAnUpgrade_excludesOneFromAfterIt() {
        replica.setFormat(5);
        ask(BEGIN_PAYMENT);
        replica.setFormat(6);
        client.ask(other, BEGIN_PAYMENT.replace("(1)", "(2)") + "; commit");

        assertRepeat("commit");
    }

    /// Returns the id under which release 0.5 commits the first attempt with the key `k`.
    private static TxnId idOfRelease05() {
        var name = "ha.idempotency_key/1/k".getBytes(StandardCharsets.UTF_8);
        var hash = ByteBuffer.wrap(MessageDigests.sha256().digest(name));
        return new TxnId(hash.getLong() | 1, hash.getLong());
    }

    private void commitAsRelease05() {
        var _ = replica.commit(new Effects(0, List.of(), List.of()).under(idOfRelease05(), 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void aKeyThatRelease05HasStored_stopsARepeat(int format) {
        replica.setFormat(format);
        commitAsRelease05();

        assertThat(ask("select ha.outcome('k')")).isEqualTo("committed");
        assertRepeat(BEGIN_PAYMENT);
    }

    @Test
    void duringAnUpgrade_anAttemptLosesToOneOfRelease05() {
        replica.setFormat(5);
        ask(BEGIN_PAYMENT);
        replica.beforeNextCommit(this::commitAsRelease05);

        assertRepeat("commit");
    }

    @Test
    void duringAnUpgrade_release05SeesTheCommit() {
        replica.setFormat(5);
        pay();

        assertThat(replica.status(idOfRelease05())).isEqualTo(TransactionStatus.COMMITTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "begin; set local search_path = public; notify c;"})
    void aCommitThatSucceedsAfterACancelRequest_reportsNoError(String begin) {
        var end = begin.isEmpty() ? "" : "; commit";
        replica.beforeNextCommit(session::cancel);

        assertThat(client.ask(session, begin + "insert into payment values (1)" + end))
                .doesNotContain("! ");
        assertThat(ask("table payment")).isEqualTo("1");
    }
}
