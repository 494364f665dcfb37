package dev.mainstay.server.security;

import dev.mainstay.server.security.hba.HbaFile;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.server.security.hba.HbaRules;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/// The means by which a node tells who its callers are.
///
/// @param tls null without certificates
/// @param isTlsRequired false while a cluster changes over to TLS
/// @param operator null where no command can read the node's directory
/// @param hostFile null where SQL's standard rules hold
public record Authenticators(
        LoginThrottle attempts,
        @Nullable Tls tls,
        boolean isTlsRequired,
        @Nullable OperatorKey operator,
        @Nullable HbaFile hostFile) {

    public boolean isOperator(@Nullable String key) {
        return operator != null && operator.isGiven(key);
    }

    /// Whether this is another node, and surely no client.
    public boolean isMember(X509Certificate @Nullable [] shown) {
        return tls != null && tls.knowsMembers() && mayBeMember(shown);
    }

    /// Whether a node could have this certificate. Without a separate authority for members, some
    /// clients' certificates pass too.
    public boolean mayBeMember(X509Certificate @Nullable [] shown) {
        return shown != null && tls != null && tls.isMember(shown);
    }

    /// Whether nodes must show their certificates to each other.
    public boolean checksMembers() {
        return tls != null && isTlsRequired;
    }

    /// Whether SQL lets this user in from this address without a password or a certificate. Blocks
    /// if the [#hostFile] names hosts.
    public boolean isTrustedBySql(String user, InetAddress from, boolean isEncrypted) {
        var rules = hostFile == null ? HbaRules.STANDARD : hostFile.rules();
        // Memberships in roles are not known here, so the answer must not depend on them.
        for (boolean hasRoles : new boolean[] {true, false}) {
            var rule =
                    rules.find(
                            new HbaRule.Guest(from, isEncrypted, user, "postgres", _ -> hasRoles));
            if (rule == null
                    || !rule.method().equals("trust")
                    || rule.certificate() != HbaRule.Certificate.NONE) {
                return false;
            }
        }
        return true;
    }
}
