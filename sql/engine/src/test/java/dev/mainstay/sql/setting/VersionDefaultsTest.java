package dev.mainstay.sql.setting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.txn.MemoryReplica;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The defaults that a cluster gets from its version of PostgreSQL, and the dumps that fit them.
class VersionDefaultsTest {

    private static final String VERSIONS =
            """
            select concat_ws(' ', current_setting('ha.postgres_version'), current_setting('ha.ddl_rules'),
                current_setting('ha.createrole_rules'), current_setting('ha.stemmer_version'),
                to_tsquery('english', 'added'))
            """;

    private static final String PREAMBLE =
            "set client_encoding = utf8; set standard_conforming_strings = on; set xmloption ="
                    + " content";

    private final MemoryReplica replica = new MemoryReplica();
    private final MemoryServer server = new MemoryServer(replica.newTransactionManager());

    @AfterEach
    void close() {
        server.close();
    }

    /// Runs queries in a new session, and returns the first line of the last answer, or the error.
    private String ask(String... queries) {
        try (var session = server.connect()) {
            var answer = "";
            for (var query : queries) {
                answer = session.ask(query);
                if (answer.contains("! ")) {
                    return answer.substring(answer.indexOf("! "));
                }
            }
            return answer.lines().findFirst().orElseThrow();
        }
    }

    @Test
    void theVersion_givesTheOtherDefaults_butStoredStemsStay() {
        replica.initialVersion = 18;
        assertThat(ask(VERSIONS)).isEqualTo("18 18 18 18 'add'");
        assertThat(ask("select count(*) from pg_db_role_setting")).isEqualTo("0");
        assertThat(ask("set ha.postgres_version = 15", VERSIONS)).isEqualTo("15 15 18 18 'add'");
        ask("create role maker createrole; create role other");
        assertThat(ask("set role maker", "alter role other login")).startsWith("! 42501");

        ask("alter system set ha.postgres_version = 15");
        assertThat(ask(VERSIONS)).isEqualTo("15 15 15 15 'ad'");
        assertThat(ask("set role maker", "alter role other login")).isEqualTo("ALTER ROLE");

        ask("create table t ()", "alter system reset all");
        assertThat(ask(VERSIONS)).isEqualTo("18 18 18 15 'ad'");
    }

    @Test
    void aClusterOfAnEarlierRelease_keepsItsRulesAndStems_atEitherVersion() {
        replica.initialVersion = 0;
        assertThat(ask(VERSIONS)).isEqualTo("15 auto 15 15 'ad'");
        ask("alter system set ha.postgres_version = 18");
        assertThat(ask(VERSIONS)).isEqualTo("18 auto 15 15 'ad'");
        ask("create role maker createrole; create role other");
        assertThat(ask("set role maker", "alter role other login")).isEqualTo("ALTER ROLE");
    }

    /// @param source what pg_restore says of the dumped server; psql says nothing
    @ParameterizedTest
    @CsvSource({
        // cluster, programs, source, whether the stems fit, whether the rules fit
        "18, 15, , false, false",
        "18, 18, 15.18 (Debian), false, false",
        "18, 18, 17.2, false, true",
        "18, 18, 18.6, true, true",
        "18, 18, 18.6 (Mainstay), false, true",
        "18, 18, , false, true",
        "15, 15, , true, true",
        "0, 15, , true, true",
        "0, 18, 15.18, true, true",
        "0, 18, , false, false"
    })
    void aRestore_isRefused_whereTheDefaultsMayNotFitTheDumpedServer(
            int cluster, int programs, String source, boolean stemsFit, boolean rulesFit) {
        replica.initialVersion = cluster;
        ask("create table t (id int not null, v tsvector) partition by hash (id)");
        ask("create table part partition of t for values with (modulus 1, remainder 0)");
        var comment = source == null ? "" : "-- Dumped from database version " + source + "\n";
        var preamble = PREAMBLE + (programs >= 17 ? "; set transaction_timeout = 0" : "");

        assertThat(ask(comment, preamble, "insert into part values (1, 'ad')"))
                .startsWith(stemsFit ? "INSERT" : "! 55000");
        var revoke = "revoke all on t from postgres";
        assertThat(ask(comment, preamble, revoke)).startsWith(rulesFit ? "REVOKE" : "! 55000");
        var identity = "alter table t alter id add generated always as identity";
        assertThat(ask(comment, preamble, identity)).startsWith(rulesFit ? "ALTER" : "! 55000");
        assertThat(ask("set ha.ddl_rules = 15", comment, preamble, revoke)).isEqualTo("REVOKE");
    }
}
