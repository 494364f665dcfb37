package dev.mainstay.server.sql.commit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Records this node's undecided asynchronous commits in files that survive the process. The files
/// are not synced, because asynchronous commits may be lost anyway. Any thread.
final class AsyncCommitFiles implements AutoCloseable {

    private static final long SEGMENT_BYTES = 4 << 20;

    private final Path directory;

    /// The files of earlier runs of the process.
    private final List<Path> past = new ArrayList<>();

    /// Guarded by `this`, like the next two fields.
    private final List<Segment> segments = new ArrayList<>();

    private @Nullable Segment current;

    private int number;

    /// One file, and how many of its commits are undecided.
    static final class Segment {

        private final Path path;
        private final FileChannel channel;
        private final AtomicInteger open = new AtomicInteger();

        private Segment(Path path, FileChannel channel) {
            this.path = path;
            this.channel = channel;
        }
    }

    AsyncCommitFiles(Path directory) {
        this.directory = directory;
    }

    /// Reads the commits of earlier runs. Must be called before the first [#add].
    synchronized List<AsyncCommit> readPast() throws IOException {
        assert number == 0 : "file " + number + " of this run would count as one of the past";
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        var found = new ArrayList<AsyncCommit>();
        try (var files = Files.list(directory)) {
            past.addAll(files.sorted().toList());
        }
        for (var file : past) {
            number = Math.max(number, Integer.parseInt(file.getFileName().toString()));
            var text = Files.readString(file, StandardCharsets.ISO_8859_1);
            // The last line may have been cut off.
            for (var line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
                var asyncCommit = AsyncCommit.read(line);
                if (asyncCommit != null) {
                    found.add(asyncCommit);
                }
            }
        }
        return found;
    }

    synchronized void deletePast() throws IOException {
        for (var file : past) {
            Files.deleteIfExists(file);
        }
        past.clear();
    }

    /// Appends a commit, and returns its file for [#markDecided].
    synchronized Segment add(AsyncCommit asyncCommit) throws IOException {
        var segment = current;
        if (segment == null || segment.channel.position() > SEGMENT_BYTES) {
            segment = begin();
        }
        var line = ByteBuffer.wrap((asyncCommit.line() + "\n").getBytes(StandardCharsets.UTF_8));
        while (line.hasRemaining()) {
            segment.channel.write(line);
        }
        segment.open.incrementAndGet();
        return segment;
    }

    private Segment begin() throws IOException {
        Files.createDirectories(directory);
        number++;
        var path = directory.resolve("%08d".formatted(number));
        var segment =
                new Segment(
                        path,
                        FileChannel.open(
                                path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
        segments.add(segment);
        current = segment;
        return segment;
    }

    /// Notes that one commit of a file is no longer needed. Takes no lock, so that it never waits
    /// for a write.
    static void markDecided(Segment segment) {
        int left = segment.open.decrementAndGet();
        assert left >= 0 : "a commit in " + segment.path + " is decided twice";
    }

    /// Deletes the files whose commits are all decided.
    synchronized void deleteDecided() throws IOException {
        for (var segment : List.copyOf(segments)) {
            if (segment.open.get() == 0) {
                segments.remove(segment);
                segment.channel.close();
                Files.deleteIfExists(segment.path);
                current = segment.equals(current) ? null : current;
            }
        }
    }

    /// Closes the files. Those with undecided commits stay for the next run.
    @Override
    public synchronized void close() throws IOException {
        deleteDecided();
        for (var segment : segments) {
            segment.channel.close();
        }
    }
}
