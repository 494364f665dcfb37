package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.session.client.DiscardingClient;
import dev.mainstay.sql.session.startup.InternalSession;
import dev.mainstay.sql.txn.MemoryReplica;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InternalSessionTest {

    @Test
    void anUnlistedSession_doesNotKeepItsDatabaseInUse() {
        var unlisted =
                new DiscardingClient() {
                    @Override
                    public boolean isListed() {
                        return false;
                    }
                };
        try (var server = new MemoryServer(MemoryReplica.standalone());
                var user = server.connect()) {
            user.ask("create database shop");
            try (var _ = new InternalSession(server.sessions(), "shop", unlisted, Map.of())) {
                assertThat(user.ask("create database copy template shop"))
                        .contains("CREATE DATABASE");
                assertThat(user.ask("drop database shop")).contains("DROP DATABASE");
            }
        }
    }
}
