package dev.mainstay.sql.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SuperusersOnlyTest {

    @ParameterizedTest
    @ValueSource(strings = {"create database leak template shop", "alter database shop reset all"})
    void theOwner_reachesTheDatabase_onlyIfItIsAdmitted(String statement) {
        var client = new TextClient();
        try (var server = new MemoryServer();
                var session = server.open(client)) {
            client.ask(session, "create role app createdb");
            client.ask(session, "create database shop owner app");
            client.ask(session, "alter database shop set ha.superusers_only = yes; set role app");
            assertThat(client.ask(session, statement)).startsWith("! 57P03");

            client.ask(
                    session,
                    "reset role; alter role app in database shop set ha.superusers_only = off; set"
                            + " role app");
            assertThat(client.ask(session, statement)).doesNotContain("!");
        }
    }
}
