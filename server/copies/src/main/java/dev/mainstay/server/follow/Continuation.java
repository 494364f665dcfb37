package dev.mainstay.server.follow;

import dev.mainstay.server.gateway.WriteFence;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.mvcc.ReadView;

/// How a node's state can go on from the history of a source.
enum Continuation {
    /// The state is a prefix of the source's history, so the source's entries can be applied.
    ENTRIES,

    /// The state is under the same fence as the source's was at its promotion, so the two were
    /// equal. Only the log index must be set back, past the elections under the fence.
    REWIND,

    /// The state has entries that the source's history lacks. It is saved, and replaced by a copy.
    DIVERGED,

    /// The source has not reached this node's timeline, or is on another that is no newer.
    NONE;

    /// @param view the node's state
    /// @param isReplaceable whether the source counts even if its history is not newer
    static Continuation of(ReadView view, Epochs source, boolean isReplaceable) {
        var own = Epochs.of(view);
        if (source.continues(own, view.position().index())) {
            return ENTRIES;
        }
        var next = source.after(own);
        if (next != null && next.fence() != 0 && next.fence() == WriteFence.Value.of(view).id()) {
            return REWIND;
        }
        return isReplaceable || source.isNewerThan(own) ? DIVERGED : NONE;
    }
}
