package dev.mainstay.client;

/// Thrown if a put should keep a key's value or lease, but the key does not exist. Nothing was
/// changed.
public final class KeyNotFoundException extends MainstayException {

    private static final long serialVersionUID = 1;

    KeyNotFoundException(String message, Throwable cause) {
        super(message, cause);
    }
}
