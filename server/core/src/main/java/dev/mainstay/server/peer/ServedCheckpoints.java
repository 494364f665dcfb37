package dev.mainstay.server.peer;

import com.google.protobuf.UnsafeByteOperations;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.LogHolds;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.Threads;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The checkpoints of this member's state that other members are fetching. Each is kept for a while
/// after the last request, so that a broken transfer can resume.
///
/// Opening and closing block; each transfer has a virtual thread.
public final class ServedCheckpoints {

    /// How long a checkpoint is kept after the last request.
    public static final Duration KEPT = Duration.ofSeconds(60);

    private static final int CHUNK_BYTES = Thresholds.of(1 << 18, 1 << 10);

    private record Served(OpenCheckpointResponse contents, Path directory) {}

    private final Path parent;
    private final Supplier<Store> store;
    private final long bytesPerSecond;
    private final Executor eventLoop;
    private final LogHolds holds;

    /// Guarded by `this`, like the next field.
    private final Map<String, Served> served = new HashMap<>();

    private final Map<String, Long> usedAt = new HashMap<>();

    /// @param bytesPerSecond the rate limit of one transfer; 0 for none
    /// @param holds keeps the log after each checkpoint from being purged
    public ServedCheckpoints(
            Path parent,
            Supplier<Store> store,
            long bytesPerSecond,
            Executor eventLoop,
            LogHolds holds)
            throws IOException {
        this.parent = parent;
        this.store = store;
        this.bytesPerSecond = bytesPerSecond;
        this.eventLoop = eventLoop;
        this.holds = holds;
        DurableFiles.deleteTree(parent);
        Files.createDirectories(parent);
    }

    /// Returns the checkpoint `earlier` if it still exists, else creates one. Blocks for seconds on
    /// a large state.
    OpenCheckpointResponse open(String earlier) throws IOException {
        // This does not count as use: a member that asks again and again because it has no space
        // must not keep the log from being purged.
        var known = peek(earlier);
        if (known.isPresent()) {
            return known.get().contents;
        }
        var name = UUID.randomUUID().toString();
        var directory = parent.resolve(name);
        Served checkpoint;
        try {
            checkpoint = new Served(write(name, directory), directory);
        } catch (IOException | RuntimeException e) {
            DurableFiles.deleteTree(directory);
            throw e;
        }
        synchronized (this) {
            served.put(name, checkpoint);
            usedAt.put(name, System.nanoTime());
        }
        return checkpoint.contents;
    }

    private OpenCheckpointResponse write(String name, Path directory) throws IOException {
        // Hold the log first, so that it is not purged while the checkpoint is written.
        holds.hold(name, new LogIndex(store.get().durable().index()));
        var position = store.get().writeCheckpoint(directory);
        holds.hold(name, new LogIndex(position.index()));
        var contents =
                OpenCheckpointResponse.newBuilder()
                        .setCheckpoint(name)
                        .setIndex(position.index())
                        .setTerm(position.term());
        try (var files = Files.list(directory)) {
            for (var file : files.sorted().toList()) {
                contents.addFiles(describe(file));
                holds.used(name);
            }
        }
        return contents.build();
    }

    private static CheckpointFile describe(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return CheckpointFile.newBuilder()
                    .setName(file.getFileName().toString())
                    .setBytes(channel.size())
                    .setCrc(CheckpointFetch.crc(channel))
                    .build();
        }
    }

    private synchronized Optional<Served> peek(String name) {
        return Optional.ofNullable(served.get(name));
    }

    private synchronized Optional<Served> find(String name) {
        var found = peek(name);
        if (found.isPresent()) {
            usedAt.put(name, System.nanoTime());
            holds.used(name);
        }
        return found;
    }

    /// Starts the transfer of one file on a thread of its own. Event loop.
    void read(ReadCheckpointRequest request, ServerCallStreamObserver<CheckpointChunk> chunks) {
        var found = find(request.getCheckpoint());
        boolean isListed =
                found.isPresent()
                        && request.getOffset() >= 0
                        && found.get().contents.getFilesList().stream()
                                .anyMatch(f -> f.getName().equals(request.getName()));
        if (!isListed) {
            chunks.onError(
                    Status.NOT_FOUND.withDescription("no such checkpoint").asRuntimeException());
            return;
        }
        var file = found.get().directory.resolve(request.getName());
        var transfer = new Transfer(request, file, chunks);
        chunks.setOnReadyHandler(transfer::wake);
        chunks.setOnCancelHandler(transfer::wake);
        Threads.virtual("checkpoint-transfer").start(transfer);
    }

    void close(String name) throws IOException {
        Served gone;
        synchronized (this) {
            gone = served.remove(name);
            usedAt.remove(name);
        }
        // A member that has the whole checkpoint asks for the following entries next.
        holds.used(name);
        if (gone != null) {
            DurableFiles.deleteTree(gone.directory);
        }
    }

    /// Deletes the checkpoints that have not been requested for a while. Called periodically;
    /// blocks.
    public void deleteUnused() throws IOException {
        long now = System.nanoTime();
        Map<String, Long> uses;
        synchronized (this) {
            uses = Map.copyOf(usedAt);
        }
        for (var use : uses.entrySet()) {
            if (now - use.getValue() > KEPT.toNanos()) {
                close(use.getKey());
            }
        }
    }

    /// The transfer of one file.
    private final class Transfer implements Threads.Task {
        private final ReadCheckpointRequest request;
        private final Path file;
        private final ServerCallStreamObserver<CheckpointChunk> chunks;
        private final Object ready = new Object();

        Transfer(
                ReadCheckpointRequest request,
                Path file,
                ServerCallStreamObserver<CheckpointChunk> chunks) {
            this.request = request;
            this.file = file;
            this.chunks = chunks;
        }

        void wake() {
            synchronized (ready) {
                ready.notifyAll();
            }
        }

        @Override
        public void run() throws InterruptedException {
            try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
                channel.position(request.getOffset());
                send(channel);
                eventLoop.execute(chunks::onCompleted);
            } catch (IOException e) {
                eventLoop.execute(
                        () -> chunks.onError(Status.fromThrowable(e).asRuntimeException()));
            }
        }

        private void send(FileChannel channel) throws IOException, InterruptedException {
            long started = System.nanoTime();
            long sent = 0;
            while (!chunks.isCancelled()) {
                var buffer = ByteBuffer.allocate(CHUNK_BYTES);
                if (channel.read(buffer) < 0) {
                    return;
                }
                var data = UnsafeByteOperations.unsafeWrap(buffer.flip());
                awaitReady();
                eventLoop.execute(() -> {
                    if (!chunks.isCancelled()) {
                        chunks.onNext(CheckpointChunk.newBuilder().setData(data).build());
                    }
                });
                sent += data.size();
                var _ = find(request.getCheckpoint());
                throttle(started, sent);
            }
        }

        private void awaitReady() throws InterruptedException {
            synchronized (ready) {
                while (!chunks.isReady() && !chunks.isCancelled()) {
                    ready.wait(100);
                }
            }
        }

        private void throttle(long started, long sent) throws InterruptedException {
            if (bytesPerSecond > 0) {
                long due = started + sent * 1_000 / bytesPerSecond * 1_000_000;
                long early = due - System.nanoTime();
                if (early > 0) {
                    TimeUnit.NANOSECONDS.sleep(early);
                }
            }
        }
    }
}
