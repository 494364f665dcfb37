package dev.mainstay.jepsen.movein;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that a move keeps the source's roles, settings and rules for logins.
@Tag("blackbox")
@Tag("long")
@Tag("replication")
class MoveRulesTest extends MoveServers {

    @Test
    void rulesThatChangeDuringTheMove_holdOnTheTarget() throws Exception {
        var move = new Move("ruled", MoveSchemas.RULES);
        move.succeeds();
        move.onSource(MoveSchemas.RULE_CHANGES);
        assertThatThrownBy(() -> connect(nodes(), "ruled", "&user=r_lead").close())
                .hasMessageContaining("admits only superusers");
        var both =
                "postgresql://r_lead@%s,127.0.0.1:%d/ruled?target_session_attrs=read-write"
                        .formatted(nodes(), postgres.port(0));
        var port = ExternalCommand.run(List.of("psql", "-XAtc", "SHOW port", both), PATIENCE);
        assertThat(port.out().strip()).as(port.err()).isEqualTo("" + postgres.port(0));
        query(
                cluster.sqlPort(0),
                "postgres",
                "ALTER ROLE r_old IN DATABASE ruled SET ha.superusers_only = off");
        connect(nodes(), "ruled", "&user=r_old").close();
        assertThat(move.fails("--cut-over"))
                .contains("public.pay: only the target has SELECT for r_admins");
        move.onSource("GRANT SELECT ON pay TO r_admins");

        assertThat(move.succeeds("--cut-over"))
                .contains("Now as on the source: ", "LOGIN of role r_former");

        move.openSourceToRead();
        for (var query :
                List.of(
                        """
                        SELECT concat(rolname, rolsuper, rolcanlogin, rolinherit, rolbypassrls,
                            rolconnlimit, rolpassword, rolvaliduntil < now())
                        FROM pg_authid WHERE rolname ~ '^r_'
                        """,
                        """
                        SELECT concat(roleid::regrole, member::regrole, admin_option)
                        FROM pg_auth_members WHERE pg_get_userbyid(member) ~ '^r_'
                        """,
                        "SELECT unnest(datacl)::text FROM pg_database WHERE datname = 'ruled'",
                        """
                        SELECT setting FROM pg_db_role_setting, unnest(setconfig) setting
                        WHERE setting ~ '^(app\\.[xy]|search_path=a)'
                        """)) {
            assertThat(move.onTarget(query))
                    .as(query)
                    .containsExactlyInAnyOrderElementsOf(move.onSource(query));
        }
    }

    @Test
    void aRoleThatTheTargetHasOtherwise_andARuleThatItRefuses_stopTheMove() throws Exception {
        var move =
                new Move(
                        "contested",
                        """
                        CREATE ROLE c_group; CREATE ROLE c_both; CREATE TABLE t (n int PRIMARY KEY);
                        ALTER ROLE c_both SET app.tenant = 7;
                        SET password_encryption = md5; CREATE ROLE c_md5 LOGIN PASSWORD 'old'
                        """);
        query(
                cluster.sqlPort(0),
                "postgres",
                "CREATE ROLE c_group; CREATE ROLE c_both LOGIN IN ROLE c_group");
        try {
            assertThat(move.fails("--check"))
                    .contains(
                            "error: LOGIN of role c_both: is only on the target",
                            "error: membership of c_both in c_group: is only on the target",
                            "error: password of role c_md5: cannot be carried over: MD5");

            move.succeeds(
                    "--cut-over",
                    "--leave-out",
                    "role c_both",
                    "--leave-out",
                    "password of role c_md5");

            try (var session = connect(nodes(), "contested", "&user=c_both")) {
                assertThat(query(session, "SHOW app.tenant")).containsExactly("7");
            }
        } finally {
            // The other tests move all roles of the source too.
            for (int port : List.of(postgres.port(0), cluster.sqlPort(0))) {
                query(port, "postgres", "DROP ROLE IF EXISTS c_both, c_group, c_md5");
            }
        }
    }

    @Test
    void aRuleOfTheSourceThatKeepsARoleOut_stopsTheMove() throws Exception {
        var move =
                new Move(
                        "guarded",
                        "CREATE ROLE g_group; CREATE ROLE g_former LOGIN IN ROLE g_group");
        var file = Path.of(move.onSource("SHOW hba_file").getFirst());
        var rules = Files.readString(file);
        try {
            Files.writeString(
                    file,
                    "host other all all reject\nhost all g_former 10.0.0.0/8 reject\n" + rules);
            move.succeeds("--check");

            Files.writeString(file, "host all all all nonsense\n" + rules);
            assertThat(move.fails("--check")).contains("line 1 of the source's has an error");

            Files.writeString(file, "host guarded +g_group 127.0.0.0/24 reject\n" + rules);
            assertThat(move.fails("--check"))
                    .contains("error: pg_hba.conf: if role g_former connects from 127.0.0.1");
            assertThat(move.succeeds("--check", "--leave-out", "pg_hba.conf"))
                    .contains("pg_hba.conf: left out");
        } finally {
            Files.writeString(file, rules);
        }
    }

    @Test
    void aCustomSettingThatOnlyASuperuserCouldList_stopsTheMove_ifTheSchemaReadsIt()
            throws Exception {
        var move =
                new Move(
                        "custom",
                        """
                        CREATE ROLE u_owner LOGIN REPLICATION IN ROLE pg_signal_backend;
                        ALTER DATABASE custom OWNER TO u_owner; SET ROLE u_owner;
                        CREATE TABLE t (n text PRIMARY KEY DEFAULT current_setting('app.region', true))
                        """);
        move.user = "u_owner";
        move.succeeds("--check");
        var file = Path.of(move.onSource("SHOW config_file").getFirst());
        var settings = Files.readString(file);
        try {
            Files.writeString(file, settings + "\napp.region = north\n");
            move.onSource("SELECT pg_reload_conf()");
            awaitOnServer("SELECT (current_setting('app.region', true) = 'north') IS TRUE");

            assertThat(move.fails("--check"))
                    .contains("error: setting app.region: only a superuser");
        } finally {
            Files.writeString(file, settings);
            move.onSource("SELECT pg_reload_conf()");
        }
    }

    @Test
    void theSettingsOfTheSourcesServer_becomeThoseOfTheDatabase() throws Exception {
        var move =
                new Move(
                        "configured",
                        """
                        CREATE MATERIALIZED VIEW noon AS SELECT timestamptz '2030-02-01 12:00Z'::text;
                        ALTER ROLE postgres IN DATABASE configured SET DateStyle = 'ISO, YMD';
                        CREATE ROLE s_user LOGIN
                        """);
        try {
            alterSystem("SET TimeZone = 'Europe/Berlin'", "SET DateStyle = 'German'");
            move.succeeds();
            alterSystem(
                    "SET default_transaction_isolation = serializable",
                    "SET search_path = a, \"B\"",
                    "SET idle_in_transaction_session_timeout = '1h'",
                    "SET work_mem = '5MB'");

            assertThat(move.succeeds("--cut-over")).containsPattern("not copied: .*work_mem");
        } finally {
            alterSystem("RESET ALL");
        }

        var question =
                """
                SELECT concat_ws('|', timestamptz '2030-02-01 12:00Z', date '03/04/2030', (TABLE public.noon),
                    current_setting('transaction_isolation'), current_setting('search_path'),
                    current_setting('idle_in_transaction_session_timeout'))
                """;
        move.onTarget("GRANT SELECT ON public.noon TO s_user");
        var target = "postgresql://s_user@" + nodes() + "/configured";
        assertThat(ExternalCommand.run(List.of("psql", "-XAtc", question, target), PATIENCE).out())
                .isEqualTo(
                        "01.02.2030 13:00:00 CET|03.04.2030|01.02.2030 13:00:00 CET|serializable|a,"
                                + " \"B\"|1h\n");
    }

    /// Uses psql, because the driver leaves a session whose date style changes.
    private static void alterSystem(String... changes) throws IOException {
        var source = "postgresql://postgres@127.0.0.1:" + postgres.port(0) + "/postgres";
        var line = new ArrayList<>(List.of("psql", "-X", "-v", "ON_ERROR_STOP=1", source));
        for (var change : changes) {
            line.addAll(List.of("-c", "ALTER SYSTEM " + change));
        }
        line.addAll(List.of("-c", "SELECT pg_reload_conf()"));
        assertThat(ExternalCommand.run(line, PATIENCE).exit()).isZero();
    }
}
