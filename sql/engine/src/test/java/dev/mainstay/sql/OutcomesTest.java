package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.store.TransactionStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
            var query = "SELECT ha.outcome('k''s')";
            assertThat(payer.fail(error).fields().hint()).isEqualTo(query + " tells.");
            assertThat(client.ask(payer, query)).contains("committed");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 50})
    void aKeyHolds_afterItsAbortedTriesAreForgotten(int aborted) {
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
                var counters = view.records(new byte[] {'c', 'I'}, new byte[] {'c', 'J'}, false)) {
            assertThat(counters.next()).as("a counter outlives its outcome").isFalse();
        }
        assertThat(pay()).isEqualTo("2");
    }

    @Test
    void abortedIsFinal_forAnOpenSecondTry_whoseFirstIsForgotten() {
        ask("select ha.outcome('k')");
        long afterFirst = passTime();
        ask(BEGIN_PAYMENT);
        replica.forgetOutcomesBefore(afterFirst);

        assertThat(client.ask(other, "select ha.outcome('k')")).startsWith("aborted");
        assertThat(ask("commit")).startsWith("! 40001 ");
    }

    @Test
    void abortedIsFinal_forACommitThatWouldBeProposedAgain() {
        ask("begin isolation level serializable; table payment");
        ask("set local ha.idempotency_key = 'k'; insert into payment values (1)");
        replica.beforeNextCommit(() -> {
            assertThat(transactions.outcome("k")).isEqualTo(TransactionStatus.ABORTED);
            passTime();
            replica.passRecentBound();
        });

        assertThat(client.ask(session, "commit")).contains("! 40001 ");
        assertThat(ask("select count(*) from payment")).isEqualTo("0");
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
