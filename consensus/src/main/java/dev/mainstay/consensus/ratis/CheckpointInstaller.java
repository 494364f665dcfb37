package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.StateMachine;
import dev.mainstay.support.CrashPoint;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings a member that is too far behind up to date by fetching a checkpoint, with one thread per
/// attempt. It replaces the data transfer of Raft's InstallSnapshot.
///
/// - Until the checkpoint is adopted an attempt may fail, and Ratis then asks again. Ratis' request
///   must fail when the leader changes, because a member that is "installing" refuses every append,
///   even from a new leader that has all the entries it needs. The fetch itself continues for a
///   while and serves the new leader's request too; otherwise frequent leader changes would prevent
///   any fetch from finishing. It ends when its source falls silent, since the new leader may need
///   this member for a majority.
/// - Adoption is irreversible: the next start opens the checkpoint, which may end before what the
///   running state flushes afterwards. So either Ratis installs the checkpoint, or the server is
///   rebuilt and starts from it. Nothing is purged in between.
final class CheckpointInstaller implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointInstaller.class);

    /// How long a fetch continues after its source has lost leadership. Partial files are kept as
    /// long for another attempt, matching the time that the source keeps the checkpoint.
    private static final long DEPOSED_SECONDS = 60;

    /// A deposed source counts as gone if it does not answer within this time.
    private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

    /// The member's operations that an install needs.
    interface Host {

        /// Restarts Ratis' server in this process, from the adopted checkpoint. Blocks.
        void rebuild(String why);

        /// Returns whether the member's log has an entry of another term at this position.
        boolean contradicts(LogPosition position);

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

    /// The stages of an install, in order. Any stage but the last two may fall back to the first.
    private sealed interface Stage {

        /// @param sinceNanos when the last attempt ended
        record Idle(long sinceNanos) implements Stage {}

        record Fetching(Attempt attempt) implements Stage {}

        /// The checkpoint is becoming the state that the next start opens. It is too late to
        /// cancel.
        record Adopting(Attempt attempt) implements Stage {}

        /// The checkpoint is adopted, and Ratis has not begun to install it.
        record Adopted(LogPosition position) implements Stage {}

        /// Ratis has announced the install and will reload the state, unless its server stops
        /// first.
        record Installing() implements Stage {}
    }

    /// @param directory the data directory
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

    /// Schedules the deletion of an earlier attempt's files, unless a new attempt resumes them
    /// first.
    void sweepLater() {
        var _ = timer.schedule(() -> sweep(System.nanoTime()), DEPOSED_SECONDS, TimeUnit.SECONDS);
    }

    /// Moves leftover files aside on the timer thread, and deletes them on another thread.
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
        Threads.platform("sweep").start(() -> delete(leftOver));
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

    /// Handles Ratis' request for a checkpoint. Returns a future at once.
    CompletableFuture<TermIndex> begin(Member leader, TermIndex first) {
        synchronized (lock) {
            if (stage instanceof Stage.Adopted(var position)) {
                return CompletableFuture.completedFuture(RatisTypes.termIndex(position));
            }
            var attempt = isClosed ? null : attemptFor(leader);
            if (attempt == null) {
                return CompletableFuture.failedFuture(
                        new IOException("the last attempt has not ended yet"));
            }
            var request = new InstallRequest(leader.id(), first, new CompletableFuture<>());
            attempt.request = request;
            lock.notifyAll();
            return request.answer;
        }
    }

    /// Returns the running attempt if no request waits for it, a new attempt if none runs, else
    /// null. The caller holds the lock.
    private @Nullable Attempt attemptFor(Member leader) {
        return switch (stage) {
            case Stage.Idle _ -> start(new Attempt(leader, false));
            case Stage.Fetching(var attempt) -> attempt.request == null ? attempt : null;
            case Stage.Adopting _, Stage.Adopted _, Stage.Installing _ -> null;
        };
    }

    private Attempt start(Attempt attempt) {
        stage = new Stage.Fetching(attempt);
        attempt.thread.start();
        return attempt;
    }

    /// Fetches a checkpoint although the log is complete, because this member's state has diverged.
    /// The server then restarts from the checkpoint.
    void replaceState(Member leader) {
        synchronized (lock) {
            if (!isClosed && stage instanceof Stage.Idle) {
                var _ = start(new Attempt(leader, true));
            }
        }
    }

    /// Notes a new leader, and fails a pending request from any other leader.
    void leaderIs(MemberId leader) {
        synchronized (lock) {
            if (stage instanceof Stage.Fetching(var attempt)) {
                attempt.leaderIs(leader);
            }
        }
    }

    /// Returns whether the next start would open a different state than the running one.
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

    /// Waits for an adoption in progress, so that a starting server knows which state to open.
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

    /// Notes that Ratis has begun to install the adopted checkpoint.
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

    /// A pending install request from Ratis.
    ///
    /// @param first where the log of `leader` starts
    private record InstallRequest(
            MemberId leader, TermIndex first, CompletableFuture<TermIndex> answer) {}

    private final class Attempt {

        private final Member source;

        /// Whether this attempt replaces a diverged state, and so needs no request from Ratis.
        private final boolean isRenewal;

        private final Thread thread = Threads.platform("install").unstarted(this::run);

        /// The request that waits for this attempt, or null. Guarded by `lock`.
        private @Nullable InstallRequest request;

        /// The timer that cancels this attempt after its source has lost leadership. Guarded by
        /// `lock`.
        private @Nullable ScheduledFuture<?> end;

        /// Whether the source is no longer needed. Volatile: written by the attempt's thread.
        private volatile boolean isFetchOver;

        Attempt(Member source, boolean isRenewal) {
            this.source = source;
            this.isRenewal = isRenewal;
        }

        /// The caller holds the lock.
        private void leaderIs(MemberId leader) {
            var asked = request;
            if (asked != null && !asked.leader.equals(leader)) {
                request = null;
                // Fail it on another thread, because the caller holds Ratis' lock.
                timer.execute(() ->
                        asked.answer.completeExceptionally(new IOException("another leader")));
            }
            boolean isDeposed = !source.id().equals(leader);
            if (isDeposed && end == null) {
                var deposed = timer.schedule(this::cancel, DEPOSED_SECONDS, TimeUnit.SECONDS);
                end = deposed;
                Threads.virtual("install-source").start(() -> watchSource(deposed));
            } else if (!isDeposed && end != null) {
                end.cancel(false);
                end = null;
            }
        }

        /// Cancels the fetch if its source falls silent before `deposed` is done.
        private void watchSource(Future<?> deposed) {
            BooleanSupplier isOver = () -> isFetchOver || deposed.isDone();
            var _ =
                    Deadline.in(Duration.ofSeconds(DEPOSED_SECONDS))
                            .awaitUninterruptibly(
                                    SILENCE_MAX.dividedBy(4),
                                    () ->
                                            isOver.getAsBoolean()
                                                    || !peers.isAnswering(source, SILENCE_MAX));
            if (!isOver.getAsBoolean()) {
                cancel();
            }
        }

        private void cancel() {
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
                // Verify while the attempt can still be cancelled, since a new leader may be
                // waiting for this member.
                var position = machine.verify(incoming);
                if (isRenewal) {
                    replace(position);
                } else {
                    adopt(awaitRequest(position), position);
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
                failures.recordProgress(incoming);
                throw e;
            } finally {
                isFetchOver = true;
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

        /// Waits for a request that the fetched checkpoint satisfies. After this returns, the
        /// attempt cannot be cancelled.
        private InstallRequest awaitRequest(LogPosition fetched)
                throws IOException, InterruptedException {
            synchronized (lock) {
                var end = Deadline.in(Duration.ofSeconds(DEPOSED_SECONDS));
                while (request == null) {
                    if (!end.waitOn(lock)) {
                        throw new IOException("the leader has all that this member needs");
                    }
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (fetched.index().value() + 1 < request.first.getIndex()
                        || fetched.index().compareTo(machine.durable().index()) < 0) {
                    throw new IOException("it ends at %s, too early".formatted(fetched.index()));
                }
                stage = new Stage.Adopting(this);
                return request;
            }
        }

        private void adopt(InstallRequest asked, LogPosition position) throws IOException {
            takeOver(position);
            LOG.info("adopted a checkpoint that covers the log up to {}", position);
            if (host.contradicts(position)) {
                // Ratis would keep the uncommitted entries below the checkpoint, and as a leader
                // replicate them. A restart lets LogStateCheck delete them.
                host.rebuild("the checkpoint has replaced the end of its log");
                return;
            }
            asked.answer.complete(RatisTypes.termIndex(position));
            var _ =
                    timer.schedule(
                            () -> rebuildIfStillDue(position),
                            pickUpTime.toMillis(),
                            TimeUnit.MILLISECONDS);
        }

        private void takeOver(LogPosition position) throws IOException {
            // Do this first, or a restart would take the log that ends before the checkpoint for a
            // damaged one.
            adopted.raiseTo(position.index());
            CrashPoint.CHECKPOINT_ANNOUNCED.reach();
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

        private @Nullable InstallRequest end(@Nullable LogPosition result) {
            synchronized (lock) {
                if (result == null) {
                    failures.add();
                    stage = new Stage.Idle(System.nanoTime());
                } else {
                    failures.reset();
                    stage = new Stage.Adopted(result);
                }
                lock.notifyAll();
                return request;
            }
        }

        /// Runs on the timer thread, so the rebuild gets a thread of its own.
        private void rebuildIfStillDue(LogPosition position) {
            synchronized (lock) {
                if (isClosed || !stage.equals(new Stage.Adopted(position))) {
                    return;
                }
            }
            Threads.platform("rebuild")
                    .start(() -> host.rebuild("nobody picked up the fetched checkpoint"));
        }
    }
}
