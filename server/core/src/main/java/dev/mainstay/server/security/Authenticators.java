package dev.mainstay.server.security;

import dev.mainstay.server.security.hba.HbaFile;
import org.jspecify.annotations.Nullable;

/// The part of a node's configuration by which [AccessControl] decides.
///
/// @param host the name by which others reach this node
/// @param isReachable whether other machines can reach this node
/// @param tls null without certificates
/// @param isTlsRequired false while a cluster migrates to TLS
/// @param operator null if no command can read the node's directory
/// @param hbaFile null if SQL's default rules apply
public record Authenticators(
        String host,
        boolean isReachable,
        @Nullable Tls tls,
        boolean isTlsRequired,
        @Nullable OperatorKey operator,
        @Nullable HbaFile hbaFile) {

    /// A node that only its own machine can reach, with default settings.
    public static final Authenticators LOCAL =
            new Authenticators("localhost", false, null, true, null, null);
}
