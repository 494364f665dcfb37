package dev.mainstay.client;

/// Thrown if access is denied, or if the cluster's state does not allow the request, for example
/// during another membership change. Nothing was changed.
public final class RefusedException extends MainstayException {

    private static final long serialVersionUID = 1;

    RefusedException(String message, Throwable cause) {
        super(message, cause);
    }
}
