package dev.mainstay.server;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.Authority;
import dev.mainstay.server.security.Tls;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// TLS as a node's configuration wants it.
final class ConfiguredTls {

    private ConfiguredTls() {}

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
