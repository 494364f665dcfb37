package dev.mainstay.server.sql;

import static dev.mainstay.server.pgwire.Clients.answer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.pgwire.Clients;
import dev.mainstay.server.pgwire.DevServer;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.io.StringReader;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// What COPY does to its table besides writing rows.
class CopyLockTest {

    @Test
    void theTable_staysAsItIs_whileTheClientSends() throws IOException, SQLException {
        try (var server = DevServer.open(0);
                var loader = Clients.connect(server);
                var other = Clients.connect(server)) {
            answer(other, "CREATE TABLE t (a int)");
            answer(other, "SET lock_timeout = 1");

            var copy = loader.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY t FROM STDIN");

            assertThat(answer(other, "CREATE INDEX ON t (a)")).startsWith("55P03 ");
            copy.writeToCopy("1\n".getBytes(UTF_8), 0, 2);
            assertThat(copy.endCopy()).isEqualTo(1);
        }
    }

    @Test
    void aLargeLoad_whoseClientIsIdle_locksOnlyItsKeys() throws Exception {
        try (var server = DevServer.open(0);
                var loader = Clients.connect(server);
                var other = Clients.connect(server)) {
            answer(other, "CREATE TABLE t (a serial PRIMARY KEY, b text)");
            answer(other, "SET lock_timeout = 1");
            var row = ("x".repeat(10_000) + "\n").getBytes(UTF_8);
            var copy =
                    loader.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY t (b) FROM STDIN");
            for (int i = 0; i < 500; i++) {
                copy.writeToCopy(row, 0, row.length);
            }
            copy.flushCopy();
            Await.until(() ->
                    answer(other, "SELECT tuples_processed FROM pg_stat_progress_copy")
                            .equals("500"));

            assertThat(answer(other, "INSERT INTO t VALUES (500)")).startsWith("55P03 ");
            assertThat(answer(other, "INSERT INTO t VALUES (0) RETURNING a")).isEqualTo("0");

            copy.writeToCopy(row, 0, row.length);
            assertThat(copy.endCopy()).isEqualTo(501);
            assertThat(answer(other, "SELECT count(*) FROM t")).isEqualTo("502");
        }
    }

    @Test
    void aRoleWithoutTheRight_isRefused_beforeItSends() throws IOException, SQLException {
        try (var server = DevServer.open(0);
                var loader = Clients.connect(server)) {
            answer(loader, "CREATE TABLE t (a int, b int)");
            answer(loader, "CREATE ROLE guest");
            answer(loader, "GRANT INSERT (a) ON t TO guest");
            answer(loader, "SET ROLE guest");
            var copies = loader.unwrap(PGConnection.class).getCopyAPI();

            assertThatThrownBy(() -> copies.copyIn("COPY t FROM STDIN"))
                    .hasMessageContaining("permission denied for table t");
            assertThat(copies.copyIn("COPY t (a) FROM STDIN", new StringReader("1\n")))
                    .isEqualTo(1);
        }
    }

    @Test
    void aLoadWithACondition_firesTheTriggersOfItsStatementOnce() throws IOException, SQLException {
        try (var server = DevServer.open(0);
                var loader = Clients.connect(server)) {
            answer(loader, "CREATE TABLE t (a int)");
            answer(
                    loader,
                    "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'begin insert into"
                            + " seen values (1); return null; end'");
            answer(loader, "CREATE TABLE seen (n int)");
            answer(loader, "CREATE TRIGGER note AFTER INSERT ON t EXECUTE FUNCTION note()");
            var copies = loader.unwrap(PGConnection.class).getCopyAPI();

            assertThatThrownBy(() -> copies.copyIn("COPY t FROM STDIN WHERE b > 1"))
                    .hasMessageContaining("column \"b\" does not exist");
            assertThat(copies.copyIn("COPY t FROM STDIN WHERE a > 1", new StringReader("1\n2\n")))
                    .isEqualTo(1);
            assertThat(answer(loader, "SELECT count(*) FROM seen")).isEqualTo("1");
        }
    }

    @Test
    void aLoadIntoAView_countsTheRowsThatItsTriggerSkips() throws IOException, SQLException {
        try (var server = DevServer.open(0);
                var loader = Clients.connect(server)) {
            answer(loader, "CREATE VIEW v AS SELECT 1 AS a");
            answer(
                    loader,
                    "CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'begin return null;"
                            + " end'");
            answer(
                    loader,
                    "CREATE TRIGGER skip INSTEAD OF INSERT ON v FOR EACH ROW EXECUTE FUNCTION"
                            + " skip()");
            var copies = loader.unwrap(PGConnection.class).getCopyAPI();

            assertThat(copies.copyIn("COPY v FROM STDIN", new StringReader("1\n2\n"))).isEqualTo(2);
        }
    }

    @Test
    void aLargeLoad_firesNoTriggerOfTruncate() throws IOException, SQLException {
        try (var server = DevServer.open(0);
                var loader = Clients.connect(server)) {
            answer(loader, "CREATE TABLE t (a text)");
            answer(
                    loader,
                    "CREATE FUNCTION no() RETURNS trigger LANGUAGE plpgsql AS 'begin raise ''no'';"
                            + " end'");
            assertThat(
                            answer(
                                    loader,
                                    "CREATE TRIGGER no BEFORE TRUNCATE ON t EXECUTE FUNCTION no()"))
                    .isEmpty();
            var rows = new StringReader(("x".repeat(10_000) + "\n").repeat(500));

            var copies = loader.unwrap(PGConnection.class).getCopyAPI();

            assertThat(copies.copyIn("COPY t FROM STDIN", rows)).isEqualTo(500);
        }
    }
}
