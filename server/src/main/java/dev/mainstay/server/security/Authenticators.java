package dev.mainstay.server.security;

import dev.mainstay.server.security.hba.HbaFile;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.server.security.hba.HbaRules;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/// Everything that a node uses to authenticate its callers.
///
/// @param tls null without certificates
/// @param isTlsRequired false while a cluster migrates to TLS
/// @param operator null if no command can read the node's directory
/// @param hbaFile null if SQL's default rules apply
public record Authenticators(
        LoginThrottle attempts,
        @Nullable Tls tls,
        boolean isTlsRequired,
        @Nullable OperatorKey operator,
        @Nullable HbaFile hostFile) {

    public boolean isOperator(@Nullable String key) {
        return operator != null && operator.isGiven(key);
    }

    /// Returns whether a certificate certainly belongs to a node, and not to a client.
    public boolean isMember(X509Certificate @Nullable [] shown) {
        return tls != null && tls.knowsMembers() && mayBeMember(shown);
    }

    /// Returns whether a node could have this certificate. Without a separate authority for
    /// members, some client certificates pass too.
    public boolean mayBeMember(X509Certificate @Nullable [] shown) {
        return shown != null && tls != null && tls.isMember(shown);
    }

    /// Returns whether nodes must present certificates to each other.
    public boolean checksMembers() {
        return tls != null && isTlsRequired;
    }

    /// Returns whether SQL admits this user from this address without a password or a certificate.
    /// Blocks if [#hbaFile] contains host names.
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
