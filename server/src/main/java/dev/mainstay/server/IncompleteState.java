package dev.mainstay.server;

import dev.mainstay.consensus.ReplayGap;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.consensus.Role;
import dev.mainstay.statemachine.Store;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/// Says what this node's state may lack after a start, and keeps a state that may lack much out of
/// backups. Any thread.
record IncompleteState(ReplicatedLog log, Supplier<Store> store) {

    private static final String LAST_SECOND =
            "has not yet caught up with a leader: if it lost power, it may lack the commits of its"
                    + " last second";
    private static final String UNKNOWN =
            "has not yet caught up with a leader: until then, it may lack any number of commits"
                    + " that it had shown before";

    /// Returns the warnings for the journal and for `ha.health`.
    List<String> warnings() {
        return switch (log.replayGap()) {
            case NONE -> List.of();
            case LAST_SECOND -> List.of(LAST_SECOND);
            case UNKNOWN -> List.of(UNKNOWN);
        };
    }

    Store forBackup() throws IOException {
        if (log.replayGap() == ReplayGap.UNKNOWN) {
            throw new IOException(
                    "this node "
                            + UNKNOWN
                            + ". Start the other members. If they are lost for good,"
                            + " mainstay recover applies this node's whole log");
        }
        if (log.status().role() == Role.JOINING || store.get().position().index() < 0) {
            throw new IOException("this node has not yet received the cluster's data");
        }
        return store.get();
    }
}
