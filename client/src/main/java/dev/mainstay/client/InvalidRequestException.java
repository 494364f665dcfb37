package dev.mainstay.client;

/// Thrown if a node rejects the request as invalid, for example because it puts a key twice or has
/// too many operations. Nothing was changed.
public final class InvalidRequestException extends MainstayException {

    private static final long serialVersionUID = 1;

    InvalidRequestException(String message, Throwable cause) {
        super(message, cause);
    }
}
