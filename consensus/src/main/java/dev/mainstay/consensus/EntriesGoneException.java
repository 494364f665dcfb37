package dev.mainstay.consensus;

import java.io.IOException;

/// An [EntrySource] no longer has the entries that a reader needs. The reader must ask another
/// source, or start again from a copy of the state.
public final class EntriesGoneException extends IOException {
    private static final long serialVersionUID = 1;

    /// @param first the first index that the source has
    public EntriesGoneException(long wanted, long first) {
        super("log entry %d is no longer kept: the log begins at %d".formatted(wanted, first));
    }
}
