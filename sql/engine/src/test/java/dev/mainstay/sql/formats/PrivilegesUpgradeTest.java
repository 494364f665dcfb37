package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.kind.AclKind;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Privileges on built-in objects in the data of release 0.4.
class PrivilegesUpgradeTest {

    @Test
    void theAdministrativeFunctionsOfHaAndOfExtensions_stayClosedToPublic() {
        try (var server = new MemoryServer();
                var connection = server.connect()) {
            connection.ask("create extension pg_stat_statements; create role ann; set role ann");
            for (var call :
                    List.of(
                            "pg_stat_statements_reset()",
                            "pg_stat_reset()",
                            "pg_switch_wal()",
                            "pg_create_restore_point('a')",
                            "pg_config()",
                            "ha.erase_history()",
                            "ha.switchover()",
                            "ha.verify_replicas()",
                            "ha.add_member('a')",
                            "ha.promote_member('a')",
                            "ha.remove_member('a')",
                            "ha.replace_member('a', 'b')",
                            "ha.alter_node('a', 'b', 'c')")) {
                assertThat(connection.ask("select " + call))
                        .startsWith("! 42501 permission denied for function");
            }
        }
    }

    @Test
    void anOldGrantOnACatalog_leavesItPublic_untilARevoke() {
        try (var server = new MemoryServer();
                var connection = server.connect()) {
            new OldData(server)
                    .put(
                            new Grants(
                                    BuiltInObjects.CLASS_RELATION,
                                    BuiltInObjects.CLASS_PROCEDURE,
                                    0,
                                    Privileges.defaults(
                                            AclKind.RELATION, BuiltInObjects.SUPERUSER)));
            assertThat(
                            connection.ask(
                                    """
                                    create role ann; set role ann; select from pg_proc limit 0; reset role;
                                    grant select on pg_proc to ann
                                    """))
                    .doesNotContain("! ");
            connection.ask("revoke select on pg_proc from public; create role bob; set role bob");
            assertThat(connection.ask("select from pg_proc limit 0")).startsWith("! 42501");
        }
    }
}
