package dev.mainstay.sql.setting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Which value of a setting a session gets, and what `pg_settings` says about its source.
class SettingSourcesTest {
    private final MemoryServer server =
            new MemoryServer(new MemoryReplica().newTransactionManager());
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String after(String... statements) {
        for (var statement : statements) {
            assertThat(client.ask(session, statement)).doesNotContain("!");
        }
        var query = "select setting, source, reset_val from pg_settings where name = 'work_mem'";
        return client.ask(session, query).lines().findFirst().orElseThrow();
    }

    @Test
    void theSource_isWhoeverChoseTheValue() {
        assertThat(after()).contains("|default|");
        assertThat(after("alter system set work_mem = 900"))
                .isEqualTo("900|configuration file|900");
        assertThat(after("set work_mem = 900")).isEqualTo("900|session|900");
        session.settings().setDefault("work_mem", "700");
        assertThat(after("reset work_mem")).isEqualTo("700|client|700");
        assertThat(after("set work_mem = 800", "begin", "reset work_mem", "rollback"))
                .isEqualTo("800|session|700");
    }

    @Test
    void aSettingThatWasReset_followsAlterSystemAgain() {
        for (var reset :
                List.of("reset work_mem", "set work_mem to default", "reset all", "discard all")) {
            after("alter system set work_mem = 900", "set work_mem = 800", reset);
            assertThat(after("alter system set work_mem = 600"))
                    .as(reset)
                    .isEqualTo("600|configuration file|600");
        }
    }
}
