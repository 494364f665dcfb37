package dev.mainstay.sql.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.engine.SqlEngine;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.Await;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A large COPY into an empty table, and what other sessions do while its client is idle. The
/// sessions run on the leader, and with tiny thresholds on a follower with `ha.route = leader`.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EmptyTableLoadTest {
    private static final int ROWS = 70;

    /// The COPY has passed the size of the bulk path by this row.
    private static final int LATE = 65;

    /// The bytes of a row. Every tenth row has a large value instead.
    private static final int WIDTH = Thresholds.of(7_000, 10);

    private static final int LARGE = Thresholds.of(700_000, 300);

    private static final String COPIED = "COPY " + ROWS;
    private static final String COUNT = "select count(*) from t";

    private final boolean isRouted = Thresholds.areTiny();
    private final MemoryReplica replica;
    private final List<MemoryServer> nodes = new ArrayList<>();
    private final List<Session> opened = new ArrayList<>();
    private final Client loader;
    private final Client other;

    EmptyTableLoadTest() {
        var first = new MemoryReplica();
        first.setCounting(addNode(first.newTransactionManager())::serveSequenceRequest);
        replica = isRouted ? new MemoryReplica(first).standby() : first;
        if (isRouted) {
            addNode(replica.newTransactionManager());
        }
        loader = new Client();
        other = new Client();
        loader.run("create table t (id int primary key, v text, n serial unique)");
    }

    private SqlEngine addNode(TransactionManager transactions) {
        nodes.add(new MemoryServer(transactions));
        return nodes.getLast().engine();
    }

    @AfterEach
    void close() {
        opened.forEach(Session::close);
        nodes.forEach(MemoryServer::close);
    }

    private final class Client {
        private final TextClient client = new TextClient();
        private final Session session = nodes.getLast().open(client);

        Client() {
            opened.add(session);
            if (isRouted) {
                session.settings().setDefault("ha.route", "leader");
            }
        }

        String ask(String sql) {
            return client.ask(session, sql).replaceAll("SELECT \\d+\n", "").strip();
        }

        void run(String sql) {
            assertThat(ask(sql)).as(sql).doesNotContain("! ");
        }

        /// Runs a statement until it ends or waits for a lock.
        CompletableFuture<String> start(String sql) {
            var answer = CompletableFuture.supplyAsync(() -> ask(sql), Thread::startVirtualThread);
            Await.until(
                    "the statement waits or ends",
                    () ->
                            answer.isDone()
                                    || !nodes.getLast()
                                            .sessions()
                                            .blockers(session.processId())
                                            .isEmpty());
            return answer;
        }

        String copy(int firstId, Runnable meanwhile) {
            return copy(firstId, LATE, meanwhile);
        }

        /// Copies the rows. The client stops in the middle of the row after `sent` rows, or at the
        /// end of the data, while another thread runs `meanwhile`.
        String copy(int firstId, int sent, Runnable meanwhile) {
            var text = new StringBuilder();
            int stop = 0;
            for (int i = firstId; i < firstId + ROWS; i++) {
                text.append(i).append('\t').append("x".repeat(i % 10 == 0 ? LARGE : WIDTH));
                text.append('\n');
                stop = i < firstId + sent ? text.length() + 5 : stop;
            }
            var bytes = text.toString().getBytes(StandardCharsets.UTF_8);
            client.copyData = new IdleSource(bytes, Math.min(stop, bytes.length), meanwhile);
            return ask("copy t (id, v) from stdin");
        }
    }

    private static final class IdleSource implements CopySource {
        private final ByteArrayInputStream data;
        private final CompletableFuture<Void> stopped = new CompletableFuture<>();
        private final CompletableFuture<Void> resumed;
        private int untilStop;

        IdleSource(byte[] bytes, int stop, Runnable meanwhile) {
            data = new ByteArrayInputStream(bytes);
            untilStop = stop;
            resumed = stopped.thenRunAsync(meanwhile, Thread::startVirtualThread);
        }

        @Override
        public boolean await(int millis) {
            if (untilStop == 0 && !resumed.isDone()) {
                stopped.complete(null);
                pause();
            }
            return untilStop > 0 || resumed.isDone();
        }

        @Override
        public int read(byte[] into, int from, int length) {
            if (untilStop == 0) {
                stopped.complete(null);
                resumed.join();
                return data.read(into, from, length);
            }
            int count = data.read(into, from, Math.min(length, untilStop));
            untilStop -= count;
            return count;
        }
    }

    private static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }

    private void assertComplete(int more) {
        assertThat(other.ask(COUNT)).isEqualTo(String.valueOf(ROWS + more));
        other.run("set enable_seqscan = off");
        assertThat(other.ask("select count(*), sum(length(v)) from t where n > 0"))
                .isEqualTo(ROWS + more + "|" + (ROWS * WIDTH + ROWS / 10 * (LARGE - WIDTH)));
    }

    private String storage() {
        return loader.ask("select pg_relation_filenode('t')");
    }

    @Test
    void aCopyThatIsAlone_storesItsRowsAhead_andReadersSeeNoneUntilItsCommit() {
        var before = storage();

        assertThat(loader.copy(1, () -> assertThat(other.ask(COUNT)).isEqualTo("0")))
                .isEqualTo(COPIED);

        assertThat(replica.ingests()).isPositive();
        assertThat(replica.intentSets()).isEmpty();
        assertThat(storage()).isNotEqualTo(before);
        assertComplete(0);
    }

    @ParameterizedTest
    @CsvSource({"'', true", "begin;, true", "'', false"})
    void anotherWriter_neitherTimesOutNorLosesItsRow(String begin, boolean hasKeys) {
        if (!hasKeys) {
            other.run("alter table t drop constraint t_pkey, drop constraint t_n_key");
        }
        other.run("set lock_timeout = 1");
        other.run("select pg_create_logical_replication_slot('s', 'test_decoding')");

        assertThat(loader.copy(1, () -> other.run(begin + "insert into t values (0)")))
                .isEqualTo(COPIED);

        other.run("commit; reset lock_timeout");
        assertComplete(1);
        assertThat(other.ask("select n_tup_ins from pg_stat_user_tables where relname = 't'"))
                .isEqualTo("71");
        assertThat(
                        other.ask(
                                "select left(data, 22), count(*) from"
                                        + " pg_logical_slot_get_changes('s', null, null) where data"
                                        + " like 'table%' group by 1"))
                .isEqualTo("table public.t: INSERT|71");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    10  | values (5)                               | ! 23505
                    65  | values (65)                              | ! 23505
                    70  | values (5) on conflict do nothing        | INSERT 0 0
                    65  | (id, n) values (0, 5)                    | ! 23505
                    """)
    void anInsertOfALoadedKey_waitsForTheCopy(int sent, String rest, String expected) {
        var answer = new AtomicReference<CompletableFuture<String>>();
        Runnable insert =
                () -> {
                    other.run("set lock_timeout = 1");
                    assertThat(other.ask("insert into t " + rest)).contains("55P03");
                    other.run("reset lock_timeout");
                    answer.set(other.start("insert into t " + rest));
                };

        assertThat(loader.copy(1, sent, insert)).isEqualTo(COPIED);

        assertThat(answer.get().join()).startsWith(expected);
        assertComplete(0);
    }

    /// The conversion stops at the first row, in the function of an index.
    @Test
    void writers_doNotWaitForTheConversion_unlessTheyWantALoadedKey() {
        var gate = new Client();
        gate.run(
                "create function pass(int) returns int immutable language plpgsql as 'begin if $1 ="
                    + " 1 then perform pg_advisory_lock_shared(1), pg_advisory_unlock_shared(1);"
                    + " end if; return $1; end'; create index on t (pass(id))");
        var answer = new AtomicReference<CompletableFuture<String>>();
        Runnable insert =
                () -> {
                    gate.run("select pg_advisory_lock(1)");
                    other.run("insert into t values (0); set lock_timeout = 1");
                    assertThat(other.ask("insert into t (id, n) values (-1, 64)"))
                            .contains("55P03");
                    assertThat(other.ask("update t set id = 65")).contains("55P03");
                    other.run("reset lock_timeout");
                    answer.set(other.start("insert into t values (60) on conflict do nothing"));
                    gate.run("select pg_advisory_unlock(1)");
                };

        assertThat(loader.copy(1, insert)).isEqualTo(COPIED);

        assertThat(answer.get().join()).isEqualTo("INSERT 0 0");
        assertComplete(1);
    }

    @Test
    void anExclusionConstraint_makesAWriterWaitToo() {
        other.run("alter table t drop constraint t_pkey, drop constraint t_n_key");
        other.run("alter table t add exclude (id with =)");
        var answer = new AtomicReference<CompletableFuture<String>>();

        assertThat(loader.copy(1, () -> answer.set(other.start("insert into t values (5)"))))
                .isEqualTo(COPIED);

        assertThat(answer.get().join()).contains("23P01");
    }

    @Test
    void aKeyThatAnotherWriterTakesFirst_failsTheCopy_andFreesTheLoadedKeys() {
        var answer = new AtomicReference<CompletableFuture<String>>();
        Runnable insert =
                () -> {
                    other.run("insert into t values (69)");
                    answer.set(other.start("insert into t values (5)"));
                };

        assertThat(loader.copy(1, insert)).contains("23505");

        assertThat(answer.get().join()).isEqualTo("INSERT 0 1");
        assertThat(other.ask(COUNT)).isEqualTo("2");
    }

    @Test
    void twoCopies_bothKeepTheirRows() {
        assertThat(loader.copy(1, () -> assertThat(other.copy(1_001, () -> {})).isEqualTo(COPIED)))
                .isEqualTo(COPIED);

        assertThat(other.ask("select count(*), count(distinct n) from t")).isEqualTo("140|140");
    }

    @ParameterizedTest
    @ValueSource(strings = {"repeatable read", "serializable"})
    void aWriterWithAnOlderSnapshot_doesNotFail(String level) {
        assertThat(loader.copy(1, () -> other.run("begin isolation level " + level + "; select 1")))
                .isEqualTo(COPIED);

        assertWritesAnotherKey();
    }

    @ParameterizedTest
    @ValueSource(strings = {"repeatable read", "serializable"})
    void aWriterThatBeginsWhileTheCopyCommits_doesNotFail(String level) {
        var before = storage();
        var begun = new AtomicReference<CompletableFuture<String>>();
        other.run("set lock_timeout = 1");
        Runnable begin =
                () -> begun.set(other.start("begin isolation level " + level + "; select 1"));

        assertThat(loader.copy(1, () -> replica.beforeNextCommit(begin))).isEqualTo(COPIED);

        assertThat(begun.get().join()).isEqualTo("BEGIN\n1");
        assertThat(storage()).isNotEqualTo(before);
        assertWritesAnotherKey();
    }

    private void assertWritesAnotherKey() {
        assertThat(other.ask("select id from t where id = 0")).isEmpty();
        other.run("insert into t values (0); update t set v = null where id = 0");
        assertThat(other.ask("select id from t where id < 1")).isEqualTo("0");
        other.run("commit");
        assertComplete(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"grant select on t to public", "analyze t; grant all on t to public"})
    void ddlThatNeedNotWaitForWriters_neitherTimesOutNorIsLost(String ddl) {
        other.run("set lock_timeout = 1");

        assertThat(loader.copy(1, () -> other.run(ddl))).isEqualTo(COPIED);

        assertThat(other.ask("select relacl from pg_class where relname = 't'")).contains(",=");
        assertComplete(0);
    }

    @Test
    void ddlThatWaitsForWriters_timesOut() {
        other.run("set lock_timeout = 1");

        assertThat(loader.copy(1, () -> assertThat(other.ask("truncate t")).contains("55P03")))
                .isEqualTo(COPIED);
    }

    @Test
    void aCopyThatWaitsInAFunction_admitsWriters() {
        loader.client.copyData =
                new ByteArrayInputStream(
                                ("1\t" + "x".repeat(7 * LARGE) + "\n")
                                        .getBytes(StandardCharsets.UTF_8))
                        ::read;
        other.run("select pg_advisory_lock(1)");
        var copy =
                loader.start(
                        "copy t (id, v) from stdin where pg_advisory_xact_lock(id) is not null");

        other.run("insert into t values (0); select pg_advisory_unlock(1)");

        assertThat(copy.join()).isEqualTo("COPY 1");
    }

    @Test
    void aCopyInABlock_locksOnlyItsKeysAndItsParents() {
        loader.run("create table p (id int primary key); insert into p values (1), (2)");
        loader.run("alter table t add p int default 1 references p");
        loader.run("begin");
        other.run("set lock_timeout = 50");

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

        assertThat(other.ask("select max(n) from t")).isEqualTo("70");
    }
}
