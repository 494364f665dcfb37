package dev.mainstay.server.sql;

import static dev.mainstay.server.pgwire.Clients.answer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.pgwire.Clients;
import dev.mainstay.server.pgwire.DevServer;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Settings and advisory locks that hold on one member alone.
class OneMemberTest {

    private final MemoryReplica replica = new MemoryReplica();
    private PgPort server;
    private Connection session;

    @BeforeEach
    void open() throws IOException, SQLException {
        server = DevServer.open(0, replica, "n2");
        session = Clients.connect(server);
    }

    @AfterEach
    void close() throws SQLException {
        session.close();
        server.close();
    }

    private String alter(String arguments) throws SQLException {
        return answer(session, "SELECT ha.alter_node(" + arguments + ")");
    }

    private String shown(String name) throws SQLException {
        try (var next = Clients.connect(server)) {
            return answer(next, "SHOW " + name);
        }
    }

    @Test
    void aMembersSetting_comesBeforeThatOfAll_untilItIsTakenBack() throws SQLException {
        answer(session, "ALTER SYSTEM SET work_mem = '5MB'");
        assertThat(alter("'n2', 'work_mem', '6MB'")).isEmpty();
        assertThat(shown("work_mem")).isEqualTo("5MB");

        assertThat(alter("'n1', 'WORK_MEM', '7MB'")).isEmpty();
        assertThat(shown("work_mem")).isEqualTo("7MB");

        answer(session, "BEGIN");
        assertThat(alter("'n1', 'work_mem', '8MB'")).isEmpty();
        answer(session, "ROLLBACK");
        assertThat(shown("work_mem")).isEqualTo("7MB");

        assertThat(alter("'n1', 'work_mem', NULL")).isEmpty();
        assertThat(shown("work_mem")).isEqualTo("5MB");

        assertThat(alter("name, 'work_mem', '9MB') FROM ha.members WHERE (true")).isEmpty();
        assertThat(shown("work_mem")).isEqualTo("9MB");
    }

    @Test
    void sessionsThatAreOpen_obeyANewSetting() throws SQLException {
        try (var open = Clients.connect(server)) {
            assertThat(answer(open, "SELECT 1")).isEqualTo("1");
            answer(session, "ALTER SYSTEM SET statement_timeout = '1s'");
            assertThat(answer(session, "SELECT pg_reload_conf()")).isEqualTo("t");

            assertThat(answer(open, "SELECT pg_sleep(60)")).startsWith("57014 ");
        }
    }

    @Test
    void whatCannotBeAMembersSetting_isRefused() throws SQLException {
        assertThat(alter("'n9', 'work_mem', '1MB'"))
                .isEqualTo("42704 member \"n9\" does not exist");
        assertThat(alter("'n1', 'nothing', '1'")).startsWith("42704 unrecognized");
        assertThat(alter("'n1', 'work_mem', 'much'")).startsWith("22023 ");
        assertThat(alter("'n1', 'synchronous_commit', 'off'")).startsWith("55P02 ");
        assertThat(alter("NULL, 'work_mem', '1MB'")).startsWith("22004 ");

        Clients.answer(session, "SET ha.on_demote = keep");
        replica.setStandby(true);
        assertThat(alter("'n1', 'work_mem', '1MB'")).startsWith("25006 ");
        replica.setStandby(false);

        answer(session, "CREATE ROLE r");
        answer(session, "SET ROLE r");
        assertThat(alter("'n1', 'work_mem', '1MB'")).startsWith("42501 ");
    }

    @Test
    void advisoryLocksOfANode_keepOutItsOwnSessionsOnly_whoeverLeads() throws Exception {
        answer(session, "ALTER SYSTEM SET ha.advisory_lock_scope = node");
        var second = new MemoryReplica(replica).standby();
        try (var node = DevServer.open(0, second);
                var there = Clients.connect(node);
                var beside = Clients.connect(node)) {
            assertThat(answer(session, "SELECT pg_try_advisory_lock(1)")).isEqualTo("t");
            answer(there, "BEGIN");
            assertThat(answer(there, "SELECT pg_try_advisory_xact_lock(1)")).isEqualTo("t");
            assertThat(answer(there, "SELECT pg_try_advisory_lock(1)")).isEqualTo("t");
            assertThat(answer(there, "SELECT pg_try_advisory_xact_lock(2)")).isEqualTo("t");

            replica.setStandby(true);
            second.setStandby(false);

            assertThat(answer(beside, "SELECT pg_try_advisory_lock(1)")).isEqualTo("f");
            assertThat(answer(beside, "SELECT pg_try_advisory_lock(2)")).isEqualTo("f");
            assertThat(answer(there, "COMMIT")).isEmpty();
            assertThat(answer(beside, "SELECT pg_try_advisory_lock(2)")).isEqualTo("t");
            assertThat(answer(beside, "SELECT pg_try_advisory_lock(1)")).isEqualTo("f");
            assertThat(answer(there, "SELECT pg_advisory_unlock(1)")).isEqualTo("t");
            assertThat(answer(beside, "SELECT pg_try_advisory_lock(1)")).isEqualTo("t");
        }
    }

    @Test
    void transactionsOfAStandby_thatWaitForEachOther_areToldSo() throws Exception {
        answer(session, "ALTER SYSTEM SET ha.advisory_lock_scope = node");
        try (var node = DevServer.open(0, new MemoryReplica(replica).standby());
                var first = Clients.connect(node);
                var second = Clients.connect(node)) {
            answer(first, "BEGIN; SELECT pg_advisory_xact_lock(1)");
            answer(second, "BEGIN; SELECT pg_advisory_xact_lock(2)");
            var one = new FutureTask<>(() -> answer(first, "SELECT pg_advisory_xact_lock(2)"));
            Thread.startVirtualThread(one);

            assertThat(List.of(answer(second, "SELECT pg_advisory_xact_lock(1)"), one.get()))
                    .containsExactlyInAnyOrder("", "40P01 deadlock detected");
        }
    }
}
