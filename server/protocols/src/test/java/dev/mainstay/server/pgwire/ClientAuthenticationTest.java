package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.sql.session.Sessions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

class ClientAuthenticationTest {

    private static final int LIMIT = 8;

    private final Sessions sessions = DevServer.sessions(LIMIT);
    @TempDir private Path folder;
    private PgPort trusting;
    private PgPort asking;

    @BeforeEach
    void open() throws IOException {
        trusting = PgPort.open("127.0.0.1", 0, sessions, (node, process, key) -> {});
        var reachable =
                new Authenticators("db1", true, null, true, OperatorKey.create(folder, 0), null);
        var auth = new PgPort.AuthConfig(AccessControl.of(reachable), _ -> false);
        asking = PgPort.open("127.0.0.1", 0, sessions, (node, process, key) -> {}, auth);
    }

    @AfterEach
    void close() {
        trusting.close();
        asking.close();
        sessions.close();
    }

    private static Connection connect(PgPort port, String user, String password)
            throws SQLException {
        var source = new PGSimpleDataSource();
        source.setServerNames(new String[] {"127.0.0.1"});
        source.setPortNumbers(new int[] {port.port()});
        source.setUser(user);
        source.setPassword(password);
        source.setDatabaseName("postgres");
        return source.getConnection();
    }

    private static String state(Throwable error) {
        return ((SQLException) error).getSQLState();
    }

    @Test
    void strangers_areRefused_whileNoRoleHasAPassword() {
        assertThatThrownBy(() -> connect(asking, "postgres", "x"))
                .hasMessageContaining("no role has a password yet")
                .extracting(ClientAuthenticationTest::state)
                .isEqualTo("28000");
    }

    @Test
    void theOperatorsKey_isThePasswordOfEveryRoleThatMayLogIn() throws SQLException {
        var key = OperatorKey.read(folder).orElseThrow();
        try (var connection = connect(asking, "postgres", key)) {
            Clients.answer(connection, "create role alice login password 'own'; create role staff");
        }
        try (var connection = connect(asking, "alice", key)) {
            assertThat(Clients.answer(connection, "select current_user")).isEqualTo("alice");
        }
        assertThatThrownBy(() -> connect(asking, "staff", key))
                .hasMessageContaining("is not permitted to log in");
        assertThatThrownBy(() -> connect(asking, "postgres", key.substring(1)))
                .hasMessageContaining("password authentication failed");
    }

    @Test
    void password_letsIn_andOnlyTheRightOne() throws SQLException {
        try (var connection = connect(trusting, "postgres", "");
                var statement = connection.createStatement()) {
            statement.execute("create role alice login password 'Ünlock 1'");
        }
        try (var connection = connect(asking, "alice", "Ünlock 1");
                var statement = connection.createStatement();
                var row = statement.executeQuery("select current_user, system_user")) {
            row.next();
            assertThat(row.getString(1)).isEqualTo("alice");
            assertThat(row.getString(2)).isEqualTo("scram-sha-256:alice");
        }
        for (var user : new String[] {"alice", "nobody", "postgres"}) {
            assertThatThrownBy(() -> connect(asking, user, "wrong"))
                    .hasMessageContaining("password authentication failed for user \"" + user)
                    .extracting(ClientAuthenticationTest::state)
                    .isEqualTo("28P01");
        }
    }

    @Test
    void whoDoesNotSayWhoHeIs_isSentAway_andNobodyElse() throws Exception {
        try (var known = connect(trusting, "postgres", "");
                var silent = new Socket(InetAddress.ofLiteral("127.0.0.1"), trusting.port())) {
            silent.setSoTimeout(10);
            trusting.checkClients(System.nanoTime());
            assertThatThrownBy(() -> silent.getInputStream().read())
                    .isInstanceOf(SocketTimeoutException.class);
            boolean isOver = false;
            while (!isOver) {
                trusting.checkClients(System.nanoTime() + TimeUnit.SECONDS.toNanos(61));
                try {
                    isOver = silent.getInputStream().read() == -1;
                } catch (SocketTimeoutException _) {
                    // Its connection may not be there yet.
                }
            }
            assertThat(known.isValid(0)).isTrue();
        }
    }

    @Test
    void password_letsIn_inEverySpellingThatSaslPrepMakesEqual() throws SQLException {
        var typed = "U\u0308nlock\u00a0\u2168";
        try (var connection = connect(trusting, "postgres", "");
                var statement = connection.createStatement()) {
            statement.execute("create role alice login password '" + typed + "'");
        }
        for (var password : new String[] {typed, "Ünlock IX"}) {
            try (var connection = connect(asking, "alice", password)) {
                assertThat(connection.isValid(0)).isTrue();
            }
        }
    }

    @Test
    void connections_areRefused_aboveTheLimit() throws SQLException {
        var open = new ArrayList<Connection>();
        for (int i = 0; i < LIMIT; i++) {
            open.add(connect(trusting, "postgres", ""));
        }
        assertThatThrownBy(() -> connect(trusting, "postgres", ""))
                .extracting(ClientAuthenticationTest::state)
                .isEqualTo("53300");
        for (var connection : open) {
            connection.close();
        }
    }
}
