package dev.mainstay.sql.service;

import org.jspecify.annotations.Nullable;

/// Lets a session cancel or terminate other sessions, as far as its user is permitted.
public interface BackendSignals {

    enum Signal {
        /// Cancels the running statement.
        CANCEL,
        /// Terminates the session.
        TERMINATE
    }

    /// Signals a session. Returns false if there is no such session, and fails with 42501 if the
    /// user may not signal it.
    ///
    /// @param member the member that runs the session; null for this node
    boolean send(Signal signal, @Nullable String member, int processId);

    /// Waits a few seconds for the other sessions of a database to end, on all members that answer.
    /// Returns how many are left.
    ///
    /// @param terminates whether to terminate them first. That fails with 42501, and terminates
    ///   none, if the user may not signal one of them
    int awaitUnused(int database, boolean terminates);
}
