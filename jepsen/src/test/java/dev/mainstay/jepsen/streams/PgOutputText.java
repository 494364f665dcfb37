package dev.mainstay.jepsen.streams;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Writes the messages of one `pgoutput` stream as lines without oids, LSNs and times. A change's
/// line has all that the last Relation message has said about its table, so it does not matter how
/// often a server repeats that message.
final class PgOutputText {
    private static final int FIRST_USER_OID = 16_384;

    private final Map<Integer, String> types = new HashMap<>();
    private final Map<Integer, String> tables = new HashMap<>();
    private final List<String> lines = new ArrayList<>();

    private PgOutputText() {}

    static List<String> of(List<byte[]> messages) {
        var text = new PgOutputText();
        for (var bytes : messages) {
            var message = ByteBuffer.wrap(bytes);
            text.add((char) message.get(), message);
            if (message.hasRemaining()) {
                throw new AssertionError("a message " + (char) bytes[0] + " is too long");
            }
        }
        return text.lines;
    }

    private void add(char kind, ByteBuffer message) {
        switch (kind) {
            case 'B', 'C' -> {
                message.position(message.position() + (kind == 'B' ? 20 : 25));
                lines.add(kind == 'B' ? "BEGIN" : "COMMIT");
            }
            case 'Y' -> types.put(message.getInt(), string(message) + "." + string(message));
            case 'R' -> tables.put(message.getInt(), relation(message));
            case 'I', 'U', 'D' -> {
                var line = new StringBuilder(table(message) + ": " + kind + ":");
                while (message.hasRemaining()) {
                    line.append(' ').append((char) message.get()).append(tuple(message));
                }
                lines.add(line.toString());
            }
            case 'T' -> {
                int count = message.getInt();
                int options = message.get();
                var names = new ArrayList<String>();
                while (names.size() < count) {
                    names.add(table(message));
                }
                lines.add("table %s: TRUNCATE: %d".formatted(String.join(", ", names), options));
            }
            case 'M' -> {
                int flags = message.get();
                var _ = message.getLong();
                lines.add(
                        "message: transactional: %d prefix: %s, content:%s"
                                .formatted(flags, string(message), value(message)));
            }
            default -> throw new AssertionError("unknown message " + kind);
        }
    }

    private String table(ByteBuffer message) {
        return Objects.requireNonNull(tables.get(message.getInt()), "no Relation message");
    }

    private String relation(ByteBuffer message) {
        var head = string(message) + "." + string(message) + " identity " + (char) message.get();
        var columns = new ArrayList<String>();
        for (int left = message.getShort(); left > 0; left--) {
            var name = (message.get() == 1 ? "*" : "") + string(message);
            int type = message.getInt();
            columns.add(
                    "%s %s(%d)"
                            .formatted(
                                    name,
                                    type < FIRST_USER_OID ? type : types.get(type),
                                    message.getInt()));
        }
        return head + columns;
    }

    private static List<String> tuple(ByteBuffer message) {
        var values = new ArrayList<String>();
        for (int left = message.getShort(); left > 0; left--) {
            char kind = (char) message.get();
            values.add(kind == 't' ? "'" + value(message) + "'" : String.valueOf(kind));
        }
        return values;
    }

    private static String value(ByteBuffer message) {
        var bytes = new byte[message.getInt()];
        message.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static String string(ByteBuffer message) {
        var text = new StringBuilder();
        for (byte next = message.get(); next != 0; next = message.get()) {
            text.append((char) next);
        }
        return text.toString();
    }
}
