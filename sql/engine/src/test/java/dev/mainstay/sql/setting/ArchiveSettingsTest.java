package dev.mainstay.sql.setting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The SQL side of the archive, on a node that has no archiver.
class ArchiveSettingsTest {
    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text).lines().findFirst().orElseThrow();
    }

    @Test
    void archiveMode_followsTheUrl() {
        assertThat(ask("show archive_mode")).isEqualTo("off");
        for (var url : List.of("file:///mnt/a@b/", "s3://bucket", "s3://my.bucket/a/b")) {
            assertThat(ask("alter system set ha.archive = '" + url + "'"))
                    .isEqualTo("ALTER SYSTEM");
        }
        assertThat(ask("show archive_mode")).isEqualTo("on");
        ask("alter system set ha.archive = ''");
        assertThat(ask("show archive_mode")).isEqualTo("off");
    }

    @Test
    void aBadUrl_isRefused_withoutBeingEchoed() {
        for (var url :
                List.of(
                        "s3://id:hidden@bucket/a",
                        "s3://bucket/a?secret=hidden",
                        "s3://id:hid/den@bucket",
                        "file://hidden/dir",
                        "/hidden",
                        "https://hidden")) {
            assertThat(client.ask(session, "alter system set ha.archive = '" + url + "'"))
                    .startsWith("! 22023")
                    .doesNotContain("hid");
        }
    }

    @Test
    void theArchive_isForSuperusers_andForAllMembers() {
        assertThat(ask("set ha.archive = 'file:///a'")).startsWith("! 55P02");
        assertThat(ask("alter role postgres set ha.archive = 'file:///a'")).startsWith("! 55P02");
        assertThat(ask("select ha.alter_node('n0', 'ha.archive', 'file:///a')"))
                .startsWith("! 55P02");
        assertThat(ask("select pg_create_restore_point(repeat('x', 64))"))
                .isEqualTo("! 22023 value too long for restore point (maximum 63 characters)");
        ask("create role plain");
        ask("set role plain");
        for (var statement :
                List.of(
                        "alter system set ha.archive = 'file:///a'",
                        "select pg_switch_wal()",
                        "select pg_create_restore_point('p')")) {
            assertThat(ask(statement)).startsWith("! 42501");
        }
    }
}
