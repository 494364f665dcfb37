package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.sql.txn.SessionAsyncCommits.Author;
import dev.mainstay.sql.txn.TransactionStatus;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.VoidTxn;
import dev.mainstay.statemachine.command.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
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
    private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Gateway gateway;
    private final AsyncCommitFiles files;

    /// Commits with an unknown outcome, which [#runUpkeep] resolves.
    private final Queue<Open> doubtful = new ConcurrentLinkedQueue<>();

    private final Queue<Open> lost = new ConcurrentLinkedQueue<>();

    /// How many commits of earlier runs are still unresolved.
    private final AtomicInteger past;

    /// @param file null for a commit of an earlier run
    /// @param onDecided receives the final status
    record Open(
            AsyncCommit promise,
            AsyncCommitFiles.@Nullable Part part,
            Consumer<TransactionStatus> over,
            boolean isCertain) {}

    /// @param directory where undecided commits are recorded
    public AsyncCommitTracker(Gateway gateway, Path directory) throws IOException {
        this.gateway = gateway;
        files = new AsyncCommitFiles(directory);
        var promises = files.readPast();
        promises.forEach(promise -> doubtful.add(new Open(promise, null, _ -> {}, true)));
        past = new AtomicInteger(promises.size());
    }

    /// Proposes a commit. Returns null as soon as the command is in this leader's log; `onDecided`
    /// then receives the final status. Returns the outcome instead if it is known first, or if the
    /// commit had to wait for it.
    ///
    /// @param isSameTerm whether this node has led since the command was created
    @Nullable Outcome write(
            Commit command,
            Author author,
            long deadline,
            BooleanSupplier isSame,
            Consumer<TransactionStatus> over)
            throws InterruptedException {
        var outcome = new CompletableFuture<Outcome>();
        var isPlaced = new ArrayBlockingQueue<Boolean>(1);
        gateway.writeEarly(
                command,
                deadline,
                () -> isPlaced.offer(true),
                known -> {
                    outcome.complete(known);
                    isPlaced.offer(false);
                });
        if (isPlaced.take() && !outcome.isDone() && isSame.getAsBoolean()) {
            try {
                var promise = new AsyncCommit(author, System.currentTimeMillis() * 1_000, command);
                var open = new Open(promise, files.add(promise), over, true);
                var _ = outcome.thenAccept(known -> decide(open, known));
                return null;
            } catch (IOException e) {
                LOG.warn("a commit waits for the majority: it could not be noted", e);
            }
        }
        return await(outcome);
    }

    private static Outcome await(CompletableFuture<Outcome> outcome) throws InterruptedException {
        var answer = new ArrayBlockingQueue<Outcome>(1);
        var _ = outcome.thenAccept(answer::add);
        return answer.take();
    }

    private void decide(Open open, Outcome outcome) {
        if (outcome instanceof Outcome.Applied(_, _, var result)) {
            var status = TransactionStatus.of(result.verdict());
            if (status == TransactionStatus.COMMITTED) {
                forget(open);
                open.over.accept(status);
            } else {
                lost.add(new Open(open.promise, open.part, open.over, status != null));
                open.over.accept(TransactionStatus.ABORTED);
            }
        } else {
            doubtful.add(open);
        }
    }

    private void forget(Open open) {
        if (open.part == null) {
            past.decrementAndGet();
        } else {
            AsyncCommitFiles.end(open.part);
        }
    }

    /// Resolves commits in doubt, records lost ones and deletes old files. Called periodically by
    /// one thread, which may block.
    public void look() {
        try {
            if (gateway.standing().leader() != null) {
                ask();
                report();
            }
            if (past.get() == 0) {
                files.forgetPast();
            }
            files.tidy();
        } catch (IOException e) {
            LOG.warn("what was promised before cannot be looked after", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Sends `VoidTxn` for each commit in doubt. That decides it: if it has not committed yet, it
    /// never will.
    private void ask() {
        for (var open = doubtful.poll(); open != null; open = doubtful.poll()) {
            var asked = open;
            var command = open.promise.command();
            gateway.write(
                    new VoidTxn(command.id(), command.since()),
                    System.nanoTime() + ASK_NANOS,
                    outcome -> decide(asked, outcome));
        }
    }

    private void report() throws InterruptedException {
        var all = new ArrayList<Open>();
        for (var open = lost.poll(); open != null; open = lost.poll()) {
            all.add(open);
        }
        all.sort(Comparator.comparingLong(open -> open.promise.micros()));
        for (var part : LostCommits.parts(gateway, all)) {
            if (isStored(part.command())) {
                part.told().forEach(this::forget);
            } else {
                lost.addAll(part.told());
            }
        }
        if (!all.isEmpty()) {
            LOG.warn("{} commits were lost that had not waited for a majority", all.size());
            for (var old : LostCommits.old(gateway)) {
                var _ = isStored(old);
            }
        }
    }

    private boolean isStored(Command command) throws InterruptedException {
        var answer = new ArrayBlockingQueue<Outcome>(1);
        gateway.write(command, System.nanoTime() + ASK_NANOS, answer::add);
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
