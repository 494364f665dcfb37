package dev.mainstay.client;

import dev.mainstay.client.internal.Authentication;
import dev.mainstay.client.internal.ClusterConnection;
import dev.mainstay.client.internal.NettyTransport;
import dev.mainstay.client.internal.Transport;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The entry point of the SDK: connects to a database.
///
/// ```java
/// try (var database = Mainstay.connect("localhost:7401")) {
///     database.put("greeting", "hello");
/// }
/// ```
public final class Mainstay {

    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    private Mainstay() {}

    /// Connects to a cluster with default settings. Returns at once; the first call waits for the
    /// connection, up to its deadline.
    ///
    /// The connection is bound to the cluster that responds first. If that cluster is recreated or
    /// restored elsewhere, the new one refuses the calls, and you must connect again.
    ///
    /// @param endpoints the gRPC addresses of one or more nodes, as `host:port` or
    ///   `http://host:port`, or `https://host:port` for TLS
    public static Database connect(String... endpoints) {
        return builder(endpoints).connect();
    }

    public static Builder builder(String... endpoints) {
        return new Builder(endpoints);
    }

    static String checkedEndpoint(String endpoint) {
        var address = endpoint.replaceFirst("^https?://", "");
        int colon = address.lastIndexOf(':');
        boolean isPort = colon > 0 && address.substring(colon + 1).matches("[0-9]{1,5}");
        if (!isPort
                || address.matches(".*[/\\s].*")
                || Integer.parseInt(address.substring(colon + 1)) > 65_535) {
            throw new IllegalArgumentException("not host:port: " + endpoint);
        }
        return address;
    }

    /// Converts to nanoseconds, capped at a century so that a huge duration cannot overflow.
    static long nanos(Duration duration) {
        return (duration.compareTo(FOR_EVER) < 0 ? duration : FOR_EVER).toNanos();
    }

    static Duration positive(Duration duration) {
        if (duration.isZero() || duration.isNegative()) {
            throw new IllegalArgumentException("not positive: " + duration);
        }
        return duration;
    }

    /// Collects the connection settings. Not thread-safe.
    public static final class Builder {

        private final List<String> endpoints = new ArrayList<>();
        private Duration timeout = Duration.ofSeconds(5);
        private Duration attemptTimeout = Duration.ofSeconds(2);
        private boolean discovers = true;
        private @Nullable String preferred;
        private boolean isEncrypted;
        private @Nullable Path authority;
        private @Nullable Path certificate;
        private @Nullable Path key;
        private @Nullable Authentication user;
        private String sqlRole = "";
        private String sqlPassword = "";

        private Builder(String... endpoints) {
            // `mainstay cluster start` and ETCDCTL_ENDPOINTS separate addresses by commas.
            for (var endpoint :
                    Stream.of(endpoints)
                            .flatMap(list -> Stream.of(list.split(",\\s*", -1)))
                            .toList()) {
                isEncrypted |= endpoint.startsWith("https://");
                this.endpoints.add(checkedEndpoint(endpoint));
            }
            if (this.endpoints.isEmpty()) {
                throw new IllegalArgumentException("no endpoint");
            }
        }

        /// Sets how long a call may take, including all retries. The default is 5 s.
        public Builder timeout(Duration newTimeout) {
            timeout = positive(newTimeout);
            return this;
        }

        /// Sets how long to wait for one node before trying another. The default is 2 s. A shorter
        /// time gets around an unresponsive node sooner, but adds load to slow nodes.
        public Builder attemptTimeout(Duration newTimeout) {
            attemptTimeout = positive(newTimeout);
            return this;
        }

        /// Sets whether to use the addresses that the nodes advertise, which follow membership
        /// changes. The default is true. Pass false if those addresses are unreachable from the
        /// client, for example behind a proxy.
        public Builder discovers(boolean yes) {
            discovers = yes;
            return this;
        }

        /// Sets the node that serves reads while it is available, such as the nearest one. The
        /// default is a random node.
        public Builder preferred(String endpoint) {
            preferred = checkedEndpoint(Objects.requireNonNull(endpoint));
            return this;
        }

        /// Enables TLS, and trusts only the certificate authorities in this PEM file. By default
        /// the client uses plain text, or Java's trust store for `https://` endpoints.
        public Builder authority(Path pem) {
            authority = Objects.requireNonNull(pem);
            isEncrypted = true;
            return this;
        }

        /// Enables TLS and presents a client certificate.
        ///
        /// @param pem the certificate, followed by its chain
        /// @param privateKey the unencrypted key, in PKCS #8 PEM format
        public Builder certificate(Path pem, Path privateKey) {
            certificate = Objects.requireNonNull(pem);
            key = Objects.requireNonNull(privateKey);
            isEncrypted = true;
            return this;
        }

        /// Logs in with a password if the cluster has authentication enabled. Use TLS unless the
        /// cluster is on the same machine. A wrong password fails the first call with a
        /// [RefusedException].
        public Builder user(String name, String password) {
            user =
                    new Authentication(
                            Objects.requireNonNull(name), Objects.requireNonNull(password));
            sqlRole = name;
            sqlPassword = password;
            return this;
        }

        /// Returns the database at once, and connects in the background.
        ///
        /// @throws IllegalArgumentException if a PEM file cannot be used
        public Database connect() {
            return connect(new NettyTransport(credentials(), user));
        }

        private ChannelCredentials credentials() {
            if (!isEncrypted) {
                return InsecureChannelCredentials.create();
            }
            var tls = TlsChannelCredentials.newBuilder();
            try {
                if (authority != null) {
                    tls.trustManager(authority.toFile());
                }
                if (certificate != null && key != null) {
                    tls.keyManager(certificate.toFile(), key.toFile());
                }
            } catch (IOException e) {
                throw new IllegalArgumentException("cannot read " + e.getMessage(), e);
            }
            return tls.build();
        }

        Database connect(Transport transport) {
            var settings =
                    new ClusterConnection.Settings(
                            List.copyOf(endpoints),
                            discovers,
                            preferred,
                            Duration.ofNanos(nanos(attemptTimeout)));
            return new Database(
                    ClusterConnection.open(settings, transport),
                    timeout,
                    new SqlOptions.Shared(sqlRole, sqlPassword));
        }
    }
}
