package dev.mainstay.client;

/// Thrown if a lease with this id already exists. Nothing was changed.
public final class LeaseExistsException extends MainstayException {

    private static final long serialVersionUID = 1;

    LeaseExistsException(String message, Throwable cause) {
        super(message, cause);
    }
}
