package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.service.OneNodeCluster;
import dev.mainstay.sql.session.Login;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whole scripts, on a new database each, against what PostgreSQL 15 answers: a statement a line,
/// below it the answer, indented.
class ScriptsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alterations",
                "catalogs",
                "completion",
                "cursors",
                "domains",
                "functions",
                "generated",
                "instead",
                "interference",
                "keys",
                "loads",
                "merge",
                "objects",
                "ownership",
                "privileges",
                "procedures",
                "reindex",
                "rights",
                "routines",
                "row-types",
                "slices",
                "slots",
                "subqueries",
                "tables",
                "transitions",
                "triggers",
                "views",
                "writes"
            })
    void answers_areThoseOfPostgres(String script) throws IOException {
        var expected = read(script);
        var found = new StringBuilder();
        var database = MemoryReplica.database();
        var client = new TextClient();
        var login = new Login("postgres", true, "postgres");
        try (var sessions =
                        new Sessions(
                                database,
                                new CatalogStore(),
                                new SqlEngine(database, new OneNodeCluster()),
                                0,
                                1);
                var session = sessions.open(login, client)) {
            for (var line : expected.lines().toList()) {
                if (!line.startsWith("  ")) {
                    found.append(line).append('\n');
                    client.ask(session, line)
                            .lines()
                            .forEach(answer -> found.append("  ").append(answer).append('\n'));
                }
            }
        }

        assertThat(found.toString()).isEqualTo(expected);
    }

    private static String read(String script) throws IOException {
        try (var file = ScriptsTest.class.getResourceAsStream("scripts/" + script + ".txt")) {
            assertThat(file).as(script).isNotNull();
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
