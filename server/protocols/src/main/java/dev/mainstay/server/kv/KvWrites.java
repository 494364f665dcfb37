package dev.mainstay.server.kv;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.ReadAhead;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.function.Consumer;

/// Proposes commands, and reports each as applied or as an etcd error. Any thread may call it;
/// callbacks run on the event loop.
final class KvWrites {

    private final Gateway gateway;
    private final Duration timeout;

    KvWrites(Gateway gateway, Duration timeout) {
        this.gateway = gateway;
        this.timeout = timeout;
    }

    /// Creates the command for one attempt.
    interface CommandFactory {
        Command create(TxnId id, long since);
    }

    /// A command that was applied successfully.
    ///
    /// @param revision the transaction's own if `isChange`, else the newest at that moment
    /// @param branch false if the compares failed
    record Written(
            long revision, boolean isChange, boolean branch, Command command, CommandResult result)
            implements AttemptResult {

        /// Returns whether the result includes the operations' answers. If not, a replay must
        /// recompute them.
        boolean hasAnswers() {
            var txn = (Command.KvTxn) command;
            var taken = branch ? txn.success() : txn.failure();
            return result.answers().size() == taken.size();
        }
    }

    /// How an attempt ended.
    sealed interface AttemptResult {

        record Failed(EtcdError error) implements AttemptResult {}

        /// The id has expired. This was its first attempt, so nothing was applied, and the write is
        /// retried under a new id.
        record Again() implements AttemptResult {}
    }

    /// Proposes a command, and calls exactly one of the two callbacks once.
    void write(CommandFactory factory, Consumer<Written> written, Consumer<EtcdError> failed) {
        attempt(factory, CallDeadline.ofCall(timeout).deadline(), written, failed);
    }

    private void attempt(
            CommandFactory factory,
            Deadline deadline,
            Consumer<Written> written,
            Consumer<EtcdError> failed) {
        var command = factory.create(gateway.newId(), gateway.since());
        ReadAhead.thenPropose(
                command, gateway, () -> write(command, factory, deadline, written, failed));
    }

    private void write(
            Command command,
            CommandFactory factory,
            Deadline deadline,
            Consumer<Written> written,
            Consumer<EtcdError> failed) {
        gateway.write(
                command,
                deadline,
                outcome -> {
                    switch (read(command, outcome)) {
                        case Written done -> written.accept(done);
                        case AttemptResult.Failed(var error) -> failed.accept(error);
                        case AttemptResult.Again _ -> {
                            if (!deadline.hasPassed()) {
                                attempt(factory, deadline, written, failed);
                            } else {
                                failed.accept(EtcdError.TIMED_OUT);
                            }
                        }
                    }
                });
    }

    private static AttemptResult read(Command command, Outcome outcome) {
        return switch (outcome) {
            case Outcome.NotApplied(var lost) -> new AttemptResult.Failed(EtcdError.of(lost));
            case Outcome.Applied(_, _, var result) ->
                    switch (result.verdict()) {
                        case Verdict.Committed(var revision, var branch) ->
                                new Written(revision, true, branch, command, result);
                        case Verdict.Done(var revision, var branch) ->
                                new Written(revision, false, branch, command, result);
                        case Verdict.Failed(var failure, _) ->
                                new AttemptResult.Failed(EtcdError.of(failure));
                        case Verdict.Expired _ -> new AttemptResult.Again();
                        // The id was voided, so the command was not applied and never will be.
                        case Verdict.Voided _ -> new AttemptResult.Failed(EtcdError.TIMED_OUT);
                        case Verdict.Conflict _, Verdict.Started _, Verdict.Postponed _ ->
                                throw new AssertionError(
                                        "not an answer to " + command + ": " + result.verdict());
                    };
        };
    }
}
