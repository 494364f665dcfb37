package dev.mainstay.server;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.Attempts;
import dev.mainstay.server.security.Authority;
import dev.mainstay.server.security.Doorkeeper;
import dev.mainstay.server.security.HostFile;
import dev.mainstay.server.security.JoinToken;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.Tls;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// TLS as a node's configuration wants it.
final class ConfiguredTls {

    private ConfiguredTls() {}

    static Doorkeeper doorkeeper(NodeConfig config, @Nullable Tls tls) throws IOException {
        var rules = config.security().hostRules();
        return new Doorkeeper(
                new Attempts(),
                tls,
                config.security().isTlsRequired(),
                OperatorKey.make(config.directory()),
                rules == null ? null : HostFile.open(rules));
    }

    /// Whether the node's certificates come from the cluster's own authority.
    static boolean hasOwnAuthority(NodeConfig config) {
        var own = Authority.open(config.directory()).files().certificate();
        return own.equals(config.security().certificate());
    }

    /// What a new host needs beside `--join`: a token, if the cluster has its own authority.
    static String joinOptions(NodeConfig config) {
        if (!hasOwnAuthority(config)) {
            return "";
        }
        try {
            return " --token " + Authority.open(config.directory()).token(JoinToken.LIFE).text();
        } catch (IOException e) {
            LoggerFactory.getLogger(ConfiguredTls.class)
                    .warn("no token can be made here, see mainstay token: {}", e.getMessage());
            return " --token TOKEN";
        }
    }

    /// Null if it wants none.
    static @Nullable Tls open(NodeConfig config) throws CannotStartException {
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
                            Authority.open(config.directory()).revoked().path()));
        } catch (IOException e) {
            throw new CannotStartException("TLS: " + e.getMessage(), e);
        }
    }
}
