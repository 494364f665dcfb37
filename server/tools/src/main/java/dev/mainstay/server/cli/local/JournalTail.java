package dev.mainstay.server.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Reads the end of a node's journal, and later what the node has added: `cluster logs`.
final class JournalTail {

    private static final int BLOCK_BYTES = 1 << 16;

    /// The time of an event, in the text format or in JSON.
    private static final Pattern TIME =
            Pattern.compile(
                    "(\\d{4}-\\d\\d-\\d\\dT[\\d:.]{12}(?:Z|[+-]\\d\\d:\\d\\d))"
                            + " |\\{.*?\"timestamp\":(\\d{1,18})");

    private final String name;
    private final Path file;
    private final ArrayDeque<String> unprinted = new ArrayDeque<>();

    /// The offset of the first line that has not been read.
    private long position;

    /// The time of the next line. A line of a stack trace has the time of its event.
    private Instant time = Instant.EPOCH;

    /// Begins `lines` lines before the end of the file.
    JournalTail(String name, Path file, int lines) throws IOException {
        this.name = name;
        this.file = file;
        position = startOfLast(lines);
    }

    /// Prints the new lines of all journals in the order of time, each after its node's name.
    static void print(List<JournalTail> tails, Consumer<String> out) throws IOException {
        var waiting =
                new PriorityQueue<>(
                        Comparator.comparing((JournalTail tail) -> tail.time)
                                .thenComparing(tail -> tail.name));
        for (var tail : tails) {
            if (tail.advance()) {
                waiting.add(tail);
            }
        }
        while (!waiting.isEmpty()) {
            var tail = waiting.remove();
            out.accept(tail.name + " " + tail.unprinted.remove());
            if (tail.advance()) {
                waiting.add(tail);
            }
        }
    }

    /// Finds the next line and its time. Returns false if the node has not written one yet.
    private boolean advance() throws IOException {
        if (unprinted.isEmpty()) {
            readLines();
        }
        if (unprinted.isEmpty()) {
            return false;
        }
        var found = TIME.matcher(unprinted.element());
        if (found.lookingAt()) {
            time =
                    found.group(1) != null
                            ? OffsetDateTime.parse(found.group(1)).toInstant()
                            : Instant.ofEpochMilli(Long.parseLong(found.group(2)));
        }
        return true;
    }

    private void readLines() throws IOException {
        if (file.toFile().length() < position) {
            // The journal was rotated.
            position = 0;
        }
        var block = read(position, BLOCK_BYTES);
        int end = block.length;
        while (end > 0 && block[end - 1] != '\n') {
            end--;
        }
        if (end == 0 && block.length == BLOCK_BYTES) {
            // A longer line is printed in pieces.
            end = BLOCK_BYTES;
        }
        new String(block, 0, end, UTF_8).lines().forEach(unprinted::add);
        position += end;
    }

    private long startOfLast(int lines) throws IOException {
        long seen = 0;
        for (long end = file.toFile().length(); end > 0; end -= BLOCK_BYTES) {
            long start = Math.max(0, end - BLOCK_BYTES);
            var block = read(start, (int) (end - start));
            for (int i = block.length - 1; i >= 0; i--) {
                if (block[i] == '\n' && ++seen > lines) {
                    return start + i + 1;
                }
            }
        }
        return 0;
    }

    private byte[] read(long offset, int length) throws IOException {
        try (var channel = Files.newByteChannel(file)) {
            return Channels.newInputStream(channel.position(offset)).readNBytes(length);
        } catch (NoSuchFileException _) {
            return new byte[0];
        }
    }
}
