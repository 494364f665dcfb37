package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.JoinToken;
import dev.mainstay.server.security.Tls;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.sql.access.RoleGraph;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.Login;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The steps of one login that the SQL port and SQL over gRPC share. Used by one thread, which may
/// block.
public final class ClientLogin {

    /// The connection on which a client asks.
    ///
    /// @param tls null in plain text
    public record Origin(
            InetSocketAddress client, InetSocketAddress server, @Nullable SSLSession tls) {

        public boolean isEncrypted() {
            return tls != null;
        }

        /// Returns the client's certificates; null if it has shown none.
        public X509Certificate @Nullable [] chain() {
            return Tls.peerChain(tls);
        }

        public @Nullable String certificateName() {
            return JoinToken.isToken(chain()) ? null : Tls.commonName(chain());
        }
    }

    private final PgPort port;
    private final Sessions sessions;
    private final Origin origin;
    private final String user;
    private final String database;

    /// Whether the node had not caught up at the login, and so may lack roles and databases.
    private boolean isAdmittedEarly;

    public ClientLogin(
            PgPort port, Sessions sessions, Origin origin, String user, String database) {
        this.port = port;
        this.sessions = sessions;
        this.origin = origin;
        this.user = user;
        this.database = database;
    }

    /// Checks the encryption, and waits briefly for the newest roles, unless the client's settings
    /// ask for a weaker read mode.
    public void begin(Map<String, String> settings) {
        if (!origin.isEncrypted() && port.wantsTls(origin.client.getAddress())) {
            throw LoginRules.refused("connections from other machines must be encrypted")
                    .withHint("Connect with sslmode=require, or verify-full.");
        }
        isAdmittedEarly = port.awaitStart();
        var mode = settings.getOrDefault("ha.read_mode", "auto");
        if (mode.equalsIgnoreCase("auto") || mode.equalsIgnoreCase("strict")) {
            sessions.tryCatchUp();
        }
    }

    /// Describes the client for `pg_hba.conf`.
    public HbaRule.Client client(CatalogView catalog) {
        return new HbaRule.Client(
                origin.client.getAddress(),
                origin.isEncrypted(),
                user,
                database,
                group -> isMember(catalog, user, group));
    }

    static boolean isMember(CatalogView catalog, String user, String of) {
        var role = catalog.role(user);
        var other = catalog.role(of);
        // In pg_hba.conf a superuser counts only where it was granted the role.
        return role != null
                && other != null
                && RoleGraph.of(catalog).isMember(role.oid(), other.oid());
    }

    /// Describes the session of a client that `rule` has admitted.
    public Login admitted(Role role, @Nullable HbaRule rule) {
        return new Login(
                user,
                role.oid(),
                role.isSuperuser(),
                database,
                origin.client.getAddress().getHostAddress(),
                origin.client.getPort(),
                origin.server.getAddress().getHostAddress(),
                origin.server.getPort(),
                ClientAuthentication.systemUser(rule, user, origin.certificateName()),
                origin.tls);
    }

    /// Logs why the login has failed, and returns the error for the client. A refusal by an
    /// outdated catalog becomes an error that lets a driver try again.
    public SqlException refuse(SqlException why) {
        var refusal = why;
        if (isAdmittedEarly && why.state() != SqlState.CANNOT_CONNECT_NOW) {
            refusal =
                    startingUp()
                            .withDetail(
                                    "This node has not caught up, and has refused the login: "
                                            + why.getMessage()
                                            + ".");
        }
        RefusedLoginLog.write(sessions, origin.client, user, database, refusal);
        return refusal;
    }

    public static SqlException startingUp() {
        return new SqlException(SqlState.CANNOT_CONNECT_NOW, "the database system is starting up");
    }
}
