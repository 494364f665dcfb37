package dev.mainstay.client;

/// Thrown if a node finds its stored data corrupted.
public final class DataLossException extends MainstayException {

    private static final long serialVersionUID = 1;

    DataLossException(String message, Throwable cause) {
        super(message, cause);
    }
}
