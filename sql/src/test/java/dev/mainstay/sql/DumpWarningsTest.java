package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.session.SessionStartup;
import dev.mainstay.sql.txn.MemoryReplica;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What pg_dump and pg_dumpall hear of privileges that the catalogs of PostgreSQL 15 cannot hold.
class DumpWarningsTest {
    private final MemoryServer server =
            new MemoryServer(new MemoryReplica().newTransactionManager());

    @AfterEach
    void close() {
        server.close();
    }

    private String ask(String sql) {
        var client = new TextClient();
        try (var session = server.open(client)) {
            var answer = client.ask(session, sql);
            assertThat(answer).doesNotContain("!");
            return answer;
        }
    }

    private List<String> warningsFor(String program) {
        var client = new TextClient();
        try (var session = server.open(client)) {
            var role =
                    new Role(
                            BuiltInObjects.SUPERUSER,
                            "postgres",
                            true,
                            true,
                            true,
                            true,
                            true,
                            true,
                            true,
                            -1,
                            null,
                            null);
            new SessionStartup(session).begin(role, Map.of("application_name", program));
        }
        return client.notices;
    }

    @Test
    void maintain_isShownAndWarnedOf_unlessItIsPartOfAll() {
        var acl = "select relacl[2] from pg_class where relname = 't'";
        ask("create role app; create table t (); grant all on t to app");
        assertThat(ask(acl)).startsWith("app=arwdDxt/postgres");
        assertThat(warningsFor("pg_dump")).isEmpty();

        ask("revoke all on t from app; grant select, maintain on t to app");
        assertThat(ask(acl)).startsWith("app=rm/postgres");
        assertThat(warningsFor("pg_dump")).singleElement().asString().contains("MAINTAIN");
        assertThat(warningsFor("psql")).isEmpty();
    }

    @Test
    void aMembership_isNamed_ifItsOptionsAreNotTheDefaults() {
        ask("create role a; create role b; grant a to b with inherit true");
        assertThat(warningsFor("pg_dumpall")).isEmpty();

        ask("grant a to b with set false");
        assertThat(warningsFor("pg_dumpall"))
                .containsExactly(
                        "a dump of the roles lacks: GRANT a TO b WITH INHERIT true, SET false");
    }
}
