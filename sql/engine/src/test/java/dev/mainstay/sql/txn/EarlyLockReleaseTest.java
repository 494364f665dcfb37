package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.TwoSessions;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.statement.BoundArguments;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A writer takes a row while the commit of the row's holder is under way. The holder adds 100 to
/// the row, and the tests decide what becomes of that commit.
class EarlyLockReleaseTest {

    private static final String SCHEMA =
            """
            create table hot (id int primary key, n int check (n < 1000), u int unique, note text);
            insert into hot values (1, 0, 1), (2, 0, 2);
            create table history (id serial primary key, n int, at timestamp default now());
            create table child (parent int references hot);
            create function peek() returns int stable language sql
                as 'select n from hot where id = 1';
            create function tell() returns trigger language plpgsql
                as 'begin raise notice ''%'', peek(); return new; end';
            create table fired (a int); create table late (a int);
            create trigger f before insert on fired for each row execute function tell();
            create constraint trigger l after insert on late initially deferred
                for each row execute function tell();
            """;

    private static final String ADD_100 = "update hot set n = n + 100 where id = 1";
    private static final String ADD_1 = "update hot set n = n + 1 where id = 1";
    private static final String LOST =
            "! 40001 could not serialize access because a concurrent update was not committed\n";

    private final MemoryReplica leading = new MemoryReplica();
    private final MemoryReplica replica =
            isRouted() ? new MemoryReplica(leading).standby() : leading;
    private final @Nullable MemoryServer remoteLeader = isRouted() ? startLeader() : null;
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final List<Client> clients = new ArrayList<>();
    private final Client holder = new Client();
    private final Client next = new Client();
    private final Client third = new Client();

    /// What happens to the holder's commit on its way to the log.
    private final CompletableFuture<Runnable> fate = new CompletableFuture<>();

    private final class Client {
        private final TextClient text = new TextClient();
        private final Session session = server.open(text);

        Client() {
            clients.add(this);
            if (isRouted()) {
                session.settings().setDefault("ha.route", "leader");
            }
        }

        String ask(String sql) {
            return text.ask(session, sql);
        }

        /// Runs a statement by the extended protocol, with 1 for both of its parameters.
        String executeWithOnes(String sql) {
            return text.ask(
                    session,
                    () -> {
                        session.parse("", sql, List.of());
                        session.bind("", "", new TwoOnes(), new short[0]);
                        session.execute("", 0);
                    });
        }

        /// Starts a statement, and returns when it waits for something.
        CompletableFuture<String> askAndWait(String sql) {
            return waiting(() -> ask(sql));
        }
    }

    private record TwoOnes() implements BoundArguments {
        @Override
        public int count() {
            return 2;
        }

        @Override
        public Object read(int index, PgType type, Formats formats) {
            return 1;
        }
    }

    /// Whether the clients' node is a follower.
    boolean isRouted() {
        return false;
    }

    private MemoryServer startLeader() {
        var node = new MemoryServer(leading.newTransactionManager());
        leading.setCounting(node.engine()::serveSequenceRequest);
        return node;
    }

    @BeforeEach
    void createTables() {
        replica.setRowBytesMax(8 << 10);
        assertThat(holder.ask(SCHEMA)).doesNotContain("! ");
    }

    @AfterEach
    void close() {
        fate.complete(() -> {});
        clients.forEach(client -> client.session.close());
        server.close();
        if (remoteLeader != null) {
            remoteLeader.close();
        }
    }

    private static CompletableFuture<String> waiting(Supplier<String> work) {
        var answer = new CompletableFuture<String>();
        var thread = Thread.ofPlatform().daemon().start(() -> answer.complete(work.get()));
        Await.until(() -> answer.isDone() || thread.getState().name().endsWith("WAITING"));
        assertThat(answer).isNotDone();
        return answer;
    }

    /// Runs the holder's transaction until its commit is queued.
    private CompletableFuture<String> queueCommit(String statements) {
        assertThat(holder.ask("begin; " + statements)).doesNotContain("! ");
        replica.beforeNextCommit(() -> fate.join().run());
        return holder.askAndWait("commit");
    }

    private void letCommit() {
        fate.complete(() -> {});
    }

    private void failCommit(SqlState state) {
        fate.complete(() -> {
            throw new SqlException(state, "not in the log");
        });
    }

    private String value() {
        return new Client().ask("select n from hot where id = 1").lines().findFirst().orElseThrow();
    }

    @Test
    void nextWriter_updatesAndInserts_beforeItsPredecessorIsDecided() {
        // Reserving values of a sequence would take the place of the holder's commit.
        next.ask("select nextval('history_id_seq')");
        var held = queueCommit(ADD_100 + "; update hot set n = 7 where id = 2");

        assertThat(next.ask("begin; " + ADD_1)).isEqualTo("BEGIN\nUPDATE 1\n");
        assertThat(next.ask("update hot set n = n * 2 where id = 2")).isEqualTo("UPDATE 1\n");
        assertThat(next.ask(ADD_1)).isEqualTo("UPDATE 1\n");
        assertThat(next.ask("insert into history (n) values (1)")).isEqualTo("INSERT 0 1\n");
        assertThat(value()).isEqualTo("0");
        letCommit();

        assertThat(held.join()).isEqualTo("COMMIT\n");
        assertThat(next.ask("commit")).isEqualTo("COMMIT\n");
        assertThat(next.ask("select n from hot order by id")).startsWith("102\n14\n");
    }

    @Test
    void pgbenchsPreparedStatements_needNotWait() {
        next.ask(
                """
                create table branches (bid int primary key, bbalance int, filler char(88));
                create table log (bid int, delta int, mtime timestamp, filler char(22));
                insert into branches values (1, 0)
                """);
        var update = "UPDATE branches SET bbalance = bbalance + $1 WHERE bid = $2";
        var insert = "INSERT INTO log (bid, delta, mtime) VALUES ($1, $2, CURRENT_TIMESTAMP)";
        var held = queueCommit("update branches set bbalance = 100 where bid = 1");
        next.ask("begin");

        assertThat(next.executeWithOnes(update)).isEqualTo("UPDATE 1\n");
        assertThat(next.executeWithOnes(insert)).isEqualTo("INSERT 0 1\n");
        assertThat(held).isNotDone();
        letCommit();
        assertThat(next.ask("commit; select bbalance from branches")).startsWith("COMMIT\n101\n");
    }

    @Test
    void commit_thatOvertakesItsPredecessor_isRefusedAndProposedAgain() {
        var held = queueCommit(ADD_100);
        next.ask("begin; " + ADD_1);
        var second = next.askAndWait("commit");
        assertThat(value()).isEqualTo("0");
        letCommit();

        assertThat(List.of(held.join(), second.join())).containsOnly("COMMIT\n");
        assertThat(value()).isEqualTo("101");
    }

    /// 53100 is a refusal. After 08007 the commit is annulled, as if a new leader had lost it.
    @ParameterizedTest
    @ValueSource(strings = {"DISK_FULL", "TRANSACTION_RESOLUTION_UNKNOWN"})
    void chainOfCommits_failsWithItsFirst(SqlState failure) {
        var held = queueCommit(ADD_100);
        next.ask("begin; " + ADD_1);
        var secondGoesOn = new CompletableFuture<Boolean>();
        replica.beforeNextCommit(secondGoesOn::join);
        var second = next.askAndWait("commit");
        assertThat(third.ask("begin; " + ADD_1)).endsWith("UPDATE 1\n");
        var last = third.askAndWait("commit");
        failCommit(failure);
        assertThat(held.join()).contains("not in the log");
        secondGoesOn.complete(true);

        assertThat(List.of(second.join(), last.join())).containsOnly(LOST);
        assertThat(value()).isEqualTo("0");
        assertThat(next.ask(ADD_1)).isEqualTo("UPDATE 1\n");
    }

    @Test
    void statementThatIsAWholeTransaction_runsAgain_whenItsPredecessorFails() {
        var held = queueCommit(ADD_100);
        var second = next.askAndWait(ADD_1);
        failCommit(SqlState.DISK_FULL);

        assertThat(held.join()).startsWith("! 53100");
        assertThat(second.join()).isEqualTo("UPDATE 1\n");
        assertThat(value()).isEqualTo("1");
    }

    @Test
    void successor_commits_whenOnlyTheAnswerToItsPredecessorIsLost() {
        replica.loseNextAnswer();
        var held = queueCommit(ADD_100);
        next.ask("begin; " + ADD_1);
        letCommit();

        assertThat(held.join()).startsWith("! 08007");
        assertThat(next.ask("commit")).isEqualTo("COMMIT\n");
        assertThat(value()).isEqualTo("101");
    }

    /// Makes another node the leader, and returns that node.
    private MemoryServer changeLeader() {
        var successor = new MemoryReplica(replica).standby();
        var node = new MemoryServer(successor.newTransactionManager());
        leading.setStandby(true);
        successor.setStandby(false);
        return node;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void chainOfWriters_keepsItsRow_whenAnotherNodeLeads(boolean isFailover) {
        var held = queueCommit(ADD_100);
        next.ask("begin; update hot set n = n * 2 where id = 1");
        var secondGoesOn = new CompletableFuture<Boolean>();
        replica.beforeNextCommit(secondGoesOn::join);
        var second = next.askAndWait("commit");
        assertThat(third.ask("begin; " + ADD_1)).endsWith("UPDATE 1\n");
        if (isFailover) {
            replica.setSilent();
        }
        try (var leader = changeLeader();
                var other = leader.connect()) {
            transactions.lockOwners().reclaimAll();
            assertThat(other.ask("select from hot where id = 1 for update nowait"))
                    .startsWith("! 55P03");
            secondGoesOn.complete(true);
            letCommit();

            assertThat(List.of(held.join(), second.join(), third.ask("commit")))
                    .containsOnly("COMMIT\n");
            assertThat(other.ask("select n from hot where id = 1 for update nowait"))
                    .startsWith("201\n");
        }
    }

    @Test
    void chainOfWriters_fails_whenTheNextLeaderHasGivenItsRowAway() {
        var held = queueCommit(ADD_100);
        next.ask("begin; " + ADD_1);
        replica.setSilent();
        try (var leader = changeLeader();
                var other = leader.connect()) {
            assertThat(other.ask("select n from hot where id = 1 for update")).startsWith("0\n");
            letCommit();

            assertThat(List.of(held.join(), next.ask("commit")))
                    .allMatch(answer -> answer.startsWith("! 40001"));
            assertThat(value()).isEqualTo("0");
        }
    }

    @Test
    void successorWhoseIdIsKnown_doesNotOvertakeItsPredecessor() {
        next.ask("begin; select pg_current_xact_id()");
        var held = queueCommit(ADD_100);
        assertThat(next.ask(ADD_1)).isEqualTo("UPDATE 1\n");
        var second = next.askAndWait("commit");
        letCommit();

        assertThat(List.of(held.join(), second.join())).containsOnly("COMMIT\n");
        assertThat(value()).isEqualTo("101");
    }

    @Test
    void sequence_doesNotAdvance_byAValueThatIsNotCommitted() {
        next.ask("select nextval('history_id_seq')");
        var held = queueCommit(ADD_100);
        next.ask("begin; " + ADD_1);
        var answer =
                next.askAndWait(
                        "update hot set n = case when n > 100 then nextval('history_id_seq') end"
                                + " where id = 1");
        failCommit(SqlState.DISK_FULL);
        held.join();

        assertThat(answer.join()).isEqualTo(LOST);
        assertThat(third.ask("select nextval('history_id_seq')")).startsWith("2\n");
    }

    @Test
    void successor_commits_afterTheLogHasForgottenItsPredecessor() {
        var held = queueCommit(ADD_100);
        next.ask("begin; " + ADD_1);
        letCommit();
        held.join();
        third.ask("insert into child values (null)");
        replica.forgetOutcomesBefore(Long.MAX_VALUE);

        assertThat(next.ask("commit")).isEqualTo("COMMIT\n");
        assertThat(value()).isEqualTo("101");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select n from hot where id = 1",
                "select peek()",
                "update hot set n = n where id = 1 returning n",
                "update hot set n = n where id = 1 and n > 100",
                "delete from hot where id = 1 and n > 100",
                "update hot set n = n + 900 where id = 1",
                "update hot set n = n / (n - 101) where id = 1",
                "update hot set note = set_config('my.n', n::text, false) where id = 1",
                "update hot set note = plainto_tsquery(n::text)::text where id = 1",
                "update hot set n = peek() where id = 2",
                "update hot set u = n where id = 1",
                "insert into history (n) select n from hot",
                "insert into hot values (1) on conflict (id) do update set n = 0 where hot.n > 9",
                "insert into fired values (1)",
                "savepoint s; select peek()",
                "explain analyze update hot set n = n where id = 1",
                "do 'begin raise notice ''%'', peek(); end'",
                "fetch early",
                "create table copy as select n from hot",
                "analyze hot",
                "set constraints all immediate",
                "commit"
            })
    void whateverCouldShowTheValue_waits_andFailsWithThePredecessor(String statement) {
        next.ask("create function look() returns int language sql as 'select peek()'");
        next.ask("begin; insert into late values (1); declare early cursor for select look()");
        var held = queueCommit(ADD_100);
        assertThat(next.ask(ADD_1)).isEqualTo("UPDATE 1\n");
        var answer = next.askAndWait(statement);
        failCommit(SqlState.DISK_FULL);
        held.join();

        assertThat(answer.join().replace("SAVEPOINT\n", "")).isEqualTo(LOST);
        assertThat(next.text.notices).isEmpty();
    }

    @Test
    void portalThatWasBoundEarlier_waitsToo() {
        var held = queueCommit(ADD_100);
        next.ask("begin");
        next.text.ask(
                next.session,
                () -> {
                    next.session.parse("", ADD_1 + " returning n", List.of());
                    next.session.bind("p", "", TwoSessions.NO_ARGUMENTS, new short[0]);
                });
        next.ask(ADD_1);
        var answer = waiting(() -> next.text.ask(next.session, () -> next.session.execute("p", 0)));
        letCommit();

        assertThat(held.join()).isEqualTo("COMMIT\n");
        assertThat(answer.join()).isEqualTo("102\nUPDATE 1\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update hot set n = n + 1 where id = 3",
                "delete from hot where id = 3",
                "insert into child values (3)",
                "select from hot where id = 3 for update nowait"
            })
    void laterStatement_seesAllThatThePredecessorWrote(String statement) {
        var held = queueCommit(ADD_100 + "; insert into hot values (3, 0, 3)");
        next.ask("begin; " + ADD_1);
        var answer = next.askAndWait(statement);
        letCommit();

        assertThat(held.join()).isEqualTo("COMMIT\n");
        assertThat(answer.join()).endsWith(" 1\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ADD_1 + " returning n",
                ADD_1 + " and n < 50",
                "select from hot where id = 1 for update; " + ADD_1,
                "savepoint s; " + ADD_1,
                "set transaction isolation level repeatable read; " + ADD_1,
                "do 'begin " + ADD_1 + "; end'"
            })
    void otherWriters_waitForTheLock_andOutliveItsHolder(String statements) {
        var held = queueCommit(ADD_100);
        var answer = next.askAndWait("begin; " + statements + "; commit");
        assertThat(server.sessions().blockers(next.session.processId())).isNotEmpty();
        failCommit(SqlState.DISK_FULL);
        held.join();

        assertThat(answer.join()).endsWith("COMMIT\n");
        assertThat(value()).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set transaction isolation level serializable; " + ADD_100,
                "update hot set n = 100, u = 9 where id = 1",
                "update hot set n = 100, note = repeat('x', 20000) where id = 1",
                "select from hot where id = 1 for update; update hot set n = 5 where id = 2",
                ADD_100 + "; create table newer ()"
            })
    void otherCommits_keepTheirRows(String statements) {
        var held = queueCommit(statements);
        var answer = next.askAndWait("begin; " + ADD_1);
        letCommit();

        assertThat(held.join()).isEqualTo("COMMIT\n");
        assertThat(answer.join()).endsWith("UPDATE 1\n");
    }

    @Test
    void earlyWriter_doesNotOvertakeAnotherWaiter() {
        var held = queueCommit(ADD_100);
        var locker = next.askAndWait("select n from hot where id = 1 for update");
        var writer = third.askAndWait("begin; " + ADD_1);
        letCommit();

        assertThat(held.join()).isEqualTo("COMMIT\n");
        assertThat(locker.join()).startsWith("100\n");
        assertThat(writer.join()).endsWith("UPDATE 1\n");
    }

    @Test
    void rowThatWasReplacedDuringTheWait_isNotUpdated() {
        third.ask("begin; delete from hot where id = 1; insert into hot values (1, 5, 1)");
        // Unlike an UPDATE, an upsert goes on with the row that has taken the key.
        var first =
                holder.askAndWait(
                        "begin; insert into hot values (1) on conflict (id) do update set n = 100");
        var answer = next.askAndWait(ADD_1);
        third.ask("commit");
        assertThat(first.join()).endsWith("INSERT 0 1\n");
        holder.ask("commit");

        assertThat(answer.join()).isEqualTo("UPDATE 0\n");
        assertThat(value()).isEqualTo("100");
    }

    @Test
    void waitForAPredecessor_obeysTheStatementTimeout() {
        var held = queueCommit(ADD_100);
        next.ask("begin; " + ADD_1 + "; set statement_timeout = 30");

        assertThat(next.ask("select 1")).startsWith("! 57014");
        assertThat(held).isNotDone();
    }

    @Test
    void waitForAPredecessor_isCancelled_andASavepointKeepsTheDependency() {
        var held = queueCommit(ADD_100);
        next.ask("begin; " + ADD_1 + "; savepoint s");
        var answer = next.askAndWait("select 1");
        next.session.cancel();
        assertThat(answer.join()).startsWith("! 57014");
        assertThat(next.ask("rollback to s")).isEqualTo("ROLLBACK\n");
        failCommit(SqlState.DISK_FULL);
        held.join();

        assertThat(next.ask("commit")).isEqualTo(LOST);
        assertThat(value()).isEqualTo("0");
    }

    @Test
    void rollback_doesNotWait_andLeavesTheRowToThePredecessor() {
        var held = queueCommit(ADD_100);

        assertThat(next.ask("begin; " + ADD_1 + "; rollback")).endsWith("UPDATE 1\nROLLBACK\n");
        var answer = third.askAndWait("begin; " + ADD_1);
        letCommit();
        assertThat(held.join()).isEqualTo("COMMIT\n");
        assertThat(answer.join()).endsWith("UPDATE 1\n");
        assertThat(third.ask("commit; select n from hot where id = 1")).contains("\n101\n");
    }

    @Test
    void largeSuccessor_commitsAsIntents_afterItsPredecessor() {
        next.ask(
                "begin; insert into child select null from generate_series(1, %d)"
                        .formatted(Thresholds.of(30_000, 30)));
        var held = queueCommit(ADD_100);
        assertThat(next.ask(ADD_1)).isEqualTo("UPDATE 1\n");
        var second = next.askAndWait("commit");
        assertThat(value()).isEqualTo("0");
        letCommit();

        assertThat(List.of(held.join(), second.join())).containsOnly("COMMIT\n");
        assertThat(replica.intentSets()).isNotEmpty();
        assertThat(value()).isEqualTo("101");
    }

    @Test
    void logicalDecoding_showsThePredecessorsRowAsTheOldOne() {
        holder.ask("alter table hot replica identity full");
        holder.ask("select pg_create_logical_replication_slot('s', 'test_decoding')");
        var held = queueCommit(ADD_100);
        assertThat(next.ask("begin; " + ADD_1)).endsWith("UPDATE 1\n");
        letCommit();
        held.join();
        next.ask("commit");

        var changes =
                "select regexp_replace(data, '.* n.integer.:(\\d+).* n.integer.:(\\d+).*', '\\1"
                        + " \\2') from pg_logical_slot_get_changes('s', null, null) where data like"
                        + " 'table%'";
        assertThat(next.ask(changes)).isEqualTo("0 100\n100 101\nSELECT 2\n");
    }

    /// The store in memory applies queued commits in any order.
    @Test
    void concurrentWriters_loseNoUpdate_andGetNoError() {
        var errors = new AtomicInteger();
        var sql = "begin; update hot set n = n + 1 where id = 2; " + ADD_1 + "; commit";
        var threads =
                IntStream.range(0, 5)
                        .mapToObj(_ -> new Client())
                        .map(client ->
                                Thread.ofPlatform()
                                        .start(() -> {
                                            for (int i = 0; i < 150; i++) {
                                                if (client.ask(sql).contains("! ")) {
                                                    errors.incrementAndGet();
                                                }
                                            }
                                        }))
                        .toList();
        Await.until(() -> threads.stream().noneMatch(Thread::isAlive));

        assertThat(errors).hasValue(0);
        assertThat(value()).isEqualTo("750");
    }
}
