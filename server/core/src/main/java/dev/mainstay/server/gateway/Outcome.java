package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.statemachine.command.CommandResult;

/// The result of a command, as far as its client can know it.
public sealed interface Outcome {

    /// A quorum holds the command, and this member applied it at `index` of `term`.
    record Applied(long term, LogIndex index, CommandResult result) implements Outcome {}

    /// This member did not see it applied.
    record NotApplied(ProposalFailure why) implements Outcome {}
}
