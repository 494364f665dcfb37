package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server.Connection;
import dev.mainstay.support.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which session a deadlock fails. The timeouts are so far apart that scheduling cannot matter.
class DeadlockVictimTest {
    private MemoryServer server = new MemoryServer();
    private final List<CompletableFuture<String>> answers = new ArrayList<>();

    @AfterEach
    void close() {
        server.close();
    }

    private Connection begin(String timeout, String statement) {
        var session = server.connect();
        var sql = "begin; set local deadlock_timeout = '%s'; %s".formatted(timeout, statement);
        assertThat(session.ask(sql)).doesNotContain("! ");
        return session;
    }

    /// Sends a transaction's last statement, and returns once the statement waits or has ended.
    private void finish(Connection session, String statement) throws InterruptedException {
        var answer =
                CompletableFuture.supplyAsync(
                        () -> session.ask(statement + "; rollback"), Thread.ofPlatform()::start);
        answers.add(answer);
        Await.until("the statement waits or ends", () -> answer.isDone() || session.isBlocked());
    }

    /// Returns a letter for each finished transaction: `x` for a victim, `-` for a success.
    private String outcomes() {
        var letters = new StringBuilder();
        for (var answer : answers) {
            var text = answer.join();
            letters.append(text.contains("! 40P01") ? "x" : text.contains("! ") ? text : "-");
        }
        return letters.toString();
    }

    private void create(String tables) {
        assertThat(server.connect().ask(tables)).doesNotContain("! ");
    }

    @ParameterizedTest
    @CsvSource({
        "false, 1h, 1h, 1h, x--",
        "false, 2h, 1h, 3h, -x-",
        "false, 2h, 3h, 1h, --x",
        "false, 10ms, 1h, 2h, -x-",
        "false, 10ms, 10ms, 10ms, --x",
        "true, 1h, 1h, 1h, x--",
        "true, 2h, 1h, 3h, -x-"
    })
    void theTimeoutThatEndsNext_choosesTheVictim(
            boolean isRouted, String first, String second, String third, String expected)
            throws InterruptedException {
        if (isRouted) {
            server.close();
            server = MemoryServer.routed();
        }
        create("create table t (id int primary key); insert into t values (1); create table u ()");
        var a = begin(first, "delete from t");
        var b = begin(second, "lock u");
        var c = begin(third, "select pg_advisory_xact_lock(1)");
        finish(a, "table u");
        finish(b, "select pg_advisory_xact_lock(1)");
        finish(c, "delete from t");

        assertThat(outcomes()).isEqualTo(expected);
    }

    @Test
    void aWaiterWhoseTimeoutIsOver_survives() throws InterruptedException {
        create("create table t (); create table u ()");
        var a = begin("20ms", "lock t");
        var b = begin("1h", "lock u");
        finish(a, "lock u");
        Thread.sleep(30);
        finish(b, "lock t");

        assertThat(outcomes()).isEqualTo("-x");
    }

    @Test
    void aMigrationThatWaitedFirst_failsInPlaceOfTheWriter() throws InterruptedException {
        create(
                """
                create table p (id int primary key); insert into p values (1);
                create table c (pid int references p)
                """);
        var writer = begin("1h", "delete from p where id = 0");
        finish(begin("1h", "select"), "alter table c drop constraint c_pid_fkey");
        finish(writer, "delete from p where id = 1");

        assertThat(outcomes()).isEqualTo("x-");
    }

    @Test
    void aRequestThatCompletesTwoCycles_failsAMemberOfEach() throws InterruptedException {
        create("create table t (); create table u ()");
        var closer = begin("1h", "lock u");
        finish(begin("1h", "table t"), "table u");
        finish(begin("1h", "table t"), "table u");
        finish(closer, "lock t");

        assertThat(outcomes()).isEqualTo("xx-");
    }

    @ParameterizedTest
    @CsvSource({
        "table t, lock t, -x",
        "select pg_advisory_xact_lock_shared(1), select pg_advisory_xact_lock(1), -x",
        "select from t for share, delete from t, x-"
    })
    void ofTwoUpgrades_theSecondFails_unlessTheLockIsOnARow(
            String shared, String exclusive, String expected) throws InterruptedException {
        create("create table t (id int primary key); insert into t values (1)");
        var a = begin("1h", shared);
        var b = begin("1h", shared);
        finish(a, exclusive);
        finish(b, exclusive);

        assertThat(outcomes()).isEqualTo(expected);
    }
}
