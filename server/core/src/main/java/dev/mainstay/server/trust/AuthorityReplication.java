package dev.mainstay.server.trust;

import dev.mainstay.server.admin.AuthoritySharing;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.Tls;
import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the cluster's certificate authority the same on all members. Does nothing on a node whose
/// certificates come from elsewhere.
public final class AuthorityReplication {

    private final @Nullable Tls tls;
    private final @Nullable AuthoritySharing sharing;
    private final boolean callsByTls;

    public AuthorityReplication(NodeConfig config, @Nullable Tls tls) {
        this.tls = tls;
        this.callsByTls = config.security().areMembersEncrypted();
        this.sharing =
                tls != null && ConfiguredTls.hasOwnAuthority(config)
                        ? new AuthoritySharing(
                                CertificateAuthority.open(config.directory()).keys(), tls)
                        : null;
    }

    public List<ServerServiceDefinition> services() {
        return sharing == null ? List.of() : List.of(sharing.definition());
    }

    /// Reloads the TLS files, and offers the authority's keys to the other members. Called about
    /// every second by a thread that may block.
    public void run(Gateway gateway, Function<String, Channel> channels) {
        if (tls == null || sharing == null) {
            return;
        }
        // Reload often, so that a token of a new authority works by the time it is used.
        tls.reload();
        if (callsByTls) {
            sharing.offer(gateway, channels);
        }
    }
}
