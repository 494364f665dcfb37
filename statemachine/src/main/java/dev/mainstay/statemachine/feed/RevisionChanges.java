package dev.mainstay.statemachine.feed;

import java.util.List;

/// All changes of one revision, in the order in which the transaction made them.
public record RevisionChanges(long revision, List<Change> changes) {

    public RevisionChanges {
        changes = List.copyOf(changes);
    }
}
