package dev.mainstay.server.pgwire;

import static dev.mainstay.server.pgwire.Clients.answer;
import static dev.mainstay.server.pgwire.Clients.connect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.session.Sessions;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// More sessions run statements than admission control has slots.
class OverloadTest {

    private static final int CROWD = 56 + 10 * Runtime.getRuntime().availableProcessors();

    private final Sessions sessions = DevServer.sessions(CROWD + 10);
    private final PgPort server = PgPort.open("127.0.0.1", 0, sessions, (_, _, _) -> {});
    private final Connection admin = connect(server);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    OverloadTest() throws IOException, SQLException {}

    @AfterEach
    void close() throws SQLException {
        admin.close();
        server.close();
        threads.close();
        sessions.close();
    }

    private List<Future<String>> startCrowd(String statement) {
        var answers = new ArrayList<Future<String>>();
        for (int i = 0; i < CROWD; i++) {
            answers.add(
                    threads.submit(() -> {
                        try (var session = connect(server)) {
                            return answer(session, statement);
                        }
                    }));
        }
        Await.until(() ->
                sessions.all().stream().filter(one -> one.query().equals(statement)).count()
                        == CROWD);
        return answers;
    }

    @Test
    void theHolderOfALock_runs_whileAllOthersWaitForIt() throws Exception {
        answer(admin, "create table t as select 0 as n");
        answer(admin, "select pg_advisory_lock(1)");
        var crowd = startCrowd("update t set n = n + 1 where pg_advisory_xact_lock(1) is not null");
        Await.until(() ->
                answer(admin, "select count(*) from pg_locks where not granted")
                        .equals("" + CROWD));

        answer(admin, "select pg_advisory_unlock(1)");

        for (var one : crowd) {
            assertThat(one.get()).isEmpty();
        }
        assertThat(answer(admin, "table t")).isEqualTo("" + CROWD);
    }

    @Test
    void statements_thatWouldWaitForALock_areCancelledAtAnyMoment() throws Exception {
        answer(admin, "create table t as select 0 as n");
        answer(admin, "begin; update t set n = 1");
        var crowd = startCrowd("update t set n = 2 where n in (" + "0, ".repeat(300) + "1)");

        sessions.open().forEach(session -> session.cancel());

        for (var one : crowd) {
            assertThat(one.get()).isEqualTo("57014 canceling statement due to user request");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "do 'begin loop end loop; end'",
                "select count(*) from generate_series(1, 1e3) a, generate_series(1, 1e3) b,"
                        + " generate_series(1, 1e3) c, generate_series(1, 1e3) d"
            })
    void longStatements_takeTurns_letShortOnesPass_andEndInTheQueue(String endless)
            throws Exception {
        var crowd = startCrowd(endless);
        Await.until("most statements queue", () -> sessions.admission().waiting() > CROWD / 2);

        assertThat(answer(admin, "select 42")).isEqualTo("42");
        answer(admin, "set statement_timeout = 100");
        assertThat(answer(admin, endless))
                .isEqualTo("57014 canceling statement due to statement timeout");
        sessions.open().forEach(session -> session.cancel());

        for (var one : crowd) {
            assertThat(one.get()).isEqualTo("57014 canceling statement due to user request");
        }
        assertThat(sessions.admission().waiting()).isZero();
    }
}
