package dev.mainstay.server.trust;

import com.google.common.net.HostAndPort;
import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.JoinToken;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.Tls;
import dev.mainstay.server.security.hba.HbaFile;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Creates TLS and authentication from a node's configuration.
public final class ConfiguredTls {

    private ConfiguredTls() {}

    public static Authenticators authenticators(NodeConfig config, @Nullable Tls tls)
            throws IOException {
        var rules = config.security().hbaFile();
        return new Authenticators(
                config.advertise().host(),
                config.isReachable(),
                tls,
                config.security().isTlsRequired(),
                OperatorKey.create(config.directory(), config.listen().sqlPort()),
                rules == null ? null : HbaFile.open(rules));
    }

    /// Returns the hosts of this node, of the other members, and of `security.tls.member_hosts`.
    public static List<String> memberHosts(NodeConfig config, Membership membership) {
        var hosts = new ArrayList<>(config.security().memberHosts());
        hosts.add(config.advertise().host());
        for (var member : membership.members()) {
            hosts.add(HostAndPort.fromString(member.raftAddress()).getHost());
        }
        return hosts;
    }

    /// Returns whether the node's certificates come from the cluster's own authority.
    static boolean hasOwnAuthority(NodeConfig config) {
        var own = CertificateAuthority.open(config.directory()).files().certificate();
        return own.equals(config.security().certificate());
    }

    /// Returns the options that a new host needs besides `--join`: a token, if the cluster has its
    /// own authority.
    public static String joinOptions(NodeConfig config) {
        if (!hasOwnAuthority(config)) {
            return "";
        }
        try {
            return " --token "
                    + CertificateAuthority.open(config.directory()).token(JoinToken.LIFE).text();
        } catch (IOException e) {
            LoggerFactory.getLogger(ConfiguredTls.class)
                    .warn("no token can be made here, see mainstay token: {}", e.getMessage());
            return " --token TOKEN";
        }
    }

    /// Loads the configured certificates; returns null if TLS is not configured.
    public static @Nullable Tls open(NodeConfig config) throws CannotStartException {
        var security = config.security();
        var certificate = security.certificate();
        var key = security.key();
        if (certificate == null && key == null && security.clientCa() == null) {
            return null;
        }
        if (certificate == null || key == null) {
            throw new CannotStartException(
                    "TLS needs both security.tls.certificate and security.tls.key");
        }
        try {
            return Tls.open(
                    new Tls.Pems(
                            certificate,
                            key,
                            security.clientCa(),
                            security.memberCa(),
                            security.revoked(),
                            CertificateAuthority.open(config.directory()).revoked().path()),
                    security.areMembersEncrypted() ? config.advertise().host() : null,
                    InstantSource.system());
        } catch (IOException e) {
            throw new CannotStartException("TLS: " + e.getMessage(), e);
        }
    }
}
