package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.DiscardingClient;
import dev.mainstay.sql.session.startup.InternalSession;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A silent client's session gives up its thread, and still does all that an idle session must.
class ParkedSessionTest {

    private final Sessions sessions = DevServer.sessions(500);
    private final PgPort server = PgPort.open("127.0.0.1", 0, sessions, (_, _, _) -> {});
    private final List<RawClient> clients = new ArrayList<>();

    ParkedSessionTest() throws IOException {}

    @AfterEach
    void close() {
        clients.forEach(RawClient::close);
        server.close();
    }

    private RawClient connect(String script) throws IOException {
        var client = new RawClient(server.port(), "postgres");
        clients.add(client);
        assertThat(client.run(script)).doesNotContain("Error");
        return client;
    }

    private void awaitParked() {
        Await.until("no session has a thread", () -> server.threads() == 0);
    }

    @Test
    void aParkedSession_keepsItsState_andHearsOfOthers() throws IOException {
        var other = connect("Q create table t (id int primary key); insert into t values (1), (2)");
        var listener = connect("Q listen news");
        var writer = connect("Q begin; delete from t where id = 1; declare c cursor for table t");
        var victim = connect("Q set application_name = victim");
        var leaver = connect("Q select pg_advisory_lock(7)");
        var unsynced = connect("Q select 1");
        unsynced.run("P a select 42");
        awaitParked();

        other.run("Q notify news, 'hello'");
        assertThat(listener.next()).isEqualTo("A");
        assertThat(writer.run("Q fetch all c; commit")).contains("Row(2)", "COMMIT");
        other.run(
                "Q select pg_terminate_backend(pid) from pg_stat_activity where application_name ="
                        + " 'victim'");
        assertThat(victim.next()).contains("57P01");
        leaver.close();
        assertThat(other.run("Q select pg_advisory_lock(7)")).doesNotContain("Error");
        assertThat(unsynced.run("B '' a | E '' | S")).startsWith("1 2 Row(42)");
        assertThat(listener.run("Q table t")).contains("Row(2)").doesNotContain("Row(1)");
    }

    @Test
    void idleTimeouts_endParkedSessions() throws IOException {
        var unsynced = connect("Q set idle_session_timeout = 1200");
        unsynced.run("P a select 42");
        var idle = connect("Q set idle_session_timeout = 1300");
        var inBlock = connect("Q begin; set idle_in_transaction_session_timeout = 1300");

        assertThat(idle.next()).contains("57P05");
        assertThat(inBlock.next()).contains("25P03");
        assertThat(unsynced.run("B '' a | E '' | S")).startsWith("1 2 Row(42)");
    }

    @Test
    void transactionTimeout_endsIdleAndWorkingSessions_andRollsBack() throws IOException {
        var other = connect("Q create table t (id int)");

        var idle = connect("Q begin; insert into t values (1)");
        var working = connect("Q begin; insert into t values (2)");

        idle.run("P a set transaction_timeout = 1300 | B '' a | E '' | H");
        assertThat(working.run("Q set transaction_timeout = 50; select pg_sleep(60); commit"))
                .contains("25P04");
        assertThat(List.of(idle.next(), idle.next(), idle.next(), idle.next()).getLast())
                .contains("25P04");
        assertThat(other.run("Q select count(*) from t")).contains("Row(0)");
    }

    @Test
    void aSessionThatIsTerminatedDuringCopy_tellsItsClient() throws IOException {
        var loader = connect("Q create table t (id int)");
        loader.run("P a copy t from stdin | B '' a | E ''");
        assertThat(List.of(loader.next(), loader.next(), loader.next())).endsWith("CopyIn(0)");
        sessions.terminateAll();
        assertThat(loader.next()).contains("57P01");
    }

    @Test
    void aBackgroundJob_beginsNoStatementWhileTheNodeStops() {
        sessions.terminateAll();
        try (var job = new InternalSession(sessions, new DiscardingClient(), Map.of())) {
            assertThatThrownBy(() -> job.query("select 1")).hasMessageContaining("terminating");
        }
    }

    @Test
    void aCancelRequest_isIgnoredWhileIdle_andKeptOnceAMessageIsRead() throws IOException {
        var client = connect("Q select 1");
        var session = sessions.open().iterator().next();
        awaitParked();
        session.cancel();
        assertThat(client.run("Q select 2")).contains("Row(2)");
        awaitParked();
        session.beginMessage();
        session.cancel();
        assertThatThrownBy(() -> session.query("select 3"))
                .hasMessage("canceling statement due to user request");
    }

    @Test
    void aShutdown_endsManyParkedSessions_andLetsATransactionFinish() throws Exception {
        var inBlock = connect("Q begin");
        for (int i = 0; i < 200; i++) {
            connect("Q select 1");
        }
        awaitParked();

        server.drain(Duration.ZERO);

        for (var idle : clients.subList(1, clients.size())) {
            assertThat(idle.next()).contains("57P01");
        }
        assertThat(inBlock.run("Q commit")).contains("COMMIT");
        Await.until("all sessions have ended", () -> sessions.open().isEmpty());
    }
}
