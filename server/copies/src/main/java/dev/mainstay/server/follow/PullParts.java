package dev.mainstay.server.follow;

import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.LogSettings;
import dev.mainstay.consensus.Member;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.group.GroupStateMachine;
import dev.mainstay.server.peer.PeerLinks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/// The parts of the node that a [PulledLog] uses.
///
/// @param archive how to reach an archive that the node follows
/// @param proofs receives a time before which everything that was committed has been applied
public record PullParts(
        Identity identity,
        Member self,
        LogSettings settings,
        FollowFile file,
        GroupStateMachine machine,
        PeerLinks links,
        ArchiveAccess archive,
        Images images,
        LongConsumer proofs) {

    /// Makes the states that this node needs when its history and its upstream's part.
    public interface Images {
        /// Returns a directory with the current state, whose position is set back to `fork`.
        Path rewind(LogPosition fork) throws IOException;

        /// Saves the current state for the operator, because it is about to be replaced.
        void saveDiverged() throws IOException;
    }

    long cluster() {
        return identity.group();
    }

    long index() {
        return machine.appliedIndex().get();
    }

    /// @param isForced whether the source counts even if its history is not newer
    Continuation continuation(Epochs source, boolean isForced) {
        try (var view = machine.store().openReadView()) {
            return Continuation.of(view, source, isForced || file.get().isReplaceable());
        }
    }
}
