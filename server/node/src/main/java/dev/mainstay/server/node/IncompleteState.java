package dev.mainstay.server.node;

import dev.mainstay.consensus.ReplayGap;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.statemachine.Store;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.ThreadOwner;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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

    /// Waits until the state has every commit that was acknowledged before the call.
    Store caughtUp(Gateway gateway, Duration timeout) throws IOException {
        var ready = new CompletableFuture<Readiness>();
        gateway.whenStrict(Deadline.in(timeout), ready::complete);
        if (!(ThreadOwner.await(ready) instanceof Readiness.Ready)) {
            throw new IOException(
                    "this node cannot catch up with a leader, so it may lack commits. To save what"
                            + " it has, add --local");
        }
        return forBackup();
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
