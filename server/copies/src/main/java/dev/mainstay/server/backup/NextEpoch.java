package dev.mainstay.server.backup;

import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epoch.Cause;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.io.IOException;

/// Decides with which epoch a restored or recovered cluster begins.
public interface NextEpoch {

    /// Returns the history of the new cluster.
    ///
    /// @param parent the id of the cluster that the state is from
    /// @throws IOException if the new cluster must not be created
    Epochs after(ReadView state, long parent) throws IOException;

    /// Begins a database of its own, whose claims concern no other cluster.
    static NextEpoch ofNewDatabase(Cause cause) {
        return (state, parent) ->
                Epochs.of(state).withDatabase(0).then(unclaimed(cause, state, parent));
    }

    /// Returns the epoch that follows a state if no rival is known. Its rank is above that of each
    /// ancestor, whatever the clocks say.
    static Epoch unclaimed(Cause cause, ReadView state, long parent) {
        var own = Epochs.of(state);
        long rank = Math.max(own.restoreRank() + 1, System.currentTimeMillis());
        return new Epoch(
                own.number() + 1, cause, 0, parent, rank, Epoch.forkAfter(state.position()), 0);
    }
}
