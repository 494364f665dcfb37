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

/// Queries on a standby with `recovery_min_apply_delay`. The test controls the clock.
class DelayedStandbyTest {

    private static final long DELAY = 600;

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private PgPort firstPort;
    private PgPort secondPort;
    private Connection leader;
    private Connection standby;

    /// One row is there from the beginning, one since 100, one since 200.
    @BeforeEach
    void open() throws IOException, SQLException {
        firstPort = DevServer.open(0, first);
        secondPort = DevServer.open(0, second);
        leader = Clients.connect(firstPort);
        standby = Clients.connect(secondPort);
        answer(leader, "CREATE TABLE t (a int)");
        for (long now = 0; now <= 200; now += 100) {
            answer(leader, "INSERT INTO t VALUES (1)");
            second.replay().delay(now, DELAY);
        }
    }

    @AfterEach
    void close() throws SQLException {
        leader.close();
        standby.close();
        firstPort.close();
        secondPort.close();
    }

    private String rowsAt(long now) throws SQLException {
        second.replay().delay(now, DELAY);
        return rows();
    }

    private String rows() throws SQLException {
        return answer(standby, "SELECT count(*) FROM t");
    }

    @Test
    void eachCommitIsShown_whenTheDelayIsOver() throws SQLException {
        var wait =
                "WAIT FOR LSN '%s' WITH (TIMEOUT '1ms', NO_THROW)"
                        .formatted(answer(leader, "SELECT pg_current_wal_lsn()"));

        assertThat(rowsAt(699)).isEqualTo("1");
        assertThat(rowsAt(700)).isEqualTo("2");
        assertThat(answer(standby, wait)).isEqualTo("timeout");
        assertThat(answer(standby, "SELECT ha.staleness()")).isEqualTo("null");
        assertThat(answer(standby, "SELECT pg_is_wal_replay_paused()")).isEqualTo("f");
        assertThat(answer(standby, "SELECT pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn()"))
                .isEqualTo("t");
        assertThat(answer(standby, "CREATE TEMP TABLE u (a int)"))
                .isEqualTo("55000 recovery is delayed");
        assertThat(rowsAt(800)).isEqualTo("3");
        assertThat(answer(standby, wait)).isEqualTo("success");
    }

    @Test
    void aTableThatWasDropped_canBeRead_forAsLongAsReplayIsPaused() throws SQLException {
        answer(leader, "DROP TABLE t");
        assertThat(rowsAt(800)).isEqualTo("3");
        answer(standby, "SELECT pg_wal_replay_pause()");

        assertThat(rowsAt(2_000)).isEqualTo("3");
        answer(standby, "SELECT pg_wal_replay_resume()");
        assertThat(rowsAt(2_600)).startsWith("42P01 ");
    }

    @Test
    void theNewestIsShown_toWhoAsksForIt_andWithoutADelay() throws SQLException {
        answer(standby, "SET ha.read_mode = strict");
        assertThat(rows()).isEqualTo("3");
        answer(standby, "RESET ha.read_mode");
        assertThat(rows()).isEqualTo("1");

        second.replay().delay(300, 0);

        assertThat(rows()).isEqualTo("3");
    }
}
