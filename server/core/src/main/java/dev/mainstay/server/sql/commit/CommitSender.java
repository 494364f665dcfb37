package dev.mainstay.server.sql.commit;

import static dev.mainstay.server.sql.commit.CommitVerdicts.answer;
import static dev.mainstay.server.sql.commit.CommitVerdicts.unavailable;
import static dev.mainstay.server.sql.commit.CommitVerdicts.unknown;

import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.store.CommitCommands;
import dev.mainstay.sql.txn.store.InternalCommits;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.store.SessionAsyncCommits.Author;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Proposes the effects of SQL transactions as commands, and waits for their verdicts. The methods
/// are those of [ReplicatedStore]. Thread-safe.
final class CommitSender {

    final CommitTimes times = new CommitTimes();

    private final Gateway gateway;
    private final FormatGate formats;
    private final GatewayWaits waits;
    private final BulkPacing pacing;
    private final AsyncCommitTracker asyncCommits;

    CommitSender(
            Gateway gateway,
            FormatGate formats,
            GatewayWaits waits,
            BulkPacing pacing,
            AsyncCommitTracker asyncCommits) {
        this.gateway = gateway;
        this.formats = formats;
        this.waits = waits;
        this.pacing = pacing;
        this.asyncCommits = asyncCommits;
    }

    /// Returns a new transaction id. After a start, waits until the log has assigned this node's
    /// incarnation number, with which its ids begin.
    long newId() {
        var wait = ClusterWait.of(WaitEvent.NODE_START, waits.timeout);
        for (var id = gateway.newId(); ; id = gateway.newId()) {
            if (id.isNodeGenerated()) {
                return id.low();
            }
            CommitVerdicts.requireWritable(gateway);
            if (!wait.pause(GatewayWaits.POLL)) {
                throw unavailable("this node has just started");
            }
        }
    }

    @Nullable TransactionStatus annul(TxnId id) {
        var answer = new BlockingReply<Outcome>();
        gateway.write(new Command.VoidTxn(id, gateway.since()), waits.deadline(), answer);
        return switch (answer.takeOutcome()) {
            case Outcome.Applied(_, _, var result) -> TransactionStatus.of(result.verdict());
            case Outcome.NotApplied(var lost) -> throw unavailable("nobody decides now: " + lost);
        };
    }

    CommitResult commitForClient(Effects effects, Runnable queued) {
        var last = stage(effects);
        long begin = System.nanoTime();
        var decided = new BlockingReply<Outcome>();
        gateway.write(last, deadline(effects), decided);
        queued.run();
        var outcome = awaitOutcome(decided, effects.id());
        times.commit.add(System.nanoTime() - begin);
        assert !isCommittedInOtherTerm(effects, outcome)
                : "the locks of term " + effects.lockTerm() + " do not protect " + outcome;
        return answer(effects.id(), outcome);
    }

    /// Returns whether the log has committed a transaction outside the term of its locks. A
    /// repeated verdict proves nothing, nor does that of an idempotency key, which other attempts
    /// share.
    private static boolean isCommittedInOtherTerm(Effects effects, Outcome outcome) {
        return outcome instanceof Outcome.Applied applied
                && applied.term() != effects.lockTerm()
                && effects.lockTerm() != 0
                && effects.purged() == null
                && effects.id().isNodeGenerated()
                && !applied.result().isRepeated()
                && applied.result().verdict() instanceof Verdict.Committed;
    }

    CommitResult commit(Effects effects) {
        if (effects.timeoutMillis() != 0) {
            return InternalCommits.run(() -> commitForClient(effects, () -> {}));
        }
        var command = new RetriedCommand(gateway, stage(effects), waits.timeout);
        return InternalCommits.run(() -> answer(effects.id(), command.await()));
    }

    @Nullable CommitResult commitAsync(
            Effects effects, Author author, Consumer<TransactionStatus> over) {
        waits.checkNotCutOff();
        awaitFormat();
        var id = effects.id();
        var commands = CommitCommands.of(effects, gateway.since(), this::newId);
        if (!(commands.getFirst() instanceof Command.Commit command)) {
            throw new IllegalArgumentException("too large to be promised");
        }
        assert commands.size() == 1 && command.parts() == 0 : id + " is promised without its parts";
        Outcome outcome;
        try {
            outcome =
                    asyncCommits.write(
                            command,
                            author,
                            waits.deadline(),
                            () -> gateway.leadingTerm() == command.lockTerm(),
                            over);
        } catch (SqlException _) {
            throw unknown(id);
        }
        return outcome == null ? null : answer(id, outcome);
    }

    /// Sends the parts of the effects, if they are large, and returns the command that commits
    /// them.
    private Command stage(Effects effects) {
        waits.checkNotCutOff();
        awaitFormat();
        var commands = CommitCommands.of(effects, gateway.since(), this::newId);
        assert commands.getLast().id().equals(effects.id())
                : "the leader guards " + effects.id() + ", not " + commands.getLast().id();
        if (commands.size() > 1) {
            var bulk = pacing.open();
            for (var part : commands.subList(0, commands.size() - 1)) {
                bulk.send(part, CommitCommands.PART_BYTES, CommitVerdicts::requireStaged);
            }
            bulk.finish();
        }
        return commands.getLast();
    }

    /// Waits for the commit's outcome. A session that is cancelled or terminated now gets "outcome
    /// unknown", because any other error would claim a rollback.
    private static Outcome awaitOutcome(BlockingReply<Outcome> decided, TxnId id) {
        try {
            return decided.takeOutcome();
        } catch (SqlException _) {
            throw unknown(id);
        }
    }

    private void awaitFormat() {
        if (!ClusterWait.of(WaitEvent.NODE_START, waits.timeout)
                .until(GatewayWaits.POLL, formats::isSupported)) {
            throw unavailable("no leader has raised the cluster's format yet");
        }
    }

    private Deadline deadline(Effects effects) {
        long millis = effects.timeoutMillis();
        return millis == 0 ? waits.deadline() : Deadline.in(Duration.ofMillis(millis));
    }
}
