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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What becomes of a session with default settings when its node loses the leadership.
class DemotionTest {

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first);
    private PgPort firstPort;
    private PgPort secondPort;
    private Connection session;

    @BeforeEach
    void open() throws IOException, SQLException {
        firstPort = DevServer.open(0, first);
        secondPort = DevServer.open(0, second);
        session = Clients.connect(firstPort);
        assertThat(answer(session, "CREATE TABLE t (a int PRIMARY KEY)")).isEmpty();
    }

    @AfterEach
    void close() throws SQLException {
        session.close();
        firstPort.close();
        secondPort.close();
    }

    private void switchOver(MemoryReplica from, MemoryReplica to) {
        from.setStandby(true);
        to.setStandby(false);
        firstPort.announceRole();
        secondPort.announceRole();
    }

    @Test
    void aReadWriteSession_goesOnWriting_alsoWithinATransaction() throws SQLException {
        answer(session, "BEGIN; INSERT INTO t VALUES (1)");

        switchOver(first, second);

        assertThat(answer(session, "INSERT INTO t VALUES (2)")).isEmpty();
        assertThat(answer(session, "COMMIT")).isEmpty();
        assertThat(answer(session, "DISCARD ALL")).isEmpty();
        assertThat(answer(session, "UPDATE t SET a = 3 WHERE a = 2")).isEmpty();
        long proofs = first.proofs();
        assertThat(answer(session, "SELECT sum(a) FROM t")).isEqualTo("4");
        assertThat(first.proofs()).as("its reads stay strict").isGreaterThan(proofs);
        assertThat(answer(session, "SHOW in_hot_standby")).isEqualTo("off");
        assertThat(answer(session, "SHOW transaction_read_only")).isEqualTo("off");
        assertThat(answer(session, "SELECT pg_current_wal_lsn() > '0/0'")).isEqualTo("t");
    }

    @Test
    void aMonitor_learnsTheRoleOfTheNode() throws SQLException {
        switchOver(first, second);

        assertThat(answer(session, "SELECT pg_is_in_recovery()")).isEqualTo("t");
        assertThat(answer(session, "SELECT pg_last_wal_replay_lsn() > '0/0'")).isEqualTo("t");
        assertThat(answer(session, "SELECT count(*) FROM pg_stat_wal_receiver")).isEqualTo("1");
        assertThat(answer(session, "SELECT count(*) FROM pg_stat_replication")).isEqualTo("0");
    }

    @Test
    void aSessionOfAFollower_isReadWrite_onceItsNodeHasLed() throws SQLException {
        try (var early = Clients.connect(secondPort)) {
            assertThat(answer(early, "INSERT INTO t VALUES (1)")).startsWith("25006 ");

            switchOver(first, second);
            switchOver(second, first);

            assertThat(answer(early, "INSERT INTO t VALUES (1)")).isEmpty();
            try (var late = Clients.connect(secondPort)) {
                assertThat(answer(late, "INSERT INTO t VALUES (2)")).startsWith("25006 ");
            }
        }
    }
}
