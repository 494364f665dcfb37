package dev.mainstay.client;

import org.jspecify.annotations.Nullable;

/// Thrown if the lease was never granted, was revoked, or has expired. Nothing was changed.
public final class LeaseNotFoundException extends MainstayException {

    private static final long serialVersionUID = 1;

    LeaseNotFoundException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
