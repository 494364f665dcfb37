package dev.mainstay.server.pgwire;

import static dev.mainstay.server.pgwire.Clients.answer;
import static dev.mainstay.server.pgwire.Clients.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ConnectionLimitTest {

    @Test
    void reservedConnections_areForTheMembersOfThePredefinedRole() throws Exception {
        try (var server = PgPort.open("127.0.0.1", 0, DevServer.sessions(5), (_, _, _) -> {});
                var admin = connect(server)) {
            answer(
                    admin,
                    "create role app login; create role ops login in role"
                            + " pg_use_reserved_connections");
            answer(admin, "alter system set reserved_connections = 1");

            assertThatThrownBy(() -> connect(server, "app"))
                    .hasMessageContaining("pg_use_reserved_connections");
            try (var _ = connect(server, "ops")) {
                assertThatThrownBy(() -> connect(server, "ops")).hasMessageContaining("superuser");
            }
        }
    }

    @Test
    void alterSystem_changesTheLimitsAtOnce_andEndsNoSession() throws Exception {
        try (var server = PgPort.open("127.0.0.1", 0, DevServer.sessions(40), (_, _, _) -> {});
                var admin = connect(server)) {
            assertThat(answer(admin, "show max_connections")).isEqualTo("40");
            answer(admin, "create role app login");
            answer(admin, "alter system set max_connections = 3");
            answer(admin, "alter system set superuser_reserved_connections = 1");

            try (var app = connect(server, "app")) {
                assertThatThrownBy(() -> connect(server, "app"))
                        .hasFieldOrPropertyWithValue("SQLState", "53300")
                        .hasMessageContaining("remaining connection slots are reserved");
                try (var _ = connect(server)) {
                    assertThatThrownBy(() -> connect(server))
                            .hasFieldOrPropertyWithValue("SQLState", "53300")
                            .hasMessageContaining("sorry, too many clients already");
                }
                answer(admin, "select ha.alter_node('n1', 'max_connections', '1')");
                assertThat(
                                answer(
                                        app,
                                        "select setting from pg_settings where name ="
                                                + " 'max_connections'"))
                        .isEqualTo("1");
            }

            assertThat(answer(admin, "set max_connections = 9")).startsWith("55P02");
            answer(admin, "select ha.alter_node('n1', 'max_connections', null)");
            answer(admin, "alter system reset max_connections");
            assertThat(answer(admin, "show max_connections")).isEqualTo("40");
        }
    }
}
