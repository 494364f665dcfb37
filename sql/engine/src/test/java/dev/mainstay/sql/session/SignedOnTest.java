package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.session.startup.SessionStartup;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The rights of sessions beside each other; those of a single one are in `scripts/access/`.
class SignedOnTest {

    private final TransactionManager transactions = MemoryReplica.standalone();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final List<Session> open = new ArrayList<>();
    private final Session postgres = signOn("postgres");

    private Session signOn(String user) {
        var catalog = server.sessions().currentCatalog();
        var role = Objects.requireNonNull(catalog.role(user));
        var session =
                server.sessions().open(new Login(user, role.isSuperuser(), "postgres"), client);
        open.add(session);
        new SessionStartup(session).begin(role, Map.of());
        return session;
    }

    private void run(String sql) {
        assertThat(client.ask(postgres, sql)).doesNotContain("! ");
    }

    @AfterEach
    void close() {
        open.forEach(Session::close);
        server.close();
    }

    @Test
    void aSession_staysWithItsRole_whenAnotherTakesTheName() {
        run("create role ann; create table secret ()");
        var ann = signOn("ann");

        run("alter role ann rename to anne; create role ann superuser");

        assertThat(client.ask(ann, "select current_user, session_user")).startsWith("anne|anne");
        assertThat(client.ask(ann, "table secret")).startsWith("! 42501");
        assertThat(client.ask(ann, "set session authorization ann")).startsWith("! 42501");
    }

    @Test
    void aSuperuser_losesItsRights_atOnce() {
        run("create role boss superuser");
        var boss = signOn("boss");

        run("alter role boss nosuperuser");

        assertThat(client.ask(boss, "set role postgres")).startsWith("! 42501");
        assertThat(client.ask(boss, "set session_replication_role = replica"))
                .startsWith("! 42501");
    }

    @Test
    void aRenamedSuperuser_isNotSignalledByOthers() {
        run("create role boss superuser; create role guard in role pg_signal_backend");
        var boss = signOn("boss");

        run("alter role boss rename to chief");

        assertThat(
                        client.ask(
                                signOn("guard"),
                                "select pg_terminate_backend(" + boss.processId() + ")"))
                .startsWith("! 42501");
    }

    @Test
    void signingOn_needsConnect_andRoomWithinTheLimit() {
        run("create role one connection limit 1; create role other");
        signOn("one");
        assertThatThrownBy(() -> signOn("one"))
                .isInstanceOf(SqlException.class)
                .hasMessage("too many connections for role \"one\"");

        run("revoke connect on database postgres from public");

        assertThatThrownBy(() -> signOn("other"))
                .hasMessage("permission denied for database \"postgres\"");
    }

    @Test
    void temporaryTables_needTheirPrivilege() {
        run("create role ann; revoke temporary on database postgres from public");

        assertThat(client.ask(signOn("ann"), "create temp table t ()")).startsWith("! 42501");
    }

    @Test
    void errors_showOnlyWhatTheUserMayRead() {
        run(
                """
                create role ann;
                create table t (a int not null, secret text);
                insert into t values (1, 'hidden');
                grant select (a), update (a) on t to ann\
                """);
        var ann = signOn("ann");

        assertThatThrownBy(() -> ann.query("update t set a = null"))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        e ->
                                assertThat(e.fields().detail())
                                        .isEqualTo("Failing row contains (a) = (null)."));
    }

    @Test
    void theKeysOfEtcd_needAGrantOfTheirOwn() {
        run("create role ann in role pg_read_all_data, pg_write_all_data");
        var ann = signOn("ann");
        assertThat(client.ask(ann, "table ha.kv")).startsWith("! 42501");
        assertThat(client.ask(ann, "insert into ha.kv values ('a', 'b')")).startsWith("! 42501");

        run("grant select on ha.kv to ann");

        assertThat(client.ask(ann, "table ha.kv")).isEqualTo("SELECT 0\n");
    }
}
