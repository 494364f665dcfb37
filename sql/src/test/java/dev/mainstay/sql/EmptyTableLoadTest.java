package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.service.OneNodeCluster;
import dev.mainstay.sql.session.Login;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A large COPY into an empty table, and what other sessions do while its last rows arrive.
class EmptyTableLoadTest {
    private static final int ROWS = 700;
    private static final String COPIED = "COPY " + ROWS;
    private static final String COUNT = "select count(*) from t";

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newDatabase();
    private final Sessions sessions =
            new Sessions(
                    transactions,
                    new CatalogStore(),
                    new SqlEngine(transactions, new OneNodeCluster()),
                    0,
                    10);
    private final List<Session> opened = new ArrayList<>();
    private final Client loader = new Client();
    private final Client other = new Client();

    private final class Client {
        private final TextClient client = new TextClient();
        private final Session session =
                sessions.open(new Login("postgres", true, "postgres"), client);

        Client() {
            opened.add(session);
        }

        String ask(String sql) {
            return client.ask(session, sql).replaceAll("SELECT \\d+\n", "").strip();
        }

        void run(String sql) {
            assertThat(ask(sql)).as(sql).doesNotContain("! ");
        }

        /// Copies 5 MB, some of it in large values, and runs `meanwhile` at the end of the data.
        String copy(int firstId, Runnable meanwhile) {
            var text = new StringBuilder();
            for (int i = firstId; i < firstId + ROWS; i++) {
                text.append(i).append('\t').append("x".repeat(i % 100 == 0 ? 20_000 : 7_000));
                text.append('\n');
            }
            var data = new ByteArrayInputStream(text.toString().getBytes(StandardCharsets.UTF_8));
            var once = new AtomicReference<>(meanwhile);
            client.copyData =
                    (into, from, length) -> {
                        int count = data.read(into, from, length);
                        if (count < 0) {
                            once.getAndSet(() -> {}).run();
                        }
                        return count;
                    };
            return ask("copy t (id, v) from stdin");
        }
    }

    @BeforeEach
    void createTable() {
        loader.run("create table t (id int primary key, v text, n serial unique)");
        other.run("set lock_timeout = 50");
    }

    @AfterEach
    void close() {
        opened.forEach(Session::close);
        sessions.close();
    }

    private void assertComplete(int more) {
        assertThat(other.ask(COUNT)).isEqualTo(String.valueOf(ROWS + more));
        other.run("set enable_seqscan = off");
        assertThat(other.ask("select count(*), sum(length(v)) from t where n > 0"))
                .isEqualTo(ROWS + more + "|" + (ROWS * 7_000 + ROWS / 100 * 13_000));
    }

    @Test
    void aCopyThatIsAlone_storesItsRowsAhead_andReadersSeeNoneUntilItsCommit() {
        assertThat(loader.copy(1, () -> assertThat(other.ask(COUNT)).isEqualTo("0")))
                .isEqualTo(COPIED);

        assertThat(replica.ingests()).isPositive();
        assertThat(replica.intentSets()).isEmpty();
        assertComplete(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "begin;"})
    void anotherWriter_neitherWaitsNorLosesItsRow(String begin) {
        other.run("select pg_create_logical_replication_slot('s', 'test_decoding')");

        assertThat(loader.copy(1, () -> other.run(begin + "insert into t values (0)")))
                .isEqualTo(COPIED);

        other.run("commit");
        assertComplete(1);
        assertThat(other.ask("select n_tup_ins from pg_stat_user_tables where relname = 't'"))
                .isEqualTo("701");
        assertThat(
                        other.ask(
                                "select left(data, 22), count(*) from"
                                        + " pg_logical_slot_get_changes('s', null, null) where data"
                                        + " like 'table%' group by 1"))
                .isEqualTo("table public.t: INSERT|701");
    }

    @Test
    void aKeyThatAnotherWriterHasTaken_failsTheCopy() {
        assertThat(loader.copy(1, () -> other.run("insert into t values (5)"))).contains("23505");

        assertThat(other.ask(COUNT)).isEqualTo("1");
    }

    @Test
    void twoCopies_bothKeepTheirRows() {
        assertThat(loader.copy(1, () -> assertThat(other.copy(1_001, () -> {})).isEqualTo(COPIED)))
                .isEqualTo(COPIED);

        assertThat(other.ask("select count(*), count(distinct n) from t")).isEqualTo("1400|1400");
    }

    @ParameterizedTest
    @ValueSource(strings = {"repeatable read", "serializable"})
    void aWriterWithAnOlderSnapshot_doesNotFail(String level) {
        assertThat(loader.copy(1, () -> other.run("begin isolation level " + level + "; select 1")))
                .isEqualTo(COPIED);

        other.run("insert into t values (0)");
        assertThat(other.ask("select id from t where id < 1")).isEqualTo("0");
        other.run("commit");
        assertComplete(1);
    }

    @Test
    void ddlThatNeedNotWaitForWriters_neitherWaitsNorIsLost() {
        assertThat(loader.copy(1, () -> other.run("grant select on t to public")))
                .isEqualTo(COPIED);

        assertThat(other.ask("select relacl from pg_class where relname = 't'")).contains("=r/");
        assertComplete(0);
    }

    @Test
    void aCopyInABlock_locksOnlyItsKeysAndItsParents() {
        loader.run("create table p (id int primary key); insert into p values (1), (2)");
        loader.run("alter table t add p int default 1 references p");
        loader.run("begin");

        assertThat(loader.copy(1, () -> {})).isEqualTo(COPIED);

        other.run("insert into t values (0); update p set id = 3 where id = 2");
        assertThat(other.ask("insert into t values (5)")).contains("55P03");
        assertThat(other.ask("delete from p where id = 1")).contains("55P03");
        loader.run("commit");
        assertComplete(1);
    }

    @Test
    void aVolatileDefault_seesTheRowsLoadedSoFar() {
        loader.run(
                "create function next_n() returns int language plpgsql as 'begin return (select"
                    + " coalesce(max(n), 0) + 1 from t); end'; alter table t alter n set default"
                    + " next_n()");

        assertThat(loader.copy(1, () -> {})).isEqualTo(COPIED);

        assertThat(other.ask("select max(n) from t")).isEqualTo("700");
    }
}
