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

/// What this node has promised, in files that the end of the process leaves behind. They are not
/// forced to the disk: promises are for those who can bear a loss. Any thread.
final class AsyncCommitFiles implements AutoCloseable {

    private static final long PART_BYTES = 4 << 20;

    private final Path directory;

    /// Of earlier lives.
    private final List<Path> past = new ArrayList<>();

    /// Guarded by `this`, as the next ones.
    private final List<Part> parts = new ArrayList<>();

    private @Nullable Part current;

    private int number;

    /// A file, and how many of its promises are open.
    static final class Part {

        private final Path path;
        private final FileChannel channel;
        private final AtomicInteger open = new AtomicInteger();

        private Part(Path path, FileChannel channel) {
            this.path = path;
            this.channel = channel;
        }
    }

    AsyncCommitFiles(Path directory) {
        this.directory = directory;
    }

    /// Those of earlier lives, until they are forgotten. Before the first one of this life.
    synchronized List<AsyncCommit> readPast() throws IOException {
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
                var promise = AsyncCommit.read(line);
                if (promise != null) {
                    found.add(promise);
                }
            }
        }
        return found;
    }

    synchronized void forgetPast() throws IOException {
        for (var file : past) {
            Files.deleteIfExists(file);
        }
        past.clear();
    }

    /// Answers where it is, for [#end].
    synchronized Part add(AsyncCommit promise) throws IOException {
        var part = current;
        if (part == null || part.channel.position() > PART_BYTES) {
            part = begin();
        }
        var line = ByteBuffer.wrap((promise.line() + "\n").getBytes(StandardCharsets.UTF_8));
        while (line.hasRemaining()) {
            part.channel.write(line);
        }
        part.open.incrementAndGet();
        return part;
    }

    private Part begin() throws IOException {
        Files.createDirectories(directory);
        number++;
        var path = directory.resolve("%08d".formatted(number));
        var part =
                new Part(
                        path,
                        FileChannel.open(
                                path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
        parts.add(part);
        current = part;
        return part;
    }

    /// Nobody needs to remember one of its promises any more. Never waits: somebody may be writing.
    static void end(Part part) {
        part.open.decrementAndGet();
    }

    /// Deletes files of which nothing is needed.
    synchronized void tidy() throws IOException {
        for (var part : List.copyOf(parts)) {
            if (part.open.get() == 0) {
                parts.remove(part);
                part.channel.close();
                Files.deleteIfExists(part.path);
                current = part.equals(current) ? null : current;
            }
        }
    }

    /// What is open stays for the next life.
    @Override
    public synchronized void close() throws IOException {
        tidy();
        for (var part : parts) {
            part.channel.close();
        }
    }
}
