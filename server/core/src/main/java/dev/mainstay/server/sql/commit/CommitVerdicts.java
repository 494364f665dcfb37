package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.GroupCommit;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;

/// Translates the outcome of a command to SQL's result or error.
final class CommitVerdicts {

    private CommitVerdicts() {}

    static CommitResult answer(TxnId id, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied(_, _, var result) -> answer(id, result.verdict());
            case Outcome.NotApplied(ProposalFailure.Refused refused) ->
                    throw refused(refused.reason());
            case Outcome.NotApplied(ProposalFailure.Unknown _) -> throw unknown(id);
        };
    }

    /// Returns the verdict on a command that precedes or follows a commit. An unknown outcome of
    /// such a command leaves no doubt about the transaction.
    static Verdict ofPart(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied applied -> applied.result().verdict();
            case Outcome.NotApplied(ProposalFailure.Refused refused) ->
                    throw refused(refused.reason());
            case Outcome.NotApplied(ProposalFailure.Unknown _) ->
                    throw unavailable("a part of the transaction was lost");
        };
    }

    /// Throws unless a part of a large transaction was stored: without it the commit would fail.
    static void requireStaged(Verdict verdict) {
        if (!(verdict instanceof Verdict.Done)) {
            throw unavailable("a part of the transaction was lost");
        }
    }

    private static CommitResult answer(TxnId id, Verdict verdict) {
        return switch (verdict) {
            case Verdict.Committed _, Verdict.Done _ -> CommitResult.COMMITTED;
            case Verdict.Conflict _ -> CommitResult.CONFLICT;
            case Verdict.Failed(Verdict.Failure failure, _)
                    when failure == Verdict.Failure.REQUEST_TOO_LARGE ->
                    throw SqlErrors.limitExceeded("the transaction changes too much at once")
                            .withDetail(
                                    "The rows and index entries that one transaction replaces or"
                                        + " deletes may take 64 MB, each counted with 200 bytes and"
                                        + " six times its key.")
                            .withHint("Change them in several transactions, or use TRUNCATE.");
            case Verdict.Voided _ ->
                    throw SqlErrors.serializationFailure(
                                    "could not serialize access because the transaction was given"
                                            + " up")
                            .withDetail(
                                    "Its outcome was asked for, or its node had lost touch with"
                                            + " the leader.");
            case Verdict.Expired _ -> throw unknown(id);
            case Verdict.Failed(Verdict.Failure failure, _)
                    when failure == Verdict.Failure.PARTS_MISSING ->
                    CommitResult.CONFLICT;
            case Verdict.Failed(Verdict.Failure failure, _)
                    when failure == Verdict.Failure.WRONG_TERM ->
                    CommitResult.WRONG_TERM;
            case Verdict.Failed _, Verdict.Postponed _, Verdict.Started _ ->
                    throw new AssertionError("no verdict on a commit: " + verdict);
        };
    }

    /// Throws on a standby cluster and on a fenced one, where waiting for a leader is useless.
    static void requireWritable(Gateway gateway) {
        if (gateway.isReadOnly()) {
            throw refused(ProposalFailure.Reason.READ_ONLY);
        }
    }

    static SqlException refused(ProposalFailure.Reason reason) {
        return switch (reason) {
            case DISK_FULL ->
                    new SqlException(
                            SqlState.DISK_FULL, "could not write: no space left on device");
            case READ_ONLY ->
                    new SqlException(
                                    SqlState.READ_ONLY_SQL_TRANSACTION,
                                    "cannot write during recovery")
                            .withDetail(
                                    "This cluster is a standby, or another site takes over from"
                                            + " it.");
            case TOO_LARGE ->
                    SqlErrors.limitExceeded("the transaction is too large")
                            .withDetail(
                                    "One row, or the ranges that a transaction relies on, may take %d MB in the log."
                                            .formatted(GroupCommit.COMMAND_BYTES_MAX >> 20));
            case QUEUE_FULL ->
                    new SqlException(SqlState.CANNOT_CONNECT_NOW, "too many writes are waiting")
                            .withDetail("The transaction was not carried out.")
                            .withHint("Try again, with fewer large transactions at a time.");
            case NOT_LEADER, NO_QUORUM, TIMED_OUT, SHUTTING_DOWN ->
                    unavailable("the transaction was not carried out: " + reason);
        };
    }

    static SqlException unavailable(String reason) {
        return StatementErrors.noLeader().withDetail(reason);
    }

    /// Returns the error for an unknown outcome. It is never 40001, because a client that retries
    /// might commit twice.
    static SqlException unknown(TxnId id) {
        return new SqlException(
                        SqlState.TRANSACTION_RESOLUTION_UNKNOWN,
                        "the outcome of the transaction is not known")
                .withDetail("Transaction %s may have been committed.".formatted(id))
                .withHint("SELECT pg_xact_status('%s') tells.".formatted(id));
    }
}
