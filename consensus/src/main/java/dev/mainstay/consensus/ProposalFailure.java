package dev.mainstay.consensus;

import org.jspecify.annotations.Nullable;

/// Why a proposal was not seen to be applied.
///
/// Losing leadership is normal, so this is a value and not an exception. The compiler then makes
/// every caller handle [Unknown].
public sealed interface ProposalFailure {

    /// The command is certainly not in the log. Proposing it again is safe.
    record Refused(Reason reason, @Nullable MemberId leader) implements ProposalFailure {}

    /// The command may or may not be in the log. Only its stored verdict can settle that.
    record Unknown(Reason reason) implements ProposalFailure {}

    /// The cause of the failure.
    enum Reason {
        NOT_LEADER,
        NO_QUORUM,
        QUEUE_FULL,
        /// The disk of the leader is nearly full: writes are refused until space is freed.
        DISK_FULL,
        TIMED_OUT,
        SHUTTING_DOWN,
        /// The command does not fit into an entry, on any member.
        TOO_LARGE,
        /// The cluster is a standby, or has been fenced. Only the proposer's own node says so.
        READ_ONLY
    }
}
