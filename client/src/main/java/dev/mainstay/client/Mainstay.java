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
import org.jspecify.annotations.Nullable;

/// The door: connects to a database.
///
/// ```java
/// try (var database = Mainstay.connect("localhost:7401")) {
///     database.put("greeting", "hello");
/// }
/// ```
public final class Mainstay {

    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    private Mainstay() {}

    /// Connects to a database of which these nodes' gRPC addresses are known (`host:port`, also
    /// with `http://` before it, or `https://` for TLS; one is enough). Returns at once; the first
    /// call waits for the connection, up to its deadline.
    ///
    /// It belongs to the cluster that answers first. After that cluster was made anew, or restored
    /// elsewhere, it is refused: connect again.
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

    /// A century at most: who says "for ever" must not make an overflow.
    static long nanos(Duration duration) {
        return (duration.compareTo(FOR_EVER) < 0 ? duration : FOR_EVER).toNanos();
    }

    static Duration positive(Duration duration) {
        if (duration.isZero() || duration.isNegative()) {
            throw new IllegalArgumentException("not positive: " + duration);
        }
        return duration;
    }

    /// What can be set before connecting. For one thread.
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

        private Builder(String... endpoints) {
            for (var endpoint : endpoints) {
                isEncrypted |= endpoint.startsWith("https://");
                this.endpoints.add(checkedEndpoint(endpoint));
            }
            if (this.endpoints.isEmpty()) {
                throw new IllegalArgumentException("no endpoint");
            }
        }

        /// From the start of a call to its deadline. Default 5 s.
        public Builder timeout(Duration newTimeout) {
            timeout = positive(newTimeout);
            return this;
        }

        /// How long to wait for one node before another is tried. Default 2 s. Short ones find a
        /// way around a silent node sooner, and burden slow ones more.
        public Builder attemptTimeout(Duration newTimeout) {
            attemptTimeout = positive(newTimeout);
            return this;
        }

        /// Whether to connect to the addresses that the nodes themselves tell, as members come and
        /// go. Default true; false where those cannot be reached from here, such as through a
        /// proxy.
        public Builder discovers(boolean yes) {
            discovers = yes;
            return this;
        }

        /// The node that reads go to while it works, such as the nearest. Default: a random one.
        public Builder preferred(String endpoint) {
            preferred = checkedEndpoint(Objects.requireNonNull(endpoint));
            return this;
        }

        /// Speaks TLS, and only with nodes whose certificates those in this PEM file vouch for.
        /// Default: plain text, or for `https://` endpoints whom Java trusts.
        public Builder authority(Path pem) {
            authority = Objects.requireNonNull(pem);
            isEncrypted = true;
            return this;
        }

        /// Speaks TLS and shows a certificate.
        ///
        /// @param pem the certificate, followed by those that vouch for it
        /// @param privateKey in PKCS #8's PEM form, without a password
        public Builder certificate(Path pem, Path privateKey) {
            certificate = Objects.requireNonNull(pem);
            key = Objects.requireNonNull(privateKey);
            isEncrypted = true;
            return this;
        }

        /// Signs on with a password, once the cluster asks for users. Use TLS with it beyond this
        /// machine. A wrong password shows in the first call, as a [RefusedException].
        public Builder user(String name, String password) {
            user =
                    new Authentication(
                            Objects.requireNonNull(name), Objects.requireNonNull(password));
            return this;
        }

        /// @throws IllegalArgumentException a PEM file cannot be used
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
            return new Database(ClusterConnection.open(settings, transport), timeout);
        }
    }
}
