package dev.mainstay.server.security;

import org.jspecify.annotations.Nullable;

/// Who may read figures and the state of the cluster by HTTP. May block.
@FunctionalInterface
public interface MonitorAccess {

    MonitorAccess ANYBODY = (_, _, _) -> true;

    /// What the others are told.
    String FOR_WHOM = "for users with the role root or monitor";

    /// @param authorization HTTP's header
    /// @param operator [OperatorKey#HEADER]
    /// @param from the client's address
    boolean admit(@Nullable String authorization, @Nullable String operator, String from)
            throws InterruptedException;
}
