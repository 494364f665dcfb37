package dev.mainstay.sql.service;

import org.jspecify.annotations.Nullable;

/// How one session stops others, as far as its user may.
public interface BackendSignals {

    enum Signal {
        /// Ends what the session is doing.
        CANCEL,
        /// Ends the session.
        TERMINATE
    }

    /// False if there is no such session; 42501 if it is none of this user's business.
    ///
    /// @param member on which the session is; null for this one
    boolean send(Signal signal, @Nullable String member, int processId);
}
