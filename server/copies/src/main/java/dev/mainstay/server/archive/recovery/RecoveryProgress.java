package dev.mainstay.server.archive.recovery;

import dev.mainstay.server.archive.store.TransferMonitor;

/// Hears how far a restore or a verification is.
public interface RecoveryProgress {

    /// Begins a phase, which ends with the next call of either method.
    ///
    /// @param bytes the sum of what the returned monitor will hear, at most
    TransferMonitor begin(String phase, long bytes);

    /// Reports a result, in one line.
    void say(String line);
}
