package dev.mainstay.server.sql.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server.Connection;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.owner.SessionLocks;
import dev.mainstay.support.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What becomes of a follower's locks when its link to the leader is broken, silent or slow.
class LinkFaultsTest {
    private static final String BUMP = "update t set v = v + 1 where id = 1";
    private static final String LOCK = "select pg_advisory_lock(7)";
    private static final String TRY = "select pg_try_advisory_lock(7)";

    private final LinkedNodes nodes = new LinkedNodes();
    private final MemoryServer leader = new MemoryServer(nodes.leader);
    private final MemoryServer follower = MemoryServer.over(nodes.follower).node(2).start();
    private final Connection here = leader.connect();
    private final Connection there = follower.connect();

    @BeforeEach
    void createTable() {
        nodes.startRenewals();
        here.ask("create table t (id int primary key, v int); insert into t values (1, 0)");
        there.ask("set ha.route = leader");
        there.ask("select from t for update");
    }

    @AfterEach
    void close() throws InterruptedException {
        nodes.link.close();
        there.close();
        here.close();
        follower.close();
        leader.close();
        nodes.close();
    }

    private static CompletableFuture<String> start(Connection client, String sql) {
        return CompletableFuture.supplyAsync(() -> client.ask(sql), Thread::startVirtualThread);
    }

    private void awaitWaiters(int count) {
        Await.until(
                "the sessions wait",
                () ->
                        nodes.leader.lockOwners().listRemote(_ -> true).stream()
                                        .filter(lock ->
                                                !nodes.leader
                                                        .locks()
                                                        .blockers(lock.session())
                                                        .isEmpty())
                                        .map(lock -> lock.session())
                                        .distinct()
                                        .count()
                                == count);
    }

    private void heal() {
        nodes.network.losesRequests = false;
        nodes.network.losesResponses = false;
        nodes.resetConnection();
    }

    @Test
    void locksAndWaits_outlastAResetConnection() {
        here.ask(LOCK);
        there.ask("begin; " + BUMP);
        var waiting = start(there, LOCK);
        awaitWaiters(1);
        nodes.network.losesResponses = true;
        here.ask("select pg_advisory_unlock(7)");
        heal();

        assertThat(waiting.join()).contains("SELECT 1");
        assertThat(here.ask(TRY)).startsWith("f");
        assertThat(there.ask("commit")).startsWith("COMMIT");
    }

    @Test
    void resetsAtAnyMoment_failNoStatement() {
        for (int i = 0; i < 100; i++) {
            var update = start(there, BUMP);
            LockSupport.parkNanos(i * 20_000L);
            nodes.resetConnection();
            assertThat(update.join()).startsWith("UPDATE 1");
        }
    }

    @Test
    void aConnectionThatSwallowsMessages_isReplaced() {
        there.ask("begin; " + BUMP);
        nodes.network.losesRequests = true;
        assertThat(nodes.link.readIndex(LinkedNodes.LEADER)).isEqualTo(-1);
        nodes.network.losesRequests = false;

        assertThat(there.ask("insert into t values (2, 0); commit")).contains("COMMIT");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHolderThatHearsNothing_losesItsLock_beforeAnotherSessionGetsIt(boolean seemsDead) {
        var holder = nodes.follower.newSession(99, DatabaseKeys.FIRST);
        assertThat(
                        holder.take(
                                new SessionLocks.Name(7, false),
                                false,
                                false,
                                LockWait.NEVER,
                                0,
                                () -> {}))
                .isTrue();
        nodes.network.losesResponses = true;
        if (seemsDead) {
            nodes.network.losesRequests = true;
            nodes.isFollowerRefusing = true;
            nodes.resetConnection();
        }

        assertThat(here.ask(LOCK)).contains("SELECT 1");
        assertThat(holder.hasLost()).isTrue();
    }

    @Test
    void aCommitWithoutWrites_fails_ifItsRowLockWasRevoked() {
        there.ask("begin; select from t for update");
        nodes.network.losesRequests = true;
        nodes.isFollowerRefusing = true;
        nodes.resetConnection();
        assertThat(here.ask(BUMP)).startsWith("UPDATE 1");
        var commit = start(there, "commit");
        heal();

        assertThat(commit.join()).contains("! 40001");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select v from t",
                "update t set v = 7 where v = 0",
                "do $$ begin assert (select v from t) = 0; end $$"
            })
    void aStatement_failsInsteadOfSeeingAChangeOfItsLockedRow(String sql) {
        // The statement under test then needs no further lock.
        there.ask("begin; table t; update t set v = v where false; select from t for update");
        nodes.network.losesRequests = true;
        nodes.isFollowerRefusing = true;
        nodes.resetConnection();
        assertThat(here.ask(BUMP)).startsWith("UPDATE 1");
        var statement = start(there, sql);
        heal();

        assertThat(statement.join()).startsWith("! 40001");
        assertThat(there.ask("rollback")).startsWith("ROLLBACK");
        assertThat(there.ask(BUMP)).startsWith("UPDATE 1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    read committed  | table t                     | truncate t                     | ! 40001
                    read committed  | table t                     | lock t; update t set v = 1     | ! 40001
                    read committed  | lock t in access share mode | truncate t                     | ! 40001
                    repeatable read | table t                     | truncate t                     | 1
                    repeatable read | table t                     | drop table t; create table t() | ! 40001
                    """)
    void aReader_seesNoChangeUnderItsLostLock(
            String isolation, String read, String change, String answer) {
        there.ask("begin isolation level " + isolation + "; " + read);
        nodes.network.losesRequests = true;
        nodes.isFollowerRefusing = true;
        nodes.resetConnection();
        assertThat(here.ask(change)).doesNotContain("!");
        var statement = start(there, "select count(*) from t");
        heal();

        assertThat(statement.join()).startsWith(answer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"others", "serialization_failure"})
    void noExceptionHandler_catchesTheLossOfLocks(String condition) {
        there.ask("begin; table t; select from t for update");
        var block =
                start(
                        there,
                        """
                        do $$ begin
                          while (select v from t) = 0 loop perform pg_sleep(0.05); end loop;
                        exception when %s then null;
                        end $$\
                        """
                                .formatted(condition));
        var sleepers = "select count(*) from pg_stat_activity where wait_event = 'PgSleep'";
        try (var observer = follower.connect()) {
            Await.until("the block runs", () -> observer.ask(sleepers).startsWith("1"));
        }
        nodes.network.losesRequests = true;
        nodes.isFollowerRefusing = true;
        nodes.resetConnection();
        assertThat(here.ask(BUMP)).startsWith("UPDATE 1");
        heal();

        assertThat(block.join()).startsWith("! 40001");
    }

    @ParameterizedTest
    @CsvSource({"statement_timeout, 57014", "lock_timeout, 55P03"})
    void aWaitForASilentLeader_timesOut_andLeavesNoLock(String setting, String state) {
        nodes.network.losesRequests = true;
        assertThat(there.ask("set local " + setting + " = 100; " + LOCK)).contains("! " + state);
        heal();

        assertThat(there.ask("select pg_advisory_lock(8)")).contains("SELECT 1");
        assertThat(here.ask(TRY)).startsWith("t");
    }

    @ParameterizedTest
    @ValueSource(strings = {BUMP, "lock t"})
    void aLockThatIsGrantedAfterItsTimeout_endsWithItsSavepoint(String sql) {
        there.ask(BUMP);
        there.ask("begin; savepoint s");
        nodes.network.losesRequests = true;
        assertThat(there.ask("set local lock_timeout = 100; " + sql)).contains("! 55P03");
        there.ask("rollback to s");
        heal();

        assertThat(there.ask("insert into t values (2, 0)")).startsWith("INSERT");
        Await.until(
                "the lock is free",
                () -> here.ask("set local lock_timeout = 100; " + BUMP).contains("UPDATE 1"));
    }

    @Test
    void aSlowNode_isRevokedAndRefused_onlyOnceItKeepsAnotherNodeWaiting() {
        nodes.isFollowerSlow = true;
        assertThat(there.ask("begin; " + BUMP)).contains("UPDATE 1");
        assertThat(nodes.catchUps).hasValue(1);
        int checks = nodes.slowChecks.get();
        Await.until("the node is suspect", () -> nodes.slowChecks.get() > checks + 12);
        assertThat(there.ask("commit; begin; " + BUMP)).contains("COMMIT", "UPDATE 1");

        assertThat(here.ask(BUMP)).startsWith("UPDATE 1");
        assertThat(there.ask("commit")).contains("! 40001");
        assertThat(there.ask("select v from t")).startsWith("2");
        assertThat(there.ask(BUMP)).startsWith("! 57P03 this node is too slow");
    }

    @Test
    void aSilentNode_thatKeepsAnotherWaiting_losesItsRowBeforeItsLeaseRunsOut() {
        assertThat(there.ask("begin; " + BUMP)).contains("UPDATE 1");
        var resume = nodes.pauseFollower();
        int checks = nodes.slowChecks.get();
        var answer = here.ask(BUMP);
        int ticks = nodes.slowChecks.get() - checks;
        resume.run();

        assertThat(answer).startsWith("UPDATE 1");
        assertThat(ticks).as("of the 50 ticks that a lease lasts").isLessThan(40);
        assertThat(there.ask("commit")).contains("! 40001");
        assertThat(there.ask(BUMP)).startsWith("UPDATE 1");
    }

    @Test
    void releases_waitOnlyForWhatWasCommittedAtTheirArrival() {
        there.ask("begin; " + BUMP);
        var first = new CompletableFuture<Boolean>();
        nodes.backlog = first;
        int before = nodes.releases.get();
        try (var other = follower.connect()) {
            other.ask("set ha.route = leader");
            other.ask("begin; insert into t values (2, 0)");
            var rollbacks = List.of(start(there, "rollback"), start(other, "rollback"));
            Await.until(() -> nodes.releases.get() >= before + 2);
            var later = new CompletableFuture<Boolean>();
            nodes.backlog = later;

            assertThat(here.ask("select from t for update nowait")).contains("! 55P03");
            first.complete(true);

            assertThat(here.ask(BUMP + "; insert into t values (2, 0)")).contains("INSERT 0 1");
            later.complete(true);
            rollbacks.forEach(CompletableFuture::join);
        }
    }
}
