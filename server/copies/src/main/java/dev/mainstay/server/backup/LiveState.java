package dev.mainstay.server.backup;

import dev.mainstay.statemachine.Store;
import java.io.IOException;

/// The state of a running node, of which backups and snapshots are taken.
public interface LiveState {

    /// @throws IOException with the reason, if the state is not fit for a backup now
    Store get() throws IOException;
}
