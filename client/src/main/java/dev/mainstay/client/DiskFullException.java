package dev.mainstay.client;

/// Thrown if a node's disk is nearly full. Writes are refused until space is freed. Nothing was
/// changed.
public final class DiskFullException extends MainstayException {

    private static final long serialVersionUID = 1;

    DiskFullException(String message, Throwable cause) {
        super(message, cause);
    }

    @Override
    public boolean isRetryable() {
        return true;
    }
}
