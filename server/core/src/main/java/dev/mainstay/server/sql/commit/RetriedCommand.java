package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.gateway.WakeUp;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.function.Consumer;

/// A command of the engine's own, which outlasts a slow cluster: after a timeout it is proposed
/// again under the same id, as long as a leader answers. The state machine executes the id once.
/// Belongs to the thread that created it.
final class RetriedCommand {
    private static final Duration TOTAL_MAX = Duration.ofMinutes(5);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

    private final Gateway gateway;
    private final Command command;
    private final Duration timeout;
    private final ClusterWait retries = ClusterWait.of(WaitEvent.WAL_WRITE, TOTAL_MAX);
    private BlockingReply<Outcome> reply = new BlockingReply<>();

    /// Proposes the command, without waiting.
    RetriedCommand(Gateway gateway, Command command, Duration timeout) {
        this(gateway, command, timeout, _ -> {});
    }

    /// @param observer gets the outcome of the first attempt as soon as there is one, on any thread
    RetriedCommand(Gateway gateway, Command command, Duration timeout, Consumer<Outcome> observer) {
        this.gateway = gateway;
        this.command = command;
        this.timeout = timeout;
        var first = reply;
        WakeUp<Outcome> done =
                outcome -> {
                    observer.accept(outcome);
                    first.accept(outcome);
                };
        gateway.write(command, Deadline.in(timeout), done);
    }

    /// Waits for the last outcome. A refusal after an attempt in doubt is reported as unknown.
    /// Obeys [Interrupts], after which the command may still be applied.
    Outcome await() {
        boolean isInDoubt = false;
        while (true) {
            var outcome = reply.takeOutcome();
            assert !(outcome instanceof Outcome.Applied applied
                            && applied.result().verdict() instanceof Verdict.Postponed)
                    : "the gateway has not retried " + outcome;
            if (!(outcome instanceof Outcome.NotApplied(var why))) {
                return outcome;
            }
            isInDoubt |= why instanceof ProposalFailure.Unknown;
            if (!isWorthRetrying(reason(why)) || !retries.pause(RETRY_PAUSE)) {
                return isInDoubt
                        ? new Outcome.NotApplied(new ProposalFailure.Unknown(reason(why)))
                        : outcome;
            }
            reply = new BlockingReply<>();
            gateway.write(command, Deadline.in(timeout), reply);
        }
    }

    private static ProposalFailure.Reason reason(ProposalFailure failure) {
        return switch (failure) {
            case ProposalFailure.Refused refused -> refused.reason();
            case ProposalFailure.Unknown unknown -> unknown.reason();
        };
    }

    private boolean isWorthRetrying(ProposalFailure.Reason reason) {
        return switch (reason) {
            case DISK_FULL, SHUTTING_DOWN, TOO_LARGE, READ_ONLY -> false;
            case NOT_LEADER, NO_QUORUM, QUEUE_FULL, TIMED_OUT ->
                    gateway.status().leader() != null && !gateway.isCutOff() && isLeaderAnswering();
        };
    }

    /// Tells a slow leader from one that sends heartbeats, but whose gRPC port is out of reach.
    private boolean isLeaderAnswering() {
        if (gateway.status().isLeader()) {
            return true;
        }
        var ready = new BlockingReply<Readiness>();
        gateway.whenStrict(Deadline.in(timeout), ready);
        var wait = ClusterWait.of(WaitEvent.LEADER_REPLY, timeout.multipliedBy(2));
        var answer = ready.poll(wait, () -> {});
        return answer != null && !(answer instanceof Readiness.NoLeader);
    }
}
