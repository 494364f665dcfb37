package dev.mainstay.server.gateway;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ReplicatedLog;
import java.util.function.Predicate;

/// Proposes a command to the local log if this member leads, else forwards it to the leader. A
/// standby cluster and a fenced one refuse the command.
record CommandRoute(
        MemberId self,
        ReplicatedLog log,
        Leadership leadership,
        PeerCalls remote,
        Predicate<PendingCommand> isAdmitted,
        Predicate<PendingCommand> isDelayed)
        implements PendingCommands.Route {

    @Override
    public boolean send(PendingCommand call, int attempt) {
        if (!isAdmitted.test(call)) {
            call.attemptFailed(
                    attempt, new ProposalFailure.Refused(ProposalFailure.Reason.READ_ONLY, null));
            return true;
        }
        if (isDelayed.test(call)) {
            return false;
        }
        if (leadership.isLeading()) {
            call.propose(log, attempt);
            return true;
        }
        var leader = leadership.leader();
        if (leader.isEmpty() || leader.get().id().equals(self)) {
            return false;
        }
        remote.forward(leader.get(), call, attempt);
        return true;
    }
}
