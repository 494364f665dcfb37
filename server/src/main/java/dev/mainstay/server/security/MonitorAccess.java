package dev.mainstay.server.security;

import org.jspecify.annotations.Nullable;

/// Decides who may read the metrics and the cluster's status by HTTP. May block.
@FunctionalInterface
public interface MonitorAccess {

    MonitorAccess ANYBODY = (_, _, _) -> true;

    /// The message for a caller that is refused.
    String DENIED_MESSAGE = "for users with the role root or monitor";

    /// @param authorization the HTTP header `Authorization`
    /// @param operator the header [OperatorKey#HEADER]
    /// @param from the client's address
    boolean admit(@Nullable String authorization, @Nullable String operator, String from)
            throws InterruptedException;
}
