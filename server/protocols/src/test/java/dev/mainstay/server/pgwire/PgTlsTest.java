package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.client.jdbc.MainstayDataSource;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.OwnAuthority;
import dev.mainstay.server.security.Tls;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

class PgTlsTest {

    @TempDir Path folder;

    private final Sessions sessions = DevServer.sessions(3);
    private OwnAuthority ours;
    private Tls tls;
    private PgPort near;
    private PgPort far;

    @BeforeEach
    void open() throws IOException, SQLException {
        ours = new OwnAuthority(folder);
        tls = Tls.open(ours.first());
        near = open(auth(false));
        far = open(auth(true));
        try (var connection = connect(near, "disable", "");
                var statement = connection.createStatement()) {
            statement.execute("alter role postgres password 'open'");
        }
    }

    private PgPort.AuthConfig auth(boolean isFar) {
        var node = new Authenticators("db1", isFar, tls, true, null, null);
        return new PgPort.AuthConfig(AccessControl.of(node), _ -> isFar);
    }

    private PgPort open(PgPort.AuthConfig auth) throws IOException {
        return PgPort.open("127.0.0.1", 0, sessions, (node, process, key) -> {}, auth);
    }

    @AfterEach
    void close() {
        near.close();
        far.close();
        sessions.close();
    }

    private Connection connect(PgPort port, String mode, String more) throws SQLException {
        var url =
                "jdbc:postgresql://127.0.0.1:%d/postgres?sslmode=%s&sslrootcert=%s%s"
                        .formatted(port.port(), mode, folder.resolve("tls/ca.crt"), more);
        return DriverManager.getConnection(url, "postgres", "open");
    }

    @Test
    void othersMachines_comeInWithTlsOnly() throws SQLException {
        assertThatThrownBy(() -> connect(far, "disable", ""))
                .hasMessageContaining("connections from other machines must be encrypted");

        for (var how :
                new String[] {
                    "sslNegotiation=direct",
                    "channelBinding=require",
                    "sslNegotiation=direct&channelBinding=require&protocolVersion=3.2"
                }) {
            try (var connection = connect(far, "verify-full", "&" + how);
                    var statement = connection.createStatement();
                    var row = statement.executeQuery("select repeat('x', 100000)")) {
                row.next();
                assertThat(row.getString(1)).hasSize(100_000);
            }
        }
    }

    @Test
    void ourDriver_logsInAsPostgreSqlsDoes() throws SQLException {
        var url =
                "jdbc:mainstay://127.0.0.1:%d/postgres?discoverMembers=false&channelBinding=require&sslmode=verify-full&sslrootcert=%s"
                        .formatted(far.port(), folder.resolve("tls/ca.crt"));
        var source = new MainstayDataSource(url);
        try (var connection = source.getConnection("postgres", "open")) {
            assertThat(Clients.answer(connection, "select repeat('x', 100000)")).hasSize(100_000);
        }
        assertThatThrownBy(() -> source.getConnection("postgres", "shut"))
                .hasMessageContaining("password authentication failed");
    }

    @Test
    void anEncryptedSession_goesOnAfterItWasParked() throws SQLException {
        try (var listener = connect(far, "verify-full", "");
                var other = connect(near, "disable", "")) {
            Clients.answer(listener, "listen news");
            Await.until("the session has no thread", () -> far.threads() == 0);

            Clients.answer(other, "notify news");

            assertThat(listener.unwrap(PGConnection.class).getNotifications(0)).hasSize(1);
            var large = "x".repeat(100_000);
            assertThat(Clients.answer(listener, "select '" + large + "'")).isEqualTo(large);
        }
    }

    /// The driver wants keys in its own form.
    private Connection connect(Tls.Pems client) throws IOException, SQLException {
        var pem = Files.readString(client.key()).replaceAll("-----.*-----", "");
        var key = Files.write(folder.resolve("key.pk8"), Base64.getMimeDecoder().decode(pem));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        return connect(
                far, "verify-full", "&sslcert=%s&sslkey=%s".formatted(client.certificate(), key));
    }

    @Test
    void pgStatSsl_describesTheConnection() throws IOException, SQLException {
        var query =
                "select concat_ws(' ', ssl, version, cipher ~ '^TLS_', bits >= 128, client_dn,"
                        + " client_serial > 0, issuer_dn ~ '^/') from pg_stat_ssl"
                        + " where pid = pg_backend_pid()";
        try (var plain = connect(near, "disable", "");
                var encrypted = connect(far, "verify-full", "");
                var certified = connect(ours.client("ann"))) {
            assertThat(Clients.answer(plain, query)).isEqualTo("f");
            assertThat(Clients.answer(encrypted, query)).isEqualTo("t TLSv1.3 t t");
            assertThat(Clients.answer(certified, query)).isEqualTo("t TLSv1.3 t t /CN=ann t t");
        }
    }

    @Test
    void aRevokedCertificate_endsItsSession_andBeginsNoOther() throws IOException, SQLException {
        var gone = ours.client("gone");
        try (var before = connect(gone);
                var other = connect(ours.client("stays"))) {
            ours.revoke(gone, tls);
            far.closeUntrusted();

            assertThat(before.isValid(0)).isFalse();
            assertThat(other.isValid(0)).isTrue();
        }
        assertThatThrownBy(() -> connect(gone)).isInstanceOf(SQLException.class);
    }
}
