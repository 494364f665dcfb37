package dev.mainstay.server.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// The text lines that begin a backup, which `head` can show: its log position and its files.
///
/// @param cluster the id of the cluster that it was taken from
/// @param index the last log entry that it holds
/// @param micros the commit time of the last change, in microseconds since 1970
/// @param digest the state's digest, see [dev.mainstay.statemachine.Digest#state]
/// @param parts the files whose bytes follow, in order
public record BackupHeader(
        long cluster, long index, long revision, long micros, long digest, List<Part> parts) {

    static final String FIRST_LINE = "mainstay backup 1";
    private static final String LAST_LINE = "end";
    private static final int LINE_BYTES_MAX = 300;
    private static final int PARTS_MAX = 1_000_000;

    public BackupHeader {
        parts = List.copyOf(parts);
    }

    /// One file of the state.
    public record Part(String name, long bytes) {

        public Part {
            if (!name.matches("[A-Za-z0-9_][A-Za-z0-9._-]*") || bytes < 0) {
                throw new IllegalArgumentException("not a file of a state: " + name);
            }
        }
    }

    /// Returns the total size of the files.
    public long bytes() {
        return parts.stream().mapToLong(Part::bytes).sum();
    }

    /// Describes the backup's position for people.
    public String describe() {
        return "revision %d, log index %d, last change %s".formatted(revision, index, time(micros));
    }

    /// Formats a time to the second.
    public static String time(long micros) {
        return micros == 0
                ? "never"
                : Instant.EPOCH
                        .plus(micros, ChronoUnit.MICROS)
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString();
    }

    byte[] encode() {
        var hex = HexFormat.of();
        var text = new StringBuilder(FIRST_LINE).append('\n');
        text.append("cluster ").append(hex.toHexDigits(cluster)).append('\n');
        text.append("index ").append(index).append('\n');
        text.append("revision ").append(revision).append('\n');
        text.append("micros ").append(micros).append('\n');
        text.append("digest ").append(hex.toHexDigits(digest)).append('\n');
        for (var part : parts) {
            text.append("file ").append(part.bytes).append(' ').append(part.name).append('\n');
        }
        return text.append(LAST_LINE).append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }

    /// Reads a header and nothing beyond it.
    ///
    /// @throws IllegalArgumentException if the bytes are not a header
    static BackupHeader read(InputStream in) throws IOException {
        if (!line(in).equals(FIRST_LINE)) {
            throw new IllegalArgumentException("it does not begin with '" + FIRST_LINE + "'");
        }
        long cluster = HexFormat.fromHexDigitsToLong(value(in, "cluster"));
        long index = Long.parseLong(value(in, "index"));
        long revision = Long.parseLong(value(in, "revision"));
        long micros = Long.parseLong(value(in, "micros"));
        long digest = HexFormat.fromHexDigitsToLong(value(in, "digest"));
        var parts = new ArrayList<Part>();
        for (var line = line(in); !line.equals(LAST_LINE); line = line(in)) {
            var words = line.split(" ", -1);
            if (words.length != 3 || !words[0].equals("file") || parts.size() == PARTS_MAX) {
                throw new IllegalArgumentException("not a line of its header: " + line);
            }
            parts.add(new Part(words[2], Long.parseLong(words[1])));
        }
        return new BackupHeader(cluster, index, revision, micros, digest, parts);
    }

    private static String value(InputStream in, String key) throws IOException {
        var line = line(in);
        if (!line.startsWith(key + " ")) {
            throw new IllegalArgumentException("its header has no '" + key + "'");
        }
        return line.substring(key.length() + 1);
    }

    private static String line(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || line.length() == LINE_BYTES_MAX) {
                throw new IllegalArgumentException("its header has no end");
            }
            line.append((char) next);
        }
        return line.toString();
    }
}
