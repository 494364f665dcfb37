package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server.Connection;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.support.Await;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Sessions on a follower get their turn at a row whose primary key keeps changing.
class MovingRowFairnessTest {
    private static final String TABLES =
            """
            create table parent (id int primary key); insert into parent values (1);
            create table t (id int primary key, name text unique, log text default '',
                parent int references parent on update cascade,
                span int4range, exclude using gist (span with &&));
            insert into t values (1, 'x', '', 1, '[1,2]');
            create table child (name text references t (name))
            """;

    /// The leader's writer stops after so many changes, so that a starving statement ends too.
    private static final int MOVES_MAX = 100;

    private final List<MemoryServer> servers = new ArrayList<>();

    @AfterEach
    void close() {
        servers.forEach(MemoryServer::close);
    }

    private MemoryServer started(MemoryServer server) {
        servers.add(server);
        return server;
    }

    private static void run(Connection session, String sql) {
        assertThat(session.ask(sql)).doesNotContain("! ");
    }

    /// Returns a session on a follower so distant that the row gets another key, unless it is
    /// locked, while any message about locks is on its way.
    private Connection distantSession(AtomicInteger moves) {
        var first = new MemoryReplica();
        var leader = first.newTransactionManager();
        var writer = started(new MemoryServer(leader)).connect();
        run(writer, TABLES);
        Runnable move =
                () -> {
                    var sql =
                            "update t set id = id + 1 where id = (select id from t for update skip"
                                    + " locked)";
                    if (moves.get() < MOVES_MAX && writer.ask(sql).contains("UPDATE 1")) {
                        moves.incrementAndGet();
                    }
                };
        var second = new MemoryReplica(first).standby();
        second.setWay(session -> delayed(leader.locks().openForeign(0, session), move));
        var session = started(new MemoryServer(second.newTransactionManager())).connect();
        run(session, "set ha.route = leader");
        return session;
    }

    private static LockOwner delayed(LockOwner owner, Runnable meanwhile) {
        return (LockOwner)
                Proxy.newProxyInstance(
                        LockOwner.class.getClassLoader(),
                        new Class<?>[] {LockOwner.class},
                        (self, method, arguments) -> {
                            var name = method.getName();
                            if (name.equals("equals")) {
                                return System.identityHashCode(self)
                                        == System.identityHashCode(arguments[0]);
                            }
                            if (Set.of("take", "takeFollowing", "takeBatch").contains(name)) {
                                meanwhile.run();
                            }
                            var result = method.invoke(owner, arguments);
                            if (name.equals("reduce")) {
                                meanwhile.run();
                            }
                            return result;
                        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    update t set id = id + 1 where name = 'x' | UPDATE 1
                    delete from t where name = 'x' | DELETE 1
                    select name from t for share | SELECT 1
                    select name from t for update nowait | SELECT 1
                    merge into t using parent on true when matched then update set log = 'm' | MERGE 1
                    insert into t values (0, 'x') on conflict (name) do update set log = 'u' | INSERT 0 1
                    insert into t values (0, 'x') on conflict do nothing | INSERT 0 0
                    insert into t values (0, 'x') | ! 23505
                    insert into t (id, span) values (0, '[2,3]') | ! 23P01
                    insert into child values ('x') | INSERT 0 1
                    update parent set id = 2 | UPDATE 1
                    delete from parent | ! 23503
                    """)
    void aStatement_catchesUpWithTheRow_howeverLateItsRequestsArrive(String sql, String answer) {
        var moves = new AtomicInteger();

        assertThat(distantSession(moves).ask(sql)).contains(answer);

        assertThat(moves.get()).isBetween(2, MOVES_MAX / 4);
    }

    /// Sends a statement, and returns once it waits or has ended.
    private static CompletableFuture<String> start(Connection session, String sql)
            throws InterruptedException {
        var answer =
                CompletableFuture.supplyAsync(() -> session.ask(sql), Thread.ofPlatform()::start);
        awaitBlocked(session, answer);
        return answer;
    }

    private static void awaitBlocked(Connection session, CompletableFuture<String> answer) {
        Await.until("the statement waits or ends", () -> answer.isDone() || session.isBlocked());
    }

    @ParameterizedTest
    @ValueSource(strings = {"id + 1", "-id"})
    void waiters_keepTheirOrder_whileEachChangesTheKey(String newKey) throws InterruptedException {
        var server = started(MemoryServer.routed());
        var holder = server.connect();
        run(holder, TABLES);
        var update = "update t set id = " + newKey + ", log = log || '%s' where name = 'x'";
        var waiters = new ArrayList<Connection>();
        var answers = new ArrayList<CompletableFuture<String>>();
        // Each waiter reads the row under its first key, and stops before it locks the row.
        for (int i = 0; i < 8; i++) {
            run(holder, "select pg_advisory_lock(%d)".formatted(i));
            waiters.add(server.connect());
            var gate = " and pg_advisory_xact_lock(%d) is not null".formatted(i);
            answers.add(start(waiters.get(i), update.formatted(i) + gate));
        }
        run(holder, "update t set id = 10");
        run(holder, "begin; " + update.formatted("a"));
        for (int i = 0; i < 8; i++) {
            run(holder, "select pg_advisory_unlock(%d)".formatted(i));
            awaitBlocked(waiters.get(i), answers.get(i));
        }

        run(holder, "commit; " + update.formatted("b"));

        assertThat(answers).allMatch(answer -> answer.join().contains("UPDATE 1"));
        assertThat(holder.ask("select log from t")).contains("a01234567b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set log = 'u'",
                "insert into child values ('x')",
                "update parent set id = 2"
            })
    void aWaiter_leavesTheOldKeyFree(String sql) throws InterruptedException {
        var server = started(MemoryServer.routed());
        var holder = server.connect();
        run(holder, TABLES);
        run(holder, "begin; update t set id = 2");
        var waiter = server.connect();
        var answer = start(waiter, "begin; " + sql);
        run(holder, "commit");
        assertThat(answer.join()).doesNotContain("! ");

        run(holder, "set lock_timeout = '1s'; insert into t values (1, 'y')");
    }

    @Test
    void aWriterThatWaitsForASharer_leavesTheOldKeyFree() throws InterruptedException {
        var server = started(MemoryServer.routed());
        var holder = server.connect();
        run(holder, TABLES);
        run(holder, "select pg_advisory_lock(1)");
        var waiter = server.connect();
        var answer =
                start(
                        waiter,
                        "begin; update t set id = id + 10 where pg_advisory_xact_lock(id * 0 + 1)"
                                + " is not null");
        run(holder, "update t set id = 2");
        run(holder, "begin; select from t for key share; select pg_advisory_unlock(1)");
        awaitBlocked(waiter, answer);
        run(holder, "update t set id = 3; commit");
        assertThat(answer.join()).contains("UPDATE 1");

        run(holder, "set lock_timeout = '1s'; insert into t values (2, 'y')");
    }
}
