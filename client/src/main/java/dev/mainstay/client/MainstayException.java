package dev.mainstay.client;

import org.jspecify.annotations.Nullable;

/// The base class of the exceptions for failed calls. It is unchecked, because most callers can
/// only pass it on.
///
/// The subclass gives the reason. A generic handler needs only [#isRetryable] and
/// [#isMaybeCommitted].
public class MainstayException extends RuntimeException {

    private static final long serialVersionUID = 1;

    MainstayException(String message) {
        super(message);
    }

    MainstayException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /// Returns true if the same call may succeed later. The client's own retries end at the call's
    /// deadline.
    public boolean isRetryable() {
        return false;
    }

    /// Returns true if the call may have been executed despite the failure. Repeating it could then
    /// execute it twice, unless it has the same [TransactionId].
    public boolean isMaybeCommitted() {
        return false;
    }
}
