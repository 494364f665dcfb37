package dev.mainstay.server.follow;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.ReplicationThread;
import dev.mainstay.server.gateway.Downstream;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.group.AppliedIndex;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.ThreadOwner;
import dev.mainstay.support.Threads;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends committed entries to one downstream, on a thread of its own, like PostgreSQL's WAL sender.
///
/// It never waits for an acknowledgement, only for room in HTTP/2's flow control window, which gRPC
/// widens to the link's bandwidth-delay product. So distance does not bound the throughput, and a
/// slow downstream takes no more memory than one batch. A downstream holds no entries back: one
/// that falls behind the log takes a new copy.
final class EntrySender {

    /// The longest silence. A downstream takes several of these for a dead upstream.
    static final Duration HEARTBEAT = Duration.ofMillis(250);

    /// An HTTP/2 window may stay full for as long as a downstream hangs. The stream then ends.
    private static final long REPORT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private static final Duration REGISTER = Duration.ofSeconds(1);
    private static final int BATCH_BYTES = 1 << 20;

    /// The parts of the node that all senders use.
    record Host(
            LocalSource source,
            GroupGateway gateway,
            AppliedIndex applied,
            Consumer<List<String>> standbys) {}

    private record Report(PullRequest request, long receivedNanos) {}

    private final Host host;
    private final ServerCallStreamObserver<byte[]> batches;
    private final Semaphore wakeUps = new Semaphore(0);
    private final AtomicBoolean isWaitingForEntry = new AtomicBoolean();

    /// Volatile, like the next field: written by the event loop.
    private volatile @Nullable Report report;

    private volatile boolean isStopped;

    // The sender's thread only.
    private LogIndex sent = LogIndex.NONE;
    private @Nullable SourceState sentState;
    private Deadline nextHeartbeat = Deadline.now();
    private Deadline nextRegistration = Deadline.now();

    EntrySender(Host host, ServerCallStreamObserver<byte[]> batches) {
        this.host = host;
        this.batches = batches;
    }

    void report(PullRequest request) {
        report = new Report(request, System.nanoTime());
    }

    void wake() {
        wakeUps.release();
    }

    void stop() {
        isStopped = true;
        wake();
    }

    void start(PullRequest first, Runnable ended) {
        Threads.platform("entry-sender")
                .start(() -> {
                    try {
                        sent = new LogIndex(first.index());
                        batches.onError(run().asRuntimeException());
                    } finally {
                        ended.run();
                    }
                });
    }

    /// Sends until the stream must end, and returns why.
    private Status run() {
        var thread = ReplicationThread.here();
        var members = host.gateway.members();
        Downstream downstream = null;
        try {
            while (!isStopped && !ThreadOwner.current().isStopping()) {
                var last = Objects.requireNonNull(report);
                if (System.nanoTime() - last.receivedNanos > REPORT_NANOS_MAX) {
                    return Status.DEADLINE_EXCEEDED;
                }
                var request = last.request;
                downstream =
                        new Downstream(
                                request.member(),
                                !request.site().isEmpty(),
                                thread,
                                request.index(),
                                request.lsn());
                members.noteDownstream(downstream);
                register(request.site());
                if (!batches.isReady() || !send(last)) {
                    await();
                }
            }
            return Status.UNAVAILABLE.withDescription("the node stops");
        } catch (IOException | IllegalStateException | InterruptedException e) {
            // The entries are gone, or the log or the store is closed.
            return Status.UNAVAILABLE.withDescription(e.getMessage());
        } finally {
            if (downstream != null) {
                members.forgetDownstream(downstream);
            }
        }
    }

    private void register(List<String> site) {
        if (!site.isEmpty() && nextRegistration.hasPassed()) {
            nextRegistration = Deadline.in(REGISTER);
            host.standbys.accept(site);
        }
    }

    /// Sends a batch if one is due, and returns whether more may follow at once.
    private boolean send(Report last) throws IOException {
        var before = host.source.state();
        var entries = host.source.readAfter(sent, BATCH_BYTES);
        var state = host.source.state();
        if (!state.epochs().hasTimelineOf(before.epochs())) {
            // The downstream judges the entries by the timelines, so the two must belong together.
            return true;
        }
        boolean isChanged = !state.equals(sentState);
        if (entries.isEmpty() && !isChanged && !nextHeartbeat.hasPassed()) {
            return false;
        }
        batches.onNext(
                new EntryBatch(
                                isChanged ? state : null,
                                host.source.primary(),
                                proof(last),
                                entries)
                        .encode());
        sentState = state;
        nextHeartbeat = Deadline.in(HEARTBEAT);
        if (!entries.isEmpty()) {
            sent = entries.getLast().at().index();
        }
        return !entries.isEmpty();
    }

    /// Passes this node's proof of freshness on. The downstream sent its report before this node
    /// received it, so the report's time plus the time since then is not later than now.
    private EntryBatch.@Nullable Proof proof(Report last) {
        long now = last.request.nanos() + (System.nanoTime() - last.receivedNanos);
        long staleness = host.gateway.provenStalenessMillis();
        return staleness < 0
                ? null
                : new EntryBatch.Proof(
                        host.applied.get(), now - TimeUnit.MILLISECONDS.toNanos(staleness));
    }

    private void await() throws InterruptedException {
        if (batches.isReady() && isWaitingForEntry.compareAndSet(false, true)) {
            host.applied.whenAtLeast(
                    sent.value() + 1,
                    () -> {
                        isWaitingForEntry.set(false);
                        wake();
                    });
        }
        var _ = wakeUps.tryAcquire(HEARTBEAT.toNanos(), TimeUnit.NANOSECONDS);
        wakeUps.drainPermits();
    }
}
