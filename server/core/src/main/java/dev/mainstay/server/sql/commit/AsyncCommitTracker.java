package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.store.SessionAsyncCommits.Author;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.VoidTxn;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the commits that this node acknowledged before a majority had them, until their outcome
/// is known, also across a restart. Commits that a change of leader lost are recorded in
/// [LostCommits], where all nodes see them. Any thread.
public final class AsyncCommitTracker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AsyncCommitTracker.class);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(10);

    private final Gateway gateway;
    private final AsyncCommitFiles files;

    /// Commits with an unknown outcome, which [#runUpkeep] resolves.
    private final Queue<Pending> inDoubt = new ConcurrentLinkedQueue<>();

    private final Queue<Pending> lost = new ConcurrentLinkedQueue<>();

    /// How many commits of earlier runs are still unresolved.
    private final AtomicInteger past;

    /// @param file null for a commit of an earlier run
    /// @param onDecided receives the final status
    record Pending(
            AsyncCommit asyncCommit,
            AsyncCommitFiles.@Nullable Segment file,
            Consumer<TransactionStatus> onDecided,
            boolean isCertain) {}

    /// @param directory where undecided commits are recorded
    public AsyncCommitTracker(Gateway gateway, Path directory) throws IOException {
        this.gateway = gateway;
        files = new AsyncCommitFiles(directory);
        var recovered = files.readPast();
        recovered.forEach(
                asyncCommit -> inDoubt.add(new Pending(asyncCommit, null, _ -> {}, true)));
        past = new AtomicInteger(recovered.size());
    }

    /// Proposes a commit. Returns null as soon as the command is in this leader's log; `onDecided`
    /// then receives the final status. Returns the outcome instead if it is known first, or if the
    /// commit had to wait for it.
    ///
    /// @param isSameTerm whether this node has led since the command was created
    @Nullable Outcome write(
            Commit command,
            Author author,
            Deadline deadline,
            BooleanSupplier isSameTerm,
            Consumer<TransactionStatus> onDecided) {
        var outcome = new CompletableFuture<Outcome>();
        var isAppended = new CompletableFuture<Boolean>();
        gateway.writeEarly(
                command,
                deadline,
                () -> isAppended.complete(true),
                known -> {
                    outcome.complete(known);
                    isAppended.complete(false);
                });
        var wait = ClusterWait.withoutDeadline(WaitEvent.WAL_WRITE).withGrace();
        var _ = wait.untilDone(isAppended);
        if (isAppended.join() && !outcome.isDone() && isSameTerm.getAsBoolean()) {
            try {
                var asyncCommit =
                        new AsyncCommit(author, System.currentTimeMillis() * 1_000, command);
                var pending = new Pending(asyncCommit, files.add(asyncCommit), onDecided, true);
                var _ = outcome.thenAccept(known -> decide(pending, known));
                return null;
            } catch (IOException e) {
                LOG.warn("a commit waits for the majority: it could not be noted", e);
            }
        }
        var _ = wait.untilDone(outcome);
        return outcome.join();
    }

    private void decide(Pending pending, Outcome outcome) {
        if (outcome instanceof Outcome.Applied(_, _, var result)) {
            assert result.id().equals(pending.asyncCommit.id())
                    : result + " decides " + pending.asyncCommit.id();
            var status = TransactionStatus.of(result.verdict());
            if (status == TransactionStatus.COMMITTED) {
                forget(pending);
                pending.onDecided.accept(status);
            } else {
                lost.add(
                        new Pending(
                                pending.asyncCommit,
                                pending.file,
                                pending.onDecided,
                                status != null));
                pending.onDecided.accept(TransactionStatus.ABORTED);
            }
        } else {
            inDoubt.add(pending);
        }
    }

    private void forget(Pending pending) {
        if (pending.file == null) {
            int left = past.decrementAndGet();
            assert left >= 0 : pending.asyncCommit.id() + " is decided twice";
        } else {
            AsyncCommitFiles.markDecided(pending.file);
        }
    }

    /// Resolves commits in doubt, records lost ones and deletes old files. Called periodically by
    /// one thread, which may block.
    public void runUpkeep() {
        try {
            if (gateway.status().leader() != null) {
                resolveInDoubt();
                recordLost();
            }
            if (past.get() == 0) {
                files.deletePast();
            }
            files.deleteDecided();
        } catch (IOException e) {
            throw new SqlException(
                    SqlState.IO_ERROR, "could not access the files of async commits: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Sends `VoidTxn` for each commit in doubt. That decides it: if it has not committed yet, it
    /// never will.
    private void resolveInDoubt() {
        for (var pending = inDoubt.poll(); pending != null; pending = inDoubt.poll()) {
            var asked = pending;
            var command = pending.asyncCommit.command();
            gateway.write(
                    new VoidTxn(command.id(), command.since()),
                    Deadline.in(ASK_TIMEOUT),
                    outcome -> decide(asked, outcome));
        }
    }

    private void recordLost() throws InterruptedException {
        var all = new ArrayList<Pending>();
        for (var pending = lost.poll(); pending != null; pending = lost.poll()) {
            all.add(pending);
        }
        all.sort(Comparator.comparingLong(pending -> pending.asyncCommit.micros()));
        for (var part : LostCommits.parts(gateway, all)) {
            if (isStored(part.command())) {
                part.commits().forEach(this::forget);
            } else {
                lost.addAll(part.commits());
            }
        }
        if (!all.isEmpty()) {
            LOG.warn("{} commits were lost that had not waited for a majority", all.size());
            for (var old : LostCommits.deletions(gateway)) {
                var _ = isStored(old);
            }
        }
    }

    private boolean isStored(Command command) throws InterruptedException {
        var answer = new ArrayBlockingQueue<Outcome>(1);
        gateway.write(command, Deadline.in(ASK_TIMEOUT), answer::add);
        return answer.take() instanceof Outcome.Applied(_, _, var result)
                && result.verdict() instanceof Verdict.Done;
    }

    @Override
    public void close() {
        try {
            files.close();
        } catch (IOException e) {
            LOG.warn("what was promised may be asked about again", e);
        }
    }
}
