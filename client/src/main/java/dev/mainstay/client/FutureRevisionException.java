package dev.mainstay.client;

/// Thrown if the requested revision does not exist yet.
public final class FutureRevisionException extends MainstayException {

    private static final long serialVersionUID = 1;

    FutureRevisionException(String message, Throwable cause) {
        super(message, cause);
    }
}
