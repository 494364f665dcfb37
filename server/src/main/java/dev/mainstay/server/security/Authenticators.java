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
        LoginThrottle throttle,
        @Nullable Tls tls,
        boolean isTlsRequired,
        @Nullable OperatorKey operator,
        @Nullable HbaFile hbaFile) {

    public boolean isOperator(@Nullable String key) {
        return operator != null && operator.matches(key);
    }

    /// Returns whether a certificate certainly belongs to a node, and not to a client.
    public boolean isMember(X509Certificate @Nullable [] chain) {
        return tls != null && tls.hasMemberAuthority() && mayBeMember(chain);
    }

    /// Returns whether a node could have this certificate. Without a separate authority for
    /// members, some client certificates pass too.
    public boolean mayBeMember(X509Certificate @Nullable [] chain) {
        return chain != null && tls != null && tls.isMember(chain);
    }

    /// Returns whether nodes must present certificates to each other.
    public boolean checksMembers() {
        return tls != null && isTlsRequired;
    }

    /// Returns whether SQL admits this user from this address without a password or a certificate.
    /// Blocks if [#hbaFile] contains host names.
    public boolean isTrustedBySql(String user, InetAddress from, boolean isEncrypted) {
        var rules = hbaFile == null ? HbaRules.STANDARD : hbaFile.rules();
        // Memberships in roles are not known here, so the answer must not depend on them.
        for (boolean hasRoles : new boolean[] {true, false}) {
            var rule =
                    rules.find(
                            new HbaRule.Client(from, isEncrypted, user, "postgres", _ -> hasRoles));
            if (rule == null
                    || !rule.method().equals("trust")
                    || rule.certificate() != HbaRule.Certificate.NONE) {
                return false;
            }
        }
        return true;
    }
}
