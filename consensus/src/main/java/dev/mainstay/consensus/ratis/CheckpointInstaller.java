package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.StateMachine;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings a member that is too far behind up to date: fetches a checkpoint, on a thread of its own
/// per attempt.
///
/// - Until the checkpoint is adopted an attempt may fail: then Ratis asks again. Its question must
///   fail when the leader changes, because a member that is "installing" refuses every append, also
///   those of a new leader that has all it needs. The fetch itself goes on for a while, and serves
///   the new leader if that one asks too: leaders that change often would let none come to its end.
/// - Once adopted there is no way back: the next start opens the checkpoint, which may end before
///   what the running state makes durable from then on. So either Ratis picks it up, or the server
///   is rebuilt and starts from it; in between nothing is purged.
final class CheckpointInstaller implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointInstaller.class);

    /// How long a fetch goes on after the member that it fetches from has lost the leadership; and
    /// how long what was fetched is kept for another attempt, as that member keeps it.
    private static final long DEPOSED_SECONDS = 60;

    /// What an install asks of the member.
    interface Host {

        /// Starts Ratis' server anew in this process, from the adopted checkpoint. Blocking.
        void rebuild(String why);

        void failed(String reason, Throwable cause);
    }

    private final Path incoming;
    private final AdoptedIndex adopted;
    private final FailedFetches failures = new FailedFetches();
    private final StateMachine machine;
    private final Peers peers;
    private final Duration pickUpTime;
    private final ScheduledExecutorService timer;
    private final Host host;

    /// Guards the fields below.
    private final Object lock = new Object();

    private Stage stage = new Stage.Idle(System.nanoTime());

    private boolean isClosed;

    /// How far the bringing of a checkpoint is. One stage follows the other, and any but the last
    /// two may fall back to the first.
    private sealed interface Stage {

        /// @param sinceNanos when the last attempt ended
        record Idle(long sinceNanos) implements Stage {}

        record Fetching(Attempt attempt) implements Stage {}

        /// The checkpoint is just becoming what the next start opens: too late to break off.
        record Adopting(Attempt attempt) implements Stage {}

        /// Ratis has not picked it up yet.
        record Adopted(LogPosition position) implements Stage {}

        /// Ratis says so first and reloads the state then, unless its server ends in between.
        record Installing() implements Stage {}
    }

    /// @param directory the member's
    CheckpointInstaller(
            Path directory,
            StateMachine machine,
            Peers peers,
            Duration pickUpTime,
            ScheduledExecutorService timer,
            Host host) {
        this.incoming = directory.resolve("incoming");
        this.adopted = AdoptedIndex.in(directory);
        this.machine = machine;
        this.peers = peers;
        this.pickUpTime = pickUpTime;
        this.timer = timer;
        this.host = host;
    }

    /// Some time from now, deletes what an earlier attempt left over, if none goes on with it.
    void sweepLater() {
        try {
            var _ =
                    timer.schedule(
                            () -> sweep(System.nanoTime()), DEPOSED_SECONDS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException _) {
            // The member stops: its next start looks again.
        }
    }

    /// Timer thread: what may take long is done on another one.
    void sweep(long now) {
        var leftOver = incoming.resolveSibling(incoming.getFileName() + ".old");
        synchronized (lock) {
            boolean isOver =
                    stage instanceof Stage.Idle(long since)
                            && now - since >= TimeUnit.SECONDS.toNanos(DEPOSED_SECONDS);
            if (!isOver || isClosed) {
                return;
            }
            try {
                if (Files.exists(incoming) && !Files.exists(leftOver)) {
                    Files.move(incoming, leftOver, StandardCopyOption.ATOMIC_MOVE);
                }
            } catch (IOException e) {
                LOG.warn("what is left of a checkpoint stays in {}: {}", incoming, e.toString());
            }
        }
        Thread.ofPlatform().name("sweep").daemon().start(() -> delete(leftOver));
    }

    private static void delete(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (var files = Files.list(directory)) {
            for (var file : files.toList()) {
                Files.delete(file);
            }
            Files.delete(directory);
        } catch (IOException e) {
            LOG.warn("{} could not be deleted: {}", directory, e.toString());
        }
    }

    /// Ratis' question; answered at once by a future.
    CompletableFuture<TermIndex> begin(Member leader, TermIndex first) {
        synchronized (lock) {
            if (stage instanceof Stage.Adopted(var position)) {
                return CompletableFuture.completedFuture(RaftNames.termIndex(position));
            }
            var attempt = isClosed ? null : unasked(leader);
            if (attempt == null) {
                return CompletableFuture.failedFuture(
                        new IOException("the last attempt has not ended yet"));
            }
            var question = new Question(leader.id(), first, new CompletableFuture<>());
            attempt.question = question;
            lock.notifyAll();
            return question.answer;
        }
    }

    /// The attempt that is under way, if nobody waits for it, or a new one. With the lock.
    private @Nullable Attempt unasked(Member leader) {
        return switch (stage) {
            case Stage.Idle _ -> start(new Attempt(leader, false));
            case Stage.Fetching(var attempt) -> attempt.question == null ? attempt : null;
            case Stage.Adopting _, Stage.Adopted _, Stage.Installing _ -> null;
        };
    }

    private Attempt start(Attempt attempt) {
        stage = new Stage.Fetching(attempt);
        attempt.thread.start();
        return attempt;
    }

    /// Fetches a checkpoint though the log is at hand: this member's state is wrong. Then the
    /// server starts anew from it.
    void renew(Member leader) {
        synchronized (lock) {
            if (!isClosed && stage instanceof Stage.Idle) {
                var _ = start(new Attempt(leader, true));
            }
        }
    }

    /// The group has this leader now: no other one's question is answered any more.
    void leaderIs(MemberId leader) {
        synchronized (lock) {
            if (stage instanceof Stage.Fetching(var attempt)) {
                attempt.leaderIs(leader);
            }
        }
    }

    /// Whether the next start opens another state than the one that runs.
    boolean isDue() {
        synchronized (lock) {
            return switch (stage) {
                case Stage.Idle _, Stage.Fetching _ -> false;
                case Stage.Adopting _, Stage.Adopted _, Stage.Installing _ -> true;
            };
        }
    }

    /// See [FailedFetches#isFailing].
    boolean isFailing() {
        return failures.isFailing();
    }

    /// For a server that starts: which state it opens must have been decided.
    void awaitAdoption() throws InterruptedIOException {
        synchronized (lock) {
            try {
                while (stage instanceof Stage.Adopting) {
                    lock.wait();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("while a checkpoint is adopted");
            }
        }
    }

    /// The adopted checkpoint is being installed.
    void pickedUp() {
        synchronized (lock) {
            stage = new Stage.Installing();
        }
    }

    void installed() {
        synchronized (lock) {
            stage = new Stage.Idle(System.nanoTime());
        }
    }

    @Override
    public void close() {
        @Nullable Thread thread;
        synchronized (lock) {
            isClosed = true;
            thread =
                    switch (stage) {
                        case Stage.Fetching(var attempt) -> attempt.thread;
                        case Stage.Adopting(var attempt) -> attempt.thread;
                        case Stage.Idle _, Stage.Adopted _, Stage.Installing _ -> null;
                    };
        }
        if (thread != null) {
            thread.interrupt();
            try {
                thread.join(2_000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// @param first where the log of `leader` starts
    private record Question(
            MemberId leader, TermIndex first, CompletableFuture<TermIndex> answer) {}

    private final class Attempt {

        private final Member source;

        /// Whether it is adopted without a question of Ratis'.
        private final boolean isRenewal;

        private final Thread thread =
                Thread.ofPlatform().name("install").daemon().unstarted(this::run);

        /// Guarded by `lock`; null = nobody waits for it at the moment.
        private @Nullable Question question;

        /// Ends it, as its source leads no longer. Guarded by `lock`.
        private @Nullable ScheduledFuture<?> end;

        Attempt(Member source, boolean isRenewal) {
            this.source = source;
            this.isRenewal = isRenewal;
        }

        /// With the lock.
        private void leaderIs(MemberId leader) {
            var asked = question;
            if (asked != null && !asked.leader.equals(leader)) {
                question = null;
                // Not here: Ratis' lock is held by the caller.
                timer.execute(() ->
                        asked.answer.completeExceptionally(new IOException("another leader")));
            }
            boolean isDeposed = !source.id().equals(leader);
            if (isDeposed && end == null) {
                end = timer.schedule(this::breakOff, DEPOSED_SECONDS, TimeUnit.SECONDS);
            } else if (!isDeposed && end != null) {
                end.cancel(false);
                end = null;
            }
        }

        private void breakOff() {
            synchronized (lock) {
                if (stage instanceof Stage.Fetching(var attempt)
                        && attempt == this
                        && end != null) {
                    thread.interrupt();
                }
            }
        }

        private void run() {
            try {
                fetch();
                // Before it is too late to break off: a new leader may be waiting for this member.
                var position = machine.verify(incoming);
                if (isRenewal) {
                    replace(position);
                } else {
                    adopt(awaitQuestion(position), position);
                }
            } catch (IOException e) {
                LOG.warn("fetching a checkpoint from {} failed: {}", source.id(), e.toString());
                fail(e);
            } catch (InterruptedException e) {
                LOG.info("the checkpoint of {} is not needed any more", source.id());
                fail(new IOException("broken off", e));
            } catch (RuntimeException | Error e) {
                host.failed("cannot adopt the fetched checkpoint", e);
                fail(new IOException(e));
            }
        }

        private void fetch() throws IOException, InterruptedException {
            Thread.sleep(failures.pause());
            LOG.info("fetching a checkpoint from {}", source.id());
            try {
                var _ = peers.fetchCheckpoint(source, incoming);
            } catch (IOException e) {
                failures.brokeOff(incoming);
                throw e;
            }
        }

        private void replace(LogPosition position) throws IOException {
            synchronized (lock) {
                if (position.index().compareTo(machine.durable().index()) < 0) {
                    throw new IOException("it ends at %s, too early".formatted(position.index()));
                }
                stage = new Stage.Adopting(this);
            }
            takeOver(position);
            host.rebuild("its state was not that of the others, and is replaced");
        }

        /// From the return on it is too late to break off.
        private Question awaitQuestion(LogPosition fetched)
                throws IOException, InterruptedException {
            synchronized (lock) {
                long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEPOSED_SECONDS);
                while (question == null) {
                    long left = end - System.nanoTime();
                    if (left <= 0) {
                        throw new IOException("the leader has all that this member needs");
                    }
                    TimeUnit.NANOSECONDS.timedWait(lock, left);
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (fetched.index().value() + 1 < question.first.getIndex()
                        || fetched.index().compareTo(machine.durable().index()) < 0) {
                    throw new IOException("it ends at %s, too early".formatted(fetched.index()));
                }
                stage = new Stage.Adopting(this);
                return question;
            }
        }

        private void adopt(Question asked, LogPosition position) throws IOException {
            takeOver(position);
            LOG.info("adopted a checkpoint that covers the log up to {}", position);
            asked.answer.complete(RaftNames.termIndex(position));
            var _ =
                    timer.schedule(
                            () -> rebuildIfStillDue(position),
                            pickUpTime.toMillis(),
                            TimeUnit.MILLISECONDS);
        }

        private void takeOver(LogPosition position) throws IOException {
            // First: a start must not take the log that the checkpoint overtakes for a damaged one.
            adopted.raiseTo(position.index());
            machine.adopt(incoming);
            var _ = end(position);
        }

        private void fail(IOException why) {
            var asked = end(null);
            sweepLater();
            if (asked != null) {
                asked.answer.completeExceptionally(why);
            }
        }

        private @Nullable Question end(@Nullable LogPosition result) {
            synchronized (lock) {
                if (result == null) {
                    failures.add();
                    stage = new Stage.Idle(System.nanoTime());
                } else {
                    failures.forget();
                    stage = new Stage.Adopted(result);
                }
                lock.notifyAll();
                return question;
            }
        }

        /// Timer thread: only starts another one.
        private void rebuildIfStillDue(LogPosition position) {
            synchronized (lock) {
                if (isClosed || !stage.equals(new Stage.Adopted(position))) {
                    return;
                }
            }
            Thread.ofPlatform()
                    .name("rebuild")
                    .daemon()
                    .start(() -> host.rebuild("nobody picked up the fetched checkpoint"));
        }
    }
}
