package dev.mainstay.server.cli.start;

import dev.mainstay.server.admin.JoinService;
import dev.mainstay.server.cli.remote.ConnectionErrors;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.JoinToken;
import io.grpc.Grpc;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import org.slf4j.LoggerFactory;

/// Gets certificates from the cluster's own authority for nodes that have none configured.
public final class OwnCertificates {

    private OwnCertificates() {}

    /// Creates the authority of a new cluster, if other machines can reach the node.
    ///
    /// @param isWanted create it even if they cannot
    /// @return whether one was created
    public static boolean createAuthority(NodeConfig config, boolean isWanted) throws IOException {
        boolean isGiven = config.security().certificate() != null;
        boolean isThere = CertificateAuthority.open(config.directory()).hasKeys();
        if (!isGiven && !isThere && (isWanted || config.isOpenToAll())) {
            var _ = CertificateAuthority.create(config.directory());
            LoggerFactory.getLogger(OwnCertificates.class)
                    .info("a new authority vouches for this cluster's nodes: mainstay token");
            return true;
        }
        return false;
    }

    /// Requests a certificate for this node from a member, unless it already has one.
    public static void fetch(NodeConfig config, String endpoint, String token)
            throws CommandFailure, IOException {
        if (config.security().certificate() != null) {
            throw new CommandFailure("--token is for nodes without security.tls.certificate");
        }
        var host = config.advertise().host();
        if (CertificateAuthority.isIn(config.directory())) {
            var own = CertificateAuthority.open(config.directory());
            if (own.hasKeys() || own.isCertified(host)) {
                return;
            }
        }
        var address = RemoteAdmin.endpoint(endpoint);
        var known = JoinToken.parse(token);
        var credentials =
                TlsChannelCredentials.newBuilder()
                        .keyManager(known.keys())
                        .trustManager(known.trust())
                        .build();
        var channel = Grpc.newChannelBuilder(address, credentials).build();
        try {
            var keys = CertificateAuthority.newKeys();
            var joinFiles =
                    JoinService.requestCertificate(channel, config.name(), host, keys.getPublic());
            var _ = CertificateAuthority.adopt(config.directory(), joinFiles, keys.getPrivate());
        } catch (StatusRuntimeException e) {
            throw new CommandFailure(ConnectionErrors.of(address, e));
        } finally {
            channel.shutdownNow();
        }
    }

    /// Returns the node's configuration with its certificate, if there is an authority.
    public static NodeConfig use(NodeConfig config) throws IOException {
        if (config.security().certificate() != null
                || !CertificateAuthority.isIn(config.directory())) {
            return config;
        }
        var files =
                CertificateAuthority.open(config.directory())
                        .certify(config.name(), config.advertise().host());
        return config.with(files.certificate(), files.key(), files.clientCa(), files.memberCa());
    }
}
