package dev.mainstay.server.sql.grpc;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.SqlLogin;
import dev.mainstay.server.pgwire.ClientLogin;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.MessageDigests;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// The logins that have succeeded on one gRPC connection. Each call names its credentials, but
/// checking a password takes milliseconds, so only the first call does that. Thread-safe.
final class ConnectionLogins {

    private static final Attributes.Key<ConnectionLogins> KEY =
            Attributes.Key.create("dev.mainstay.sql-logins");

    private static final int KEPT_MAX = 256;
    private static final int RUNNING_MAX = 250;

    /// @param role the role as it was when the client proved its identity
    /// @param ruleExpiry when `pg_hba.conf` must be asked again, which may need the name service
    record Admitted(Role role, boolean hadPassword, @Nullable HbaRule rule, Deadline ruleExpiry) {}

    static final class Filter extends ServerTransportFilter {
        @Override
        public Attributes transportReady(Attributes connection) {
            return connection.toBuilder().set(KEY, new ConnectionLogins(connection)).build();
        }
    }

    /// Keeps one connection from taking all of the node's concurrent logins.
    final Semaphore running = new Semaphore(RUNNING_MAX);

    private final Attributes connection;

    /// By a hash of the credentials, the oldest first.
    private final SequencedMap<ByteString, Admitted> admitted = new LinkedHashMap<>();

    private ConnectionLogins(Attributes connection) {
        this.connection = connection;
    }

    static ConnectionLogins of(Attributes connection) {
        return Objects.requireNonNull(connection.get(KEY));
    }

    ClientLogin.Origin origin() {
        var tls = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return new ClientLogin.Origin(
                address(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                address(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                tls);
    }

    private InetSocketAddress address(Attributes.Key<SocketAddress> key) {
        return (InetSocketAddress) Objects.requireNonNull(connection.get(key));
    }

    synchronized @Nullable Admitted find(SqlLogin login) {
        return admitted.get(hash(login));
    }

    synchronized void remember(SqlLogin login, Admitted result) {
        admitted.putLast(hash(login), result);
        if (admitted.size() > KEPT_MAX) {
            admitted.pollFirstEntry();
        }
    }

    synchronized void forget(SqlLogin login) {
        admitted.remove(hash(login));
    }

    private static ByteString hash(SqlLogin login) {
        var credentials = login.toBuilder().clearSettings().clearRequireLeader().build();
        return ByteString.copyFrom(MessageDigests.sha256().digest(credentials.toByteArray()));
    }
}
