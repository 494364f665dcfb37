package dev.mainstay.server.peer;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.support.CrashPoint;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/// Downloads another member's checkpoint into a directory, resuming an interrupted attempt.
/// Blocking.
final class CheckpointFetch {

    /// A marker file with the name of the checkpoint to which the files belong.
    private static final String MARK = ".checkpoint";

    /// A marker file with the size of a checkpoint that did not fit on the disk.
    private static final String NEED = ".need";

    /// How long to wait after a checkpoint did not fit. The state may have shrunk by then.
    private static final Duration PAUSE = Duration.ofMinutes(10);

    /// The other member reads all of its state for the checksums first.
    private static final long OPEN_MINUTES = 15;

    private static final long CLOSE_SECONDS = 60;
    private static final long FILE_MINUTES = 30;

    /// Files of this size are always requested again, even if complete. A request keeps the
    /// checkpoint alive on the other member, and checksumming large files takes long.
    private static final long ASKED_AGAIN_BYTES = 16 << 20;

    private final PeerGrpc.PeerBlockingStub leader;
    private final long group;
    private final Path into;
    private final FreeSpace freeSpace;

    /// The size of the checkpoint, once it is known.
    private long needed;

    /// The disk space that a checkpoint may take.
    interface FreeSpace {
        long freeBytes() throws IOException;
    }

    CheckpointFetch(PeerGrpc.PeerBlockingStub leader, long group, Path into, FreeSpace freeSpace) {
        this.leader = leader;
        this.group = group;
        this.into = into;
        this.freeSpace = freeSpace;
    }

    LogPosition run() throws IOException, InterruptedException {
        try {
            Files.createDirectories(into);
            requireSpace(0);
            awaitSpace();
            var mark = into.resolve(MARK);
            var earlier = Files.exists(mark) ? Files.readString(mark) : "";
            var opened =
                    leader.withDeadlineAfter(OPEN_MINUTES, TimeUnit.MINUTES)
                            .openCheckpoint(
                                    OpenCheckpointRequest.newBuilder()
                                            .setGroup(group)
                                            .setCheckpoint(earlier)
                                            .build());
            if (!opened.getCheckpoint().equals(earlier)) {
                clear();
                Files.writeString(mark, opened.getCheckpoint());
            }
            needed = opened.getFilesList().stream().mapToLong(CheckpointFile::getBytes).sum();
            requireSpace(missingBytes(opened));
            for (var file : opened.getFilesList()) {
                requireSpace(0);
                fetch(opened.getCheckpoint(), file);
                CrashPoint.CHECKPOINT_PARTLY_FETCHED.reach();
            }
            Files.delete(mark);
            DurableFiles.syncDirectory(into);
            close(opened.getCheckpoint());
            return new LogPosition(opened.getTerm(), new LogIndex(opened.getIndex()));
        } catch (StatusRuntimeException e) {
            throw new IOException("the checkpoint could not be fetched: " + e.getStatus(), e);
        }
    }

    private long missingBytes(OpenCheckpointResponse opened) throws IOException {
        long missing = 0;
        for (var file : opened.getFilesList()) {
            var there = into.resolve(file.getName());
            missing += file.getBytes() - (Files.exists(there) ? Files.size(there) : 0);
        }
        return missing;
    }

    /// Fails early if the last checkpoint did not fit and there is still no space, because a
    /// request makes the other member read all of its state.
    private void awaitSpace() throws IOException {
        var need = into.resolve(NEED);
        if (!Files.exists(need)) {
            return;
        }
        var age = Duration.between(Files.getLastModifiedTime(need).toInstant(), Instant.now());
        var bytes = Files.readString(need);
        // The marker is empty after a power loss, or if the disk was completely full.
        if (age.abs().compareTo(PAUSE) < 0 && bytes.matches("[0-9]{1,18}")) {
            requireSpace(Long.parseLong(bytes));
        }
        Files.delete(need);
    }

    /// Fails, and deletes the downloaded files, unless `bytes` more fit. On a full disk this member
    /// could neither write its log nor open its own state.
    private void requireSpace(long bytes) throws IOException {
        long free = freeSpace.freeBytes();
        if (bytes > free) {
            clear();
            if (needed > 0) {
                Files.writeString(into.resolve(NEED), Long.toString(needed));
            }
            throw new IOException(
                    "%d bytes more are needed, and %d are free beyond the reserve"
                            .formatted(bytes, Math.max(0, free)));
        }
    }

    private void fetch(String checkpoint, CheckpointFile file)
            throws IOException, InterruptedException {
        var name = file.getName();
        if (name.contains("/") || name.startsWith(".")) {
            throw new IOException("the checkpoint names a file outside of itself: " + name);
        }
        var target = into.resolve(name);
        try (var channel =
                FileChannel.open(
                        target,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            if (channel.size() > file.getBytes()) {
                channel.truncate(0);
            }
            // Skip complete files: if each attempt began with the first file, a flaky connection
            // would never deliver the last ones.
            if (file.getBytes() >= ASKED_AGAIN_BYTES || !isWhole(file, channel)) {
                channel.position(channel.size());
                append(checkpoint, file, channel);
                if (!isWhole(file, channel)) {
                    channel.truncate(0);
                    throw new IOException("the file " + name + " arrived damaged");
                }
            }
            sync(channel);
        }
    }

    private static boolean isWhole(CheckpointFile file, FileChannel channel) throws IOException {
        return channel.size() == file.getBytes() && crc(channel) == file.getCrc();
    }

    /// Syncs a file, and truncates it on failure: the next attempt would take the cached pages for
    /// synced.
    private static void sync(FileChannel channel) throws IOException {
        try {
            channel.force(true);
        } catch (IOException e) {
            channel.truncate(0);
            throw e;
        }
    }

    private void append(String checkpoint, CheckpointFile file, FileChannel channel)
            throws IOException, InterruptedException {
        var chunks =
                leader.withDeadlineAfter(FILE_MINUTES, TimeUnit.MINUTES)
                        .readCheckpoint(
                                ReadCheckpointRequest.newBuilder()
                                        .setCheckpoint(checkpoint)
                                        .setName(file.getName())
                                        .setOffset(channel.position())
                                        .build());
        while (chunks.hasNext()) {
            var data = chunks.next().getData().asReadOnlyByteBuffer();
            while (data.hasRemaining()) {
                channel.write(data);
            }
            requireSpace(0);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private void close(String checkpoint) {
        try {
            var _ =
                    leader.withDeadlineAfter(CLOSE_SECONDS, TimeUnit.SECONDS)
                            .closeCheckpoint(
                                    CloseCheckpointRequest.newBuilder()
                                            .setCheckpoint(checkpoint)
                                            .build());
        } catch (StatusRuntimeException e) {
            // All files are here; the other member forgets the checkpoint by itself.
        }
    }

    /// Deletes all files but the markers, so that the other member need not create a new checkpoint
    /// for each attempt.
    private void clear() throws IOException {
        try (var files = Files.list(into)) {
            for (var file : files.toList()) {
                if (!file.endsWith(MARK) && !file.endsWith(NEED)) {
                    Files.delete(file);
                }
            }
        }
    }

    static int crc(FileChannel channel) throws IOException {
        var crc = new CRC32C();
        var buffer = ByteBuffer.allocate(1 << 18);
        channel.position(0);
        while (channel.read(buffer) >= 0) {
            crc.update(buffer.flip());
            buffer.clear();
        }
        return (int) crc.getValue();
    }
}
