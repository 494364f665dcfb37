package dev.mainstay.sql.sequence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Sequences while the leader changes, or does not answer.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SequenceFailoverTest {

    private static final String NEXT = "select nextval('s')";

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private final MemoryServer firstServer = new MemoryServer(first.newTransactionManager());
    private final MemoryServer secondServer = new MemoryServer(second.newTransactionManager());
    private final Server.Connection onFirst = firstServer.connect();
    private final Server.Connection onSecond = secondServer.connect();

    SequenceFailoverTest() {
        first.setCounting(firstServer.engine()::serveSequenceRequest);
        second.setCounting(secondServer.engine()::serveSequenceRequest);
        onSecond.ask("set ha.route = leader");
        onFirst.ask("create sequence s; create table t (a int default nextval('s')); " + NEXT);
    }

    @AfterEach
    void close() {
        onFirst.close();
        onSecond.close();
        firstServer.close();
        secondServer.close();
    }

    private void failOverAndDraw() {
        first.setStandby(true);
        second.setStandby(false);
        assertThat(onSecond.ask(NEXT)).startsWith("33\n");
    }

    @Test
    void setval_isObeyed_ifAnotherLeaderReservesBeforeItsCommit() {
        first.beforeNextCommit(this::failOverAndDraw);

        assertThat(onFirst.ask("select setval('s', 1000)")).startsWith("1000\n");
        assertThat(onFirst.ask(NEXT)).startsWith("1001\n");
    }

    @Test
    void setval_takesEffectOnce_ifItsAnswerIsLost() {
        first.setCounting(request -> {
            var _ = firstServer.engine().serveSequenceRequest(request);
            first.setCounting(firstServer.engine()::serveSequenceRequest);
            assertThat(onFirst.ask(NEXT)).startsWith("1001\n");
            throw new LockOwner.LostException();
        });

        assertThat(onSecond.ask("select setval('s', 1000)")).startsWith("1000\n");
        assertThat(onFirst.ask(NEXT)).startsWith("1002\n");
    }

    @Test
    void anOpenInsert_commits_ifTheNextLeaderHasOnlyDrawn() {
        onFirst.ask("begin; insert into t default values");
        failOverAndDraw();

        assertThat(onFirst.ask("commit")).startsWith("COMMIT");
    }

    @Test
    void anOpenInsert_fails_ifItMayHaveMissedASetvalOfTheNextLeader() {
        onFirst.ask("begin; insert into t default values");
        failOverAndDraw();
        onSecond.ask("select setval('s', 1000)");

        assertThat(onFirst.ask("commit")).startsWith("! 40001");
    }

    @Test
    void aValueThatADeposedLeaderHasDrawnAhead_isDropped() {
        first.setCounting(request -> {
            var answer = firstServer.engine().serveSequenceRequest(request);
            first.setCounting(firstServer.engine()::serveSequenceRequest);
            first.setStandby(false);
            onFirst.ask("select setval('s', 1000)");
            return answer;
        });

        assertThat(onSecond.ask("insert into t default values returning a")).startsWith("1001\n");
    }

    @Test
    void requestsToAnUnreachableLeader_end() {
        first.setCounting(_ -> {
            throw new LockOwner.LostException();
        });

        assertThat(onSecond.ask("set statement_timeout = 50; " + NEXT)).contains("! 57014");
        second.setTimeout(Duration.ofMillis(20));
        assertThat(onSecond.ask(NEXT)).startsWith("! 57P03");
        assertThat(onSecond.ask("select setval('s', 5)")).startsWith("! 08007");
    }

    @Test
    void aSessionBehindAnothersReservation_obeysItsTimeout() {
        onFirst.ask("select setval('s', 10)");
        try (var other = firstServer.connect()) {
            first.beforeNextCommit(() ->
                    assertThat(
                                    CompletableFuture.supplyAsync(() ->
                                                    other.ask(
                                                            "set statement_timeout = 50; " + NEXT))
                                            .join())
                            .contains("! 57014"));

            assertThat(onFirst.ask(NEXT)).startsWith("11\n");
        }
    }

    @Test
    void blocksGrow_alsoIfEachReservationIsSlow() {
        onFirst.ask("create sequence slow");
        first.beforeNextCommit(() -> {
            var _ =
                    Deadline.in(Duration.ofMillis(600))
                            .awaitUninterruptibly(Duration.ofMillis(50), () -> false);
        });

        onFirst.ask("select nextval('slow') from generate_series(1, 33)");

        assertThat(onFirst.ask("select log_cnt > 32 from slow")).startsWith("t");
    }
}
