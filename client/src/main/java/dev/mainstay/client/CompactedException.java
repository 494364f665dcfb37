package dev.mainstay.client;

import org.jspecify.annotations.Nullable;

/// Thrown if the requested revision has been compacted away.
public final class CompactedException extends MainstayException {

    private static final long serialVersionUID = 1;

    private final long compactRevision;

    CompactedException(String message, long compactRevision, @Nullable Throwable cause) {
        super(message, cause);
        this.compactRevision = compactRevision;
    }

    /// Returns the oldest revision that can still be read, or 0 if the node did not report it.
    public long compactRevision() {
        return compactRevision;
    }
}
