package dev.mainstay.client;

import org.jspecify.annotations.Nullable;

/// Thrown if the [Database] was closed before or during the call. All later calls fail too.
public final class ClosedException extends UnavailableException {

    private static final long serialVersionUID = 1;

    ClosedException(boolean isMaybeCommitted, @Nullable Throwable cause) {
        super("the database is closed", isMaybeCommitted, cause);
    }

    @Override
    public boolean isRetryable() {
        return false;
    }
}
