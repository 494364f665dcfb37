package dev.mainstay.server.follow;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ThrottledWarnings;
import dev.mainstay.server.archive.folder.ArchiveReader;
import dev.mainstay.server.follow.UpstreamOrder.Candidate;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Pulls entries from the chosen upstream and applies them, like PostgreSQL's WAL receiver and
/// startup process in one. [#run] has a thread of its own; any thread may call the other methods.
final class Puller {

    private static final Logger LOG = LoggerFactory.getLogger(Puller.class);

    /// After this long without a heartbeat, the upstream hangs or is cut off.
    private static final Duration SILENCE = EntrySender.HEARTBEAT.multipliedBy(12);

    /// How long an upstream may be without a leader before another is sought. An election is
    /// shorter.
    private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// The upstream shows the reported position in `pg_stat_replication`. No commit waits for it.
    private static final Duration REPORT_INTERVAL = EntrySender.HEARTBEAT;

    private static final long POLL_MILLIS = 100;
    private static final long ARCHIVE_POLL_MILLIS = 1_000;
    private static final int ARCHIVE_BYTES = 1 << 20;
    private static final MemberId ARCHIVE = new MemberId("archive", 0);

    /// An upstream.
    ///
    /// @param probe the answer for which it was chosen; null for an archive
    record Choice(Candidate candidate, @Nullable Probe probe, Purpose purpose) {

        enum Purpose {
            /// A regular candidate, through which the leader's entries arrive.
            UPSTREAM,
            /// A node that is ahead, while no candidate is live.
            CATCH_UP,
            /// A node that has the entry that promotes this node.
            PROMOTION
        }
    }

    /// The last message of the current upstream.
    record Heard(Choice from, SourceState state, long nanos) {}

    private record Failure(Candidate candidate, long nanos) {}

    private final PullParts parts;
    private final Replayer replayer;
    private final Runnable onProgress;
    private final AtomicReference<@Nullable Choice> choice = new AtomicReference<>();
    private final Semaphore chosen = new Semaphore(0);
    private final ThrottledWarnings warnings = new ThrottledWarnings();

    // Volatile: written by the pulling thread.
    private volatile @Nullable Heard heard;
    private volatile @Nullable SourceState lastLive;
    private volatile long liveNanos = System.nanoTime() - ELECTION_NANOS;
    private volatile PrimaryPosition primary = PrimaryPosition.UNKNOWN;
    private volatile @Nullable Failure failure;
    private volatile boolean isCopying;
    private volatile long archiveEndNanos = System.nanoTime();

    // Volatile: written by any thread.
    private volatile Deadline pausedUntil = Deadline.now();
    private volatile boolean isCopyWanted;
    private volatile boolean isStopped;

    /// The oldest proof whose entries have not all been applied. The pulling thread only.
    private EntryBatch.@Nullable Proof pendingProof;

    /// @param onProgress runs on the pulling thread whenever the state or the upstream has changed
    Puller(PullParts parts, Replayer replayer, Runnable onProgress) {
        this.parts = parts;
        this.replayer = replayer;
        this.onProgress = onProgress;
    }

    @Nullable Choice choice() {
        return choice.get();
    }

    /// Changes to another upstream. Does nothing if the choice is the current one.
    void follow(Choice next) {
        var now = choice.get();
        if (now == null || !now.candidate.equals(next.candidate) || now.purpose != next.purpose) {
            choice.set(next);
            chosen.release();
        }
    }

    /// Returns the last message of the current upstream; null if there is none.
    @Nullable Heard heard() {
        return heard;
    }

    /// Returns the last state of an upstream that was live; null if there was none.
    @Nullable SourceState lastLive() {
        return lastLive;
    }

    @Nullable MemberId leader() {
        var state = lastLive;
        return state == null ? null : state.leader();
    }

    boolean isLive() {
        var last = heard;
        return last != null
                && last.state.isLive()
                && last.from.purpose == Choice.Purpose.UPSTREAM
                && System.nanoTime() - last.nanos < SILENCE.toNanos();
    }

    /// Returns the time since the leader's entries last reached this node.
    long silentNanos() {
        return System.nanoTime() - liveNanos;
    }

    boolean wasLiveRecently() {
        return isLive() || (heard != null && silentNanos() < ELECTION_NANOS);
    }

    boolean hasJustFailed(Candidate candidate) {
        var last = failure;
        return last != null
                && last.candidate.equals(candidate)
                && System.nanoTime() - last.nanos < ELECTION_NANOS;
    }

    PrimaryPosition primary() {
        return primary;
    }

    boolean isCopying() {
        return isCopying;
    }

    /// Applies nothing but a promotion for this long. On return no other entry is being applied.
    void pause(Duration time) {
        synchronized (replayer) {
            pausedUntil = Deadline.in(time);
        }
    }

    boolean isPaused() {
        return !pausedUntil.hasPassed();
    }

    /// Replaces the state by a copy of the upstream's, because it has diverged.
    void requestCopy() {
        isCopyWanted = true;
        choice.set(null);
    }

    void stop() {
        isStopped = true;
        chosen.release();
    }

    void run() throws InterruptedException {
        while (!isStopped) {
            var current = choice.get();
            if (current == null) {
                chosen.acquire();
                continue;
            }
            try {
                if (current.probe == null) {
                    readArchive(current);
                } else {
                    prepare(current, current.probe);
                    stream(current);
                }
            } catch (IOException e) {
                if (!isStopped && warnings.isDue()) {
                    LOG.warn(
                            "cannot follow {}: {}",
                            current.candidate.member().grpcAddress(),
                            e.getMessage());
                }
                failure = new Failure(current.candidate, System.nanoTime());
            }
            heard = null;
            choice.compareAndSet(current, null);
            onProgress.run();
        }
    }

    @SuppressWarnings("ReferenceEquality") // the same choice, not one like it
    private boolean mayGoOn(Choice current) {
        return !isStopped
                && choice.get() == current
                && (!isPaused() || current.purpose == Choice.Purpose.PROMOTION);
    }

    /// Brings the state to where the upstream's entries can be applied to it.
    private void prepare(Choice current, Probe probe) throws IOException, InterruptedException {
        var epochs = probe.state().epochs();
        var continuation = parts.continuation(epochs, current.purpose == Choice.Purpose.PROMOTION);
        if (!mayGoOn(current) || continuation == Continuation.NONE) {
            return;
        }
        if (continuation == Continuation.REWIND) {
            rewind(epochs);
        } else if (continuation == Continuation.DIVERGED || isCopyWanted || !probe.hasEntries()) {
            copy(
                    current,
                    continuation == Continuation.DIVERGED,
                    image -> parts.links().fetchCheckpoint(current.candidate.member(), image));
        }
        onProgress.run();
    }

    private void rewind(Epochs upstream) throws IOException {
        var fork =
                Objects.requireNonNull(upstream.after(Epochs.of(parts.machine().store()))).fork();
        LOG.info("goes on from log index {}, where the other site took over", fork.index().value());
        replayer.install(parts.images().rewind(fork));
    }

    /// Writes a copy of the upstream's state into a directory.
    private interface Download {
        void into(Path image) throws IOException, InterruptedException;
    }

    private void copy(Choice from, boolean isDiverged, Download download)
            throws IOException, InterruptedException {
        var image = parts.settings().directory().resolve("incoming");
        isCopying = true;
        try {
            LOG.info("takes a copy of the data from {}", from.candidate.member().grpcAddress());
            download.into(image);
            verify(image);
            if (isDiverged) {
                parts.images().saveDiverged();
            }
            synchronized (replayer) {
                if (mayGoOn(from)) {
                    replayer.install(image);
                    isCopyWanted = false;
                }
            }
        } finally {
            isCopying = false;
        }
    }

    private void verify(Path image) throws IOException {
        try {
            var _ = parts.machine().verify(image);
        } catch (IOException e) {
            DurableFiles.deleteTree(image);
            throw e;
        }
    }

    private PullRequest progress(Choice current) {
        var position = parts.machine().store().position();
        var site =
                current.candidate.isOutside()
                        ? parts.file().get().site().members()
                        : List.<Member>of();
        return new PullRequest(
                parts.cluster(),
                parts.self(),
                position.index(),
                position.lsn(),
                System.nanoTime(),
                site.stream().map(Member::grpcAddress).toList(),
                Feature.NEWEST_FORMAT);
    }

    private void stream(Choice current) throws IOException, InterruptedException {
        if (!mayGoOn(current)) {
            return;
        }
        pendingProof = null;
        try (var stream =
                UpstreamStream.open(
                        parts.links().channel(current.candidate.member()), progress(current))) {
            var silenceDeadline = Deadline.in(SILENCE);
            var nextReport = Deadline.in(REPORT_INTERVAL);
            while (mayGoOn(current)) {
                var batches = replayer.hasRoom() ? stream.poll(POLL_MILLIS) : noRoom();
                if (!batches.isEmpty()) {
                    accept(current, batches);
                    silenceDeadline = Deadline.in(SILENCE);
                } else if (silenceDeadline.hasPassed()) {
                    throw new IOException("it is silent");
                }
                if (nextReport.hasPassed()) {
                    nextReport = Deadline.in(REPORT_INTERVAL);
                    stream.report(progress(current));
                }
            }
        }
    }

    /// Brings the state to where the archive's entries can be applied to it.
    private void prepare(Choice current, ArchiveSource source, ArchiveReader archive, Download base)
            throws IOException, InterruptedException {
        // Nothing proves that a state from elsewhere belongs to the archive's history.
        if (parts.index() < 0 || parts.file().get().isReplaceable()) {
            copy(current, parts.index() >= 0, base);
            return;
        }
        var history = ArchiveSource.history(archive);
        var timeline = archive.followed().timeline().name();
        Continuation continuation;
        try (var view = parts.machine().store().openReadView()) {
            continuation = ArchiveSource.continuation(view, history, timeline);
        }
        switch (continuation) {
            case ENTRIES -> {}
            case REWIND -> {
                synchronized (replayer) {
                    if (mayGoOn(current)) {
                        rewind(Objects.requireNonNull(history));
                    }
                }
            }
            case DIVERGED -> copy(current, true, base);
            case NONE ->
                    throw new IOException(
                            "its history is not that of this node. To replace this node's data: mainstay site follow --force %s#%s"
                                    .formatted(source.url(), timeline));
        }
    }

    /// Returns when the archive goes on in another timeline, so that it is opened again.
    private void readArchive(Choice current) throws IOException, InterruptedException {
        var source = ArchiveSource.parse(current.candidate.member().grpcAddress());
        try (var archive =
                source.open(
                        parts.archive(),
                        parts.machine().store(),
                        parts.file().get().isReplaceable())) {
            Download base =
                    image -> {
                        DurableFiles.deleteTree(image);
                        var _ = archive.writeNewestBase(image);
                    };
            if (mayGoOn(current)) {
                prepare(current, source, archive, base);
            }
            while (mayGoOn(current)) {
                long began = System.nanoTime();
                try {
                    var entries = archive.readAfter(replayer.applied(), ARCHIVE_BYTES);
                    if (archive.isLeft()) {
                        return;
                    }
                    var store = parts.machine().store();
                    var state =
                            new SourceState(
                                    ARCHIVE,
                                    true,
                                    store.position().term(),
                                    null,
                                    Membership.NONE,
                                    Epochs.of(store));
                    accept(
                            current,
                            replayer.hasRoom()
                                    ? List.of(
                                            new EntryBatch(
                                                    state, PrimaryPosition.UNKNOWN, null, entries))
                                    : noRoom());
                    if (entries.isEmpty()) {
                        archiveEndNanos = began;
                        var _ = chosen.tryAcquire(ARCHIVE_POLL_MILLIS, TimeUnit.MILLISECONDS);
                    }
                } catch (EntriesGoneException _) {
                    copy(current, false, base);
                }
            }
        }
    }

    /// Waits until the archive has been read to an end that it had after this call began. Returns
    /// at once if the node follows no archive, or cannot read it.
    void awaitEndOfArchive() throws InterruptedException {
        long began = System.nanoTime();
        for (var now = choice.get();
                now != null && now.probe == null && archiveEndNanos - began < 0;
                now = choice.get()) {
            chosen.release();
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static List<EntryBatch> noRoom() throws IOException {
        throw new IOException("the disk of this node is full");
    }

    private void accept(Choice from, List<EntryBatch> batches) throws IOException {
        var last = heard;
        var state = last == null ? null : last.state;
        var entries = new ArrayList<CommittedEntry>();
        for (var batch : batches) {
            var next = batch.state();
            if (next != null) {
                // The entries so far belong to the earlier timelines.
                append(from, entries);
                if (!next.epochs().continues(Epochs.of(parts.machine().store()), parts.index())) {
                    throw new IOException("its history is not that of this node");
                }
                state = next;
            }
            entries.addAll(batch.entries());
        }
        if (state == null) {
            throw new IOException("it has not described itself");
        }
        note(from, state, batches.getLast().primary());
        append(from, entries);
        prove(batches.getLast().proof());
        onProgress.run();
    }

    private void append(Choice from, List<CommittedEntry> entries) throws IOException {
        synchronized (replayer) {
            if (!entries.isEmpty() && mayGoOn(from)) {
                replayer.append(entries);
                entries.clear();
                onProgress.run();
            }
        }
    }

    private void note(Choice from, SourceState state, PrimaryPosition position) throws IOException {
        if (heard == null) {
            LOG.info("follows {} at {}", state.id(), from.candidate.member().grpcAddress());
        }
        heard = new Heard(from, state, System.nanoTime());
        if (position.micros() >= primary.micros() || position.committed() > primary.committed()) {
            primary = position;
        }
        if (isLive()) {
            liveNanos = System.nanoTime();
            if (!state.equals(lastLive) || parts.file().get().isReplaceable()) {
                // The operator may have named another primary since this upstream was chosen.
                parts.file()
                        .update(following ->
                                UpstreamOrder.of(following, parts.self().id(), null)
                                                .contains(from.candidate)
                                        ? following.withPrimary(state.primary()).settled()
                                        : following);
                lastLive = state;
            }
        }
    }

    private void prove(EntryBatch.@Nullable Proof newest) {
        var oldest = pendingProof == null ? newest : pendingProof;
        var due = newest != null && newest.index() <= parts.index() ? newest : oldest;
        boolean isApplied = due != null && due.index() <= parts.index();
        if (due != null && isApplied) {
            parts.proofs().accept(due.nanos());
        }
        pendingProof = isApplied ? null : oldest;
    }
}
